package testreport

import (
	"strings"

	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/redact"
)

// An outputType says what kind of line an output event of go test -json has. It is empty for ordinary output.
type outputType string

const (
	outputFrame         outputType = "frame"          // such as "=== RUN" and "--- FAIL"
	outputError         outputType = "error"          // the first line of a message of t.Error or t.Fatal
	outputErrorContinue outputType = "error-continue" // its other lines
)

// errorLines tells the messages of failed checks from the other lines that tests print. The runtime has reported each
// with its position, so a line of t.Log with the same words is none of them.
type errorLines struct {
	first  map[string]bool // the first lines of the messages, each up to comparedLength
	indent int             // that of the message to which the last line belongs; 0 if there is none
}

// comparedLength is less than the length at which the runtime cuts a message.
const comparedLength = 1000

func comparedPart(line string) string {
	line = strings.TrimSpace(line)
	return line[:min(len(line), comparedLength)]
}

// add notes the messages of the run in which f has occurred, in the form in which they are printed.
func (e *errorLines) add(f *investigate.Failure) {
	if e.first == nil {
		e.first = map[string]bool{}
	}
	for _, failure := range f.Reports.Failures {
		line, _, _ := strings.Cut(f.Package.RewritePaths(redact.Text(source.Printable(failure.Message))), "\n")
		e.first[comparedPart(line)] = line != ""
	}
}

// typeOf returns the type of the next line of output. Package testing indents the further lines of a message.
func (e *errorLines) typeOf(line string) outputType {
	indent := len(line) - len(strings.TrimLeft(line, " "))
	switch {
	case e.indent > 0 && indent >= e.indent+4:
		return outputErrorContinue
	case e.first[comparedPart(line)]:
		e.indent = indent
		return outputError
	}
	e.end()
	return ""
}

// end notes that no further line belongs to the last message.
func (e *errorLines) end() { e.indent = 0 }
