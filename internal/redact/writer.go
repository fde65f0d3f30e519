package redact

import (
	"bytes"
	"io"
)

// A Writer masks each line that is written to it. It holds back a line until that is complete.
type Writer struct {
	To   io.Writer
	part []byte
}

func (w *Writer) Write(p []byte) (int, error) {
	w.part = append(w.part, p...)
	end := bytes.LastIndexByte(w.part, '\n') + 1
	var masked bytes.Buffer
	for line := range bytes.Lines(w.part[:end]) {
		masked.WriteString(Text(string(line)))
	}
	w.part = w.part[end:]
	_, err := w.To.Write(masked.Bytes())
	return len(p), err
}
