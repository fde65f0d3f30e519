package reportfile

import (
	"cmp"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/owenrumney/go-sarif/v3/pkg/report/v210/sarif"
	"pgregory.net/rapid"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/report/ci"
	"gyre/internal/report/page"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
)

// These tests put one awkward text into every string of a report, and read each format back with a parser.

var pieces = []string{
	"a", "é", " ", "    ", "\t", "\n", "\n\n", "\r", "\r\n", "\x00", "\x1b[31m", "\x7f", "\xff", "\xc3", "\ufffe", "\u2028",
	"-", "--", "---", "- ", "+ ", "1. ", "2)", "===", "# ", "> ", "*", "**", "_", "~~", "`", "```", "\n```\n", "~~~", "|",
	`\`, `\|`, "{", "}", "{0}", "{{", "[", "]", "[0](1)", "![a](b)", "[a]: b", "[^1]", "[x] ", "]]>", "<![CDATA[", "<!--",
	"<b>", "</details>", "</summary>", "</pre>", "</script>", "&", "&amp;", `"`, "'", "$1", "@a", ":x:", "%", "%41", "?",
	"/", "//", "a:b", "file:", "..", "https://example.com/a_b", "www.example.com/", "https://example.com/",
}

// long has texts that reports may cut short.
var long = []string{
	strings.Repeat("é", 3000), strings.Repeat("{[", 3000), strings.Repeat("\xff", 9000), strings.Repeat("\x80", 9000),
	"\n" + strings.Repeat("`", 300) + "\n<img>",
}

// A filling says what the strings of a report are.
type filling struct {
	text          string
	before, after string // one of these is the marker, or neither
}

// marker stands next to the text, so that a test can find all the places at which the text must be.
const marker = "qq"

func (f filling) String() string { return f.before + f.text + f.after }

func drawFilling(t *rapid.T) filling {
	text := func(from []string, most int) string {
		return strings.Join(rapid.SliceOfN(rapid.SampledFrom(from), 0, most).Draw(t, "text"), "")
	}
	switch rapid.IntRange(0, 3).Draw(t, "kind") {
	case 0:
		return filling{text: text(pieces, 4), after: marker}
	case 1:
		return filling{text: text(pieces, 4), before: marker}
	case 2:
		return filling{text: text(long, 1)}
	}
	return filling{text: text(pieces, 2)}
}

// fill sets every string that can be reached from v, so that a new field is covered without a change here.
func fill(v reflect.Value, text string) {
	if !v.CanSet() {
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(text)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), text)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), text)
	case reflect.Array:
		for i := range v.Len() {
			fill(v.Index(i), text)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i), text)
		}
	}
}

// drawReport returns a report with a finding, a problem and a plain case, of any status.
func drawReport(t *rapid.T) (*ci.Report, filling) {
	f, r := drawFilling(t), &ci.Report{}
	fill(reflect.ValueOf(r).Elem(), f.String())
	// As text, an explanation and the guilty hunks are cut to fit their columns. So they get no marker, and must only do
	// no harm.
	fill(reflect.ValueOf(r.Cases[0].Explanation).Elem(), f.text)
	fill(reflect.ValueOf(r.Cases[0].Finding.Blame).Elem(), f.text)
	r.GitHubDir = "" // It is put in front of each path, and is no text for a reader.
	r.Tests = rapid.Bool().Draw(t, "tests")
	if rapid.Bool().Draw(t, "not merged") {
		r.Night = nil
	}
	plain := r.Cases[0]
	plain.Finding, plain.Problem = nil, nil
	found, open := plain, plain
	what, problem := *r.Cases[0].Finding, *r.Cases[0].Problem
	what.State, what.Fails = rapid.SampledFrom(finding.States).Draw(t, "state"), rapid.Bool().Draw(t, "fails")
	found.SetFinding(what)
	if rapid.Bool().Draw(t, "not waived") {
		problem.Waived = ""
	}
	problem.WaiverLines = strings.ReplaceAll(problem.WaiverLines, "\n", " ") // Each line is a text of its own.
	open.SetProblem(problem)
	plain.Status = ci.Status(rapid.IntRange(int(ci.Holds), int(ci.Bad)).Draw(t, "status"))
	r.Cases = []ci.Case{found, open, plain}
	return r, f
}

// visible returns the characters of text that every format must keep. The page splits a sentence at a semicolon.
func visible(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || unicode.IsControl(r) || r == unicode.ReplacementChar || r == 0xfffe || r == ';' {
			return -1
		}
		return unicode.ToLower(r)
	}, text)
}

