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

func TestLogGetsFewLinesButIsNeverSilentForTenMinutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		l, start := NewLive(&log, true), time.Now()
		for time.Since(start) < 30*time.Minute {
			time.Sleep(time.Second)
			l.Show(func() string { return time.Since(start).String() })
		}
		check.Equal(t, "log", strings.Fields(log.String()), strings.Fields("10s 30s 1m10s 2m30s 5m10s 10m30s 18m30s 26m30s"))
	})
}

func TestProgressIsOneLineThatFits(t *testing.T) {
	long := strings.Repeat("x", PageWidth)
	for text, want := range map[string]string{
		"short  " + long:                "short",
		long:                            long[1:],
		"two\nlines\tand\x1b[A":         `two lines and\x1b[A`,
		strings.Repeat("é", 60) + "  é": strings.Repeat("é", 60) + "  é",
		strings.Repeat("界", 60):         strings.Repeat("界", 39),
	} {
		var terminal, log strings.Builder
		(&Live{w: &terminal, tty: true, interval: 1}).Show(func() string { return text })
		(&Live{w: &log, interval: 1}).Show(func() string { return text })
		check.Equal(t, "terminal", terminal.String(), eraseLine+want)
		check.Equal(t, "log", log.String(), want+"\n")
	}
}
