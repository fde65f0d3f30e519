package runner

import (
	"errors"
	"fmt"
	"io"
	"time"
)

// outputMax is the number of bytes that are kept of the output of a process.
const outputMax = 8 << 20

// A LimitedBuffer keeps the beginning and the end of what is written to it, outputMax bytes in all. The end matters,
// because that is where a test fails.
type LimitedBuffer struct {
	head    []byte
	tail    []byte // it grows to twice what String returns of it, so that it is moved rarely
	written int64
}

const outputHalf = outputMax / 2

func (l *LimitedBuffer) Write(p []byte) (int, error) {
	l.written += int64(len(p))
	fits := min(len(p), outputHalf-len(l.head))
	l.head = append(l.head, p[:fits]...)
	l.tail = append(l.tail, p[fits:]...)
	if len(l.tail) > 2*outputHalf {
		l.tail = l.tail[:copy(l.tail, l.tail[len(l.tail)-outputHalf:])]
	}
	return len(p), nil
}

// ReadFrom appends what it reads from a pipe. A reader that waits at a pipe is woken for each line of a log, which
// costs more than to produce the line. So once there have been some lines, it lets the next ones accumulate.
func (l *LimitedBuffer) ReadFrom(pipe io.Reader) (total int64, err error) {
	const promptReads, pause = 16, time.Millisecond
	chunk := make([]byte, 16<<10)
	for reads := 1; ; reads++ {
		n, err := pipe.Read(chunk)
		_, _ = l.Write(chunk[:n]) // it cannot fail
		total += int64(n)
		switch {
		case errors.Is(err, io.EOF):
			return total, nil
		case err != nil:
			return total, err
		case reads > promptReads && n < len(chunk)/4:
			time.Sleep(pause)
		}
	}
}

// String returns the output, with a line in the place of what was dropped.
func (l *LimitedBuffer) String() string {
	if l.written <= outputMax {
		return string(l.head) + string(l.tail)
	}
	return fmt.Sprintf("%s\n[Gyre dropped %d bytes of output here.]\n%s", l.head, l.written-outputMax,
		l.tail[len(l.tail)-outputHalf:])
}
