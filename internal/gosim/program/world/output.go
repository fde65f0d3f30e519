package world

import (
	"bytes"
	"fmt"
	"os"

	"gyre/internal/gosim/program/flow"
	"gyre/sim"
)

// Limits of what programs print.
const (
	MaxLineSize   = 1 << 20 // a longer line counts as several
	maxOutputSize = 1 << 30 // of all programs in one run
)

// output is a file in memory to which the programs of a host write lines.
type output struct {
	file    *os.File
	read    int64
	freed   int64  // the memory up to this offset has been given back
	line    []byte // without its end
	lineEnd int64  // the offset after the part of the file that is being visited
}

// collectOutput emits a note for each new line of output and each new assertion result of the program.
func (p *process) collectOutput(out *sim.Outbox[Message]) {
	w := p.world
	p.output.readLines(func(line string) {
		w.outputSize += len(line) + len("\n")
		if w.outputSize > maxOutputSize {
			const format = "the programs have printed more than %d MB, which is the limit of a run (log less)"
			abortRun(p.host.name, limitError(fmt.Sprintf(format, maxOutputSize>>20)))
		}
		if line, ok := p.translate(line); ok {
			out.Note(Message{Kind: Output, Text: line})
			p.flow.Print(flow.Output, line, p.output.lineEnd)
		}
	})
	p.asserts.readLines(func(line string) {
		if w.judge.FilterAssertion(line) {
			out.Note(Message{Kind: Asserts, Text: line})
			p.flow.Print(flow.Assertion, line, p.asserts.lineEnd)
		}
	})
}

// readLines calls visit for each complete line written since the last call. An unfinished line is kept for later, and
// one longer than MaxLineSize is split. The memory of what has been read is given back from time to time.
func (o *output) readLines(visit func(line string)) {
	var buffer [4096]byte
	for o.file != nil {
		n, err := o.file.ReadAt(buffer[:], o.read)
		o.lineEnd = o.read
		o.read += int64(n)
		for part := range bytes.Lines(buffer[:n]) {
			o.lineEnd += int64(len(part))
			text, complete := bytes.CutSuffix(part, []byte("\n"))
			o.line = append(o.line, text...)
			if len(o.line) > MaxLineSize {
				visit(string(o.line[:MaxLineSize]))
				o.line = append(o.line[:0], o.line[MaxLineSize:]...)
			}
			if complete {
				visit(string(o.line))
				o.line = o.line[:0]
			}
		}
		if o.read-o.freed >= MaxLineSize {
			freePrefix(o.file, o.read)
			o.freed = o.read
		}
		if err != nil || n == 0 {
			return
		}
	}
}

// translate returns what the trace shows for a line that the program has printed, and false if it shows nothing.
func (p *process) translate(line string) (string, bool) {
	if p.world.extension == nil {
		return line, true
	}
	line, shown, err := p.world.extension.Translate(p.host.group, line)
	if err != nil {
		panic(systemError{err})
	}
	return line, shown
}
