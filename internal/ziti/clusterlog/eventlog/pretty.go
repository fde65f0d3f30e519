package eventlog

import "bytes"

// A prettyJoiner joins the lines of pretty-printed JSON objects, as jq writes them.
//
// An object in an array may be a log entry itself, so it is returned on its own and left out of the object around it.
type prettyJoiner struct {
	open []prettyObject // the objects that have begun on a line of their own and not yet ended, outermost first
}

type prettyObject struct {
	indent int    // of its opening brace
	text   []byte // its lines so far, without their indentation
}

// Larger or more deeply nested objects are not log entries.
const (
	prettySizeMax  = 1 << 16
	prettyDepthMax = 16
)

// join takes the next line of a file. It returns an object as one line when its closing brace comes, and nil for its
// other lines. Lines outside objects pass through unchanged.
func (j *prettyJoiner) join(line []byte) []byte {
	text := bytes.TrimSpace(line)
	indent := len(line) - len(bytes.TrimLeft(line, " \t"))
	if string(text) == "{" {
		j.begin(indent)
	}
	if len(j.open) == 0 {
		return line
	}
	innermost := &j.open[len(j.open)-1]
	if len(innermost.text) > prettySizeMax {
		j.reset()
		return line
	}
	innermost.text = append(innermost.text, text...)
	if closes := bytes.HasPrefix(text, []byte("}")) && indent <= innermost.indent; !closes {
		return nil
	}
	j.open = j.open[:len(j.open)-1]
	return innermost.text
}

// begin opens an object whose brace has the given indentation. Open objects that cannot contain it were cut off, and
// are dropped.
func (j *prettyJoiner) begin(indent int) {
	for len(j.open) > 0 && j.open[len(j.open)-1].indent >= indent {
		j.open = j.open[:len(j.open)-1]
	}
	if len(j.open) == prettyDepthMax {
		j.reset()
	}
	j.open = append(j.open, prettyObject{indent: indent})
}

// reset drops the open objects.
func (j *prettyJoiner) reset() { j.open = nil }
