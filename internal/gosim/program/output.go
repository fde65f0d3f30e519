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

// collectOutput emits a note for each new line of output and each new assertion result of the program.
func (p *process) collectOutput(out *sim.Outbox[Message]) {
	p.output.readLines(func(line string) { out.Note(Message{Output, line}) })
	p.asserts.readLines(func(line string) {
		if p.world.filterSDKRecord(line) {
			out.Note(Message{Asserts, line})
		}
	})
}

// readLines calls visit for each complete line written since the last call. An unfinished line is kept for later.
func (o *output) readLines(visit func(line string)) {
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
			visit(string(line))
			o.line = rest
		}
		if err != nil || n == 0 {
			return
		}
	}
}