// checkShown checks that the text stands next to each marker in what a reader of a report sees.
func checkShown(t *rapid.T, f filling, shown string) {
	t.Helper()
	if f.before+f.after == "" {
		return
	}
	markers, whole := strings.Count(visible(shown), marker), strings.Count(visible(shown), visible(f.String()))
	if markers == 0 || markers != whole {
		t.Fatalf("%q is whole in %d of %d places:\n%s", f, whole, markers, shown)
	}
}

// readMarkup returns the text of XML or HTML, and of the named attributes. It fails at an element that is not listed.
func readMarkup(t *rapid.T, d *xml.Decoder, elements string, attributes ...string) string {
	t.Helper()
	var b strings.Builder
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return b.String()
		} else if err != nil {
			t.Fatalf("%v, after:\n%s", err, &b)
		}
		switch token := token.(type) {
		case xml.CharData:
			b.Write(token)
		case xml.Comment:
			t.Fatalf("a text has become the comment %q", token)
		case xml.StartElement:
			if !slices.Contains(strings.Fields(elements), token.Name.Local) {
				t.Fatalf("a text has become <%s>, after:\n%s", token.Name.Local, &b)
			}
			for _, a := range token.Attr {
				if slices.Contains(attributes, a.Name.Local) {
					b.WriteString(a.Value + "\n")
				}
			}
		}
	}
}

func TestJUnitShowsAnyTextAsText(t *testing.T) {
	longtest.BeforeMerge(t, "it writes and parses a hundred reports")
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		r, f := drawReport(t)
		attributes := []string{"name", "value", "file", "type"}
		if !strings.Contains(f.text, "; ") { // A message ends there, and the body has the whole text.
			attributes = append(attributes, "message")
		}
		checkShown(t, f, readMarkup(t, xml.NewDecoder(strings.NewReader(ci.JUnit(r))),
			"testsuites testsuite properties property testcase failure error skipped system-out", attributes...))
	})
}

func TestPageShowsAnyTextAsText(t *testing.T) {
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		r, f := drawReport(t)
		fill(reflect.ValueOf(r.Cases[0].Explanation).Elem(), f.String()) // The page shows all of it.
		var b strings.Builder
		if err := page.WriteCases(&b, &page.Cases{Report: r, Rules: r.Rules}); err != nil {
			t.Fatal(err)
		}
		// Apart from these differences, the body is XML, whose parser is the stricter one.
		_, body, _ := strings.Cut(b.String(), "<body>")
		body, _, _ = strings.Cut(strings.ReplaceAll(body, " open>", ">"), "<script>")
		body = strings.Map(func(r rune) rune {
			if unicode.IsControl(r) || r == 0xfffe {
				return ' '
			}
			return r
		}, body)
		checkShown(t, f, readMarkup(t, xml.NewDecoder(strings.NewReader(body)),
			"p strong bdi h1 h2 h3 code button div ul li details summary span dl dt dd pre table tr th td b i "+
				"section thead tbody svg line path circle em"))
	})
}

// renderMarkdown renders Markdown with GitHub's own parser, and returns the text of the result.
func renderMarkdown(t *rapid.T, markdown, elements string) string {
	t.Helper()
	cmd := exec.Command("cmark-gfm", "--unsafe", "-e", "table", "-e", "autolink", "-e", "strikethrough", "-e", "tasklist",
		"-e", "footnotes")
	cmd.Stdin = strings.NewReader(markdown)
	html, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return readMarkup(t, xml.NewDecoder(strings.NewReader(string(html))), elements)
}

func TestMarkdownShowsAnyTextAsText(t *testing.T) {
	longtest.BeforeMerge(t, "it needs cmark-gfm")
	if _, err := exec.LookPath("cmark-gfm"); err != nil {
		t.Skip("it needs cmark-gfm")
	}
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		r, f := drawReport(t)
		link := ""
		if strings.Contains(f.text, "example.com") {
			link = " a"
		}
		checkShown(t, f, renderMarkdown(t, ci.Summary(r),
			"h2 h3 blockquote p ul li table thead tbody tr th td details summary b strong pre code span"+link))

		var log sarifLog
		if err := json.Unmarshal([]byte(ci.SARIF(r, r.Rules)), &log); err != nil {
			t.Fatal(err)
		}
		rule := log.Runs[0].Tool.Driver.Rules[0]
		shown := renderMarkdown(t, readMessage(t, rule.Help.Markdown, markdownSyntax), "p strong"+link)
		if rule.ID == f.String() {
			checkShown(t, f, shown)
		}
	})
}

