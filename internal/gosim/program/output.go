package program

import (
	"bytes"
	"os"

	"gyre/sim"
)

// output is a file to which the programs of a host write lines.
type output struct {
	file *os.File
	read int64
	line []byte // without its end
}

// printed turns new lines of the output, and what the program asserts, into notes.
func (p *process) printed(out *sim.Outbox[Message]) {
	p.output.lines(func(line string) { out.Note(Message{Output, line}) })
	p.asserts.lines(func(line string) {
		if p.world.known(line) {
			out.Note(Message{Asserts, line})
		}
	})
}

// lines hands over each new line.
func (o *output) lines(take func(line string)) {
	var b [4096]byte
	for o.file != nil {
		n, err := o.file.ReadAt(b[:], o.read)
		o.read += int64(n)
		o.line = append(o.line, b[:n]...)
		for {
			line, rest, whole := bytes.Cut(o.line, []byte("\n"))
			if !whole {
				break
			}
			take(string(line))
			o.line = rest
		}
		if err != nil || n == 0 {
			return
		}
	}
}
