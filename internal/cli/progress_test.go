package cli

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gyre/internal/testkit/check"
)

func TestBusyLineFillsOnlyLongPausesBetweenLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var terminal strings.Builder
		l := &Live{w: &terminal, tty: true, interval: 700 * time.Millisecond}
		out, stop := l.Beside(&terminal), l.Busy()
		for _, text := range []string{"one\n", "tw", "o\n"} {
			time.Sleep(1500 * time.Millisecond)
			io.WriteString(out, text)
		}
		time.Sleep(1300 * time.Millisecond)
		stop()
		check.Equal(t, "terminal", strings.ReplaceAll(terminal.String(), eraseLine, "|"),
			"|checking the result  1s so far|one\n|checking the result  3s so far|two\n|checking the result  6s so far|")
	})
}