// sarifLog has the parts of a SARIF log whose syntax the schema does not describe.
type sarifLog struct {
	Runs []struct {
		Tool struct {
			Driver struct {
				Rules []struct {
					ID, Name                                string
					ShortDescription, FullDescription, Help sarifMessage
				}
			}
		}
		Invocations []struct {
			ToolExecutionNotifications []struct{ Message sarifMessage }
		}
		Results []struct {
			RuleID    string
			RuleIndex int
			Message   sarifMessage
			Locations []struct {
				PhysicalLocation struct {
					ArtifactLocation struct{ URI, URIBaseID string }
				}
			}
		}
	}
}

type sarifMessage struct{ Text, Markdown string }

// These match the escapes of SARIF's messages, and else the characters that need one.
var (
	markdownSyntax = regexp.MustCompile(`\{\{|\}\}|[{}]`)
	plainSyntax    = regexp.MustCompile(`\{\{|\}\}|\\[][\\]|[][{}\\]`)
)

// readMessage undoes the escapes of a SARIF message. It fails at what could be a placeholder or a link.
func readMessage(t *rapid.T, message string, syntax *regexp.Regexp) string {
	t.Helper()
	if message == "" || syntax == plainSyntax && len(message) > 4000 {
		t.Fatalf("a message has %d bytes", len(message))
	}
	return syntax.ReplaceAllStringFunc(message, func(escape string) string {
		if len(escape) == 1 {
			t.Fatalf("%s is not escaped in %q", escape, message)
		}
		return escape[1:]
	})
}

func TestSARIFShowsAnyTextAsText(t *testing.T) {
	longtest.BeforeMerge(t, "it validates each report against the schema")
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		r, f := drawReport(t)
		// The file of a hunk is a location too. Above its diff, it is shown with its control characters escaped.
		r.Cases[0].Finding.Blame.Hunks[0].File = f.String()
		if cli.Printable(f.String()) != f.String() {
			r.Cases[0].Finding.Blame = nil
		}
		text := ci.SARIF(r, append(r.Rules, r.Rules[0], ci.Rule{ID: "corpus"}))
		var log sarifLog
		parsed, err := sarif.FromString(text)
		if err != nil {
			t.Fatal(err)
		}
		if err := cmp.Or(parsed.Validate(), json.Unmarshal([]byte(text), &log)); err != nil {
			t.Fatal(err)
		}
		run, shown, ids := log.Runs[0], "", map[string]bool{}
		for _, rule := range run.Tool.Driver.Rules {
			if ids[rule.ID] || rule.ID == rule.Name || len(rule.ID) > 255 || slices.Contains(strings.Split(rule.ID, "/"), "") {
				t.Fatalf("a rule has the ID %q and the name %q", rule.ID, rule.Name)
			}
			ids[rule.ID] = true
			readMessage(t, rule.Help.Text, plainSyntax)
			readMessage(t, rule.Help.Markdown, markdownSyntax)
			shown += readMessage(t, rule.ShortDescription.Text, plainSyntax) + readMessage(t, rule.FullDescription.Text, plainSyntax)
		}
		for _, notice := range run.Invocations[0].ToolExecutionNotifications {
			shown += readMessage(t, notice.Message.Text, plainSyntax)
		}
		for _, result := range run.Results {
			shown += readMessage(t, result.Message.Text, plainSyntax)
			if id := run.Tool.Driver.Rules[result.RuleIndex].ID; id != result.RuleID {
				t.Fatalf("a result of the rule %q points to %q", result.RuleID, id)
			}
			at := result.Locations[0].PhysicalLocation.ArtifactLocation
			if err := checkURI(at.URI, at.URIBaseID, f.String()); err != nil {
				t.Fatal(err)
			}
		}
		checkShown(t, f, shown)
	})
}

// checkURI returns an error unless uri, with its base, names the file.
func checkURI(uri, base, file string) error {
	u, err := url.Parse(uri)
	if err != nil {
		return err
	}
	want := filepath.Clean(file)
	if u.Scheme == "file" {
		want, _ = filepath.Abs(file)
	}
	if strings.TrimPrefix(u.Path, "/") != strings.TrimPrefix(filepath.ToSlash(want), "/") || u.IsAbs() == (base != "") {
		return fmt.Errorf("the file %q has the URI %q with the base %q", file, uri, base)
	}
	return nil
}
