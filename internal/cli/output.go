package cli

import (
	"bytes"
	"encoding/json/jsontext"
	"io"
	"strings"
	"sync"

	"gyre/internal/cilog"
	"gyre/internal/redact"
)

// Safe returns whole lines of output without the secrets of the environment, and without commands of CI services. JSON
// stays valid, and keeps its names and numbers.
func Safe(text string) string {
	if cilog.Escape(redact.Variables(text)) == text {
		return text
	}
	if isJSON(text) {
		return safeJSON(text)
	}
	var b strings.Builder
	for line := range strings.Lines(text) {
		if isJSON(line) {
			b.WriteString(safeJSON(line))
		} else {
			b.WriteString(cilog.Escape(redact.Variables(line)))
		}
	}
	return b.String()
}

func isJSON(text string) bool {
	return strings.HasPrefix(text, "{") && jsontext.Value(text).IsValid()
}

// safeJSON is Safe for a valid JSON object. It masks only the strings that are values.
func safeJSON(text string) string {
	var out []byte
	done := 0
	for d := jsontext.NewDecoder(strings.NewReader(text)); ; {
		if d.PeekKind() != '"' {
			if _, err := d.ReadToken(); err != nil {
				return cilog.EscapeJSON(string(out) + text[done:])
			}
			continue
		}
		quoted, _ := d.ReadValue() // The text is valid.
		value, _ := jsontext.AppendUnquote(nil, quoted)
		in, n := d.StackIndex(d.StackDepth())
		isName := in == '{' && n%2 == 1
		if masked := redact.Variables(string(value)); masked != string(value) && !isName {
			end := int(d.InputOffset())
			out, _ = jsontext.AppendQuote(append(out, text[done:end-len(quoted)]...), masked)
			done = end
		}
	}
}

// An Output passes everything that a command prints through Safe. It holds back a line until that is complete, since a
// secret may be divided between two writes. It is safe for concurrent use.
type Output struct {
	To io.Writer

	mu   sync.Mutex
	part []byte
}

func (o *Output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	end := bytes.LastIndexByte(p, '\n') + 1
	if end > 0 {
		text := Safe(string(o.part) + string(p[:end]))
		o.part = o.part[:0]
		if n, err := io.WriteString(o.To, text); err != nil {
			if text != string(p[:end]) { // The count is about another text, so a retry must repeat all of p.
				n = 0
			}
			return n, err
		}
	}
	o.part = append(o.part, p[end:]...)
	return len(p), nil
}

// Flush prints a line that is not complete.
func (o *Output) Flush() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.part) > 0 {
		io.WriteString(o.To, Safe(string(o.part)))
		o.part = o.part[:0]
	}
}

// Unfiltered returns the writer behind w if that is an Output, and otherwise w. It is for a process that filters its
// own output, and for asking whether w is a terminal.
func Unfiltered(w io.Writer) io.Writer {
	if o, ok := w.(*Output); ok {
		return o.To
	}
	return w
}
