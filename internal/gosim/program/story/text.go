package story

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/textfile"
	"gyre/sim"
)

const (
	maxText   = 400 // how many bytes of a program's line a step keeps
	longText  = 48  // about as much as a terminal shows of a step that has a source line
	shortText = 24  // about as much as it shows in one line
)

var (
	// bodySize matches the size that precedes a body which is quoted, and so speaks for itself.
	bodySize = regexp.MustCompile(`(^|, )\d+ bytes? "`)
	// timestamp matches a date with a time of day, as loggers and klog write them.
	timestamp = regexp.MustCompile(
		`(time=|ts=)?"?(\d{4}[-/]\d\d[-/]\d\d[T ]|\b[IWEF]\d{4} )\d\d:\d\d:\d\d([.,]\d+)?(Z|[+-]\d\d:?\d\d)?"?`)
	lineEnd = regexp.MustCompile(`([^\\])(\\r)?\\n"$`)
	number  = regexp.MustCompile(`\d+`)
)

// messageText returns what a message says or, if that is not known, which function has sent it.
func messageText(e *flow.Event) string {
	text := contentOf(e)
	if e.Protocol == "" && e.Function != "" && !strings.Contains(text, `"`) {
		return shortFunction(e.Function) + " (" + text + ")"
	}
	return text
}

// contentOf returns what a message says, without what is plain from its step: its sender, its size and its line end.
func contentOf(e *flow.Event) string {
	text := bodySize.ReplaceAllString(strings.TrimSuffix(e.Text, " in "+e.Function), ` "`)
	// The beginning of a long body is mostly the same for all messages of a protocol.
	if head, _, ok := strings.Cut(text, ` "{`); ok && head != "" && strings.HasSuffix(text, `"...`) {
		return head
	}
	return unquoteJSON(strings.TrimSpace(lineEnd.ReplaceAllString(text, `$1"`)))
}

// unquoteJSON removes the quotes from a body at the end of a text if that is a JSON object, which delimits itself.
func unquoteJSON(text string) string {
	start := strings.Index(text, `"{`)
	if start < 0 {
		return text
	}
	body, err := strconv.Unquote(text[start:])
	if err != nil || !json.Valid([]byte(body)) || cli.Printable(body) != body {
		return text
	}
	return text[:start] + body
}

// logText returns a line of output without its time, which the step has anyway. Of a line in JSON it keeps the message
// and the error.
func logText(line string) string {
	var fields struct{ Msg, Message, Error, Err string }
	line = cli.WithoutColors(line)
	if strings.HasPrefix(line, "{") && json.Unmarshal([]byte(line), &fields) == nil && fields.Msg+fields.Message != "" {
		line = strings.TrimSuffix(fields.Msg+fields.Message+": "+fields.Error+fields.Err, ": ")
	}
	line = strings.ToValidUTF8(line[:min(len(line), maxText)], "")
	if at := timestamp.FindStringIndex(line); at != nil && at[0] <= 1 {
		line = line[at[1]:]
	}
	return strings.TrimSpace(line)
}

// fullText returns the text of an act with its response.
func (a *act) fullText() string {
	if response := a.response(); response != "" {
		return a.text + " -> " + response
	}
	return a.text
}

// response returns the text of the response to a request. It is empty if the protocol does not say that one is due.
func (a *act) response() string {
	switch {
	case a.kind != explain.Message:
		return ""
	case a.reply != nil && a.Kind == flow.Dial:
		return "accepted"
	case a.givenUp:
		return "too late"
	case a.reply != nil:
		return contentOf(a.reply)
	case a.Kind == flow.Dial:
		return "no connection"
	case a.Protocol != "" && a.FromDialer:
		return "no response"
	}
	return ""
}

// shape returns what the repetitions of an act have in common.
func (a *act) shape() string {
	return fmt.Sprint(a.Host, " ", a.Peer, " ", number.ReplaceAllString(a.fullText(), "N"))
}

// delayNote says how a request or its response was delayed.
func (r *Run) delayNote(a *act) string {
	subject, late := "", a.Event
	if !r.isLate(late) {
		subject, late = "the response ", a.reply
	}
	if late.ArrivedAt == sim.Never {
		return subject + "never arrives"
	}
	return subject + "is delayed until " + explain.At(late.ArrivedAt).Round(time.Millisecond).String()
}

// step returns an act as a step of an explanation.
func (a *act) step() explain.Step {
	s := explain.Step{Kind: a.kind, At: explain.At(a.At), Actor: a.Host, Peer: a.Peer, Text: a.fullText(), Note: a.note}
	// A terminal cuts a long text short, and the response often matters more than the end of the request.
	if response := a.response(); len(s.Text) > longText && response != "" {
		s.Text, s.Note = a.text, strings.TrimSuffix("-> "+response+"; "+a.note, "; ")
	}
	if write, changes, ok := strings.Cut(a.text, ": "); ok && a.wrote != 0 {
		s.Text, s.Note = write, strings.TrimSuffix(changes+"; "+a.note, "; ")
	}
	for _, f := range a.Stack[a.helpers:] {
		s.Stack = append(s.Stack, explain.Frame{File: DisplayPath(f.File), Line: f.Line, Function: shortFunction(f.Function)})
	}
	return s
}

// addSources gives the frames of some steps the text of their lines, where their files can be read.
func addSources(steps []explain.Step) {
	const maxSourceSize = 4 << 20
	files := map[string][]string{}
	for _, s := range steps {
		for i := range s.Stack {
			f := &s.Stack[i]
			if files[f.File] == nil {
				text, _ := textfile.Read(f.File, maxSourceSize) // A program may have been built elsewhere.
				files[f.File] = strings.Split(text, "\n")
			}
			if lines := files[f.File]; f.Line >= 1 && f.Line <= len(lines) {
				f.Source = strings.TrimSpace(lines[f.Line-1])
			}
		}
	}
}

// DisplayPath returns a path relative to the working directory, if it is below that.
func DisplayPath(file string) string {
	dir, _ := os.Getwd() // Without one, Rel fails.
	if relative, err := filepath.Rel(dir, file); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return file
}

// shortFunction returns the name of a function without its package.
func shortFunction(name string) string {
	_, name, _ = strings.Cut(path.Base(name), ".")
	return name
}

// machineOf returns the host of a child process, which is named after it, and any other host itself.
func machineOf(process string) string {
	host, _, _ := strings.Cut(process, "/")
	return host
}
