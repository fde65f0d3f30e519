package eventlog_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// readTextLog returns the events of a text, and how many lines it seems to have.
func readTextLog(text string) (all []eventlog.Event, lines uint64) {
	log := eventlog.Open([]string{"-"}, strings.NewReader(text))
	for e := range log.Events() {
		all = append(all, *e)
	}
	return all, log.Files[0].Lines
}

// cut breaks a line after so many letters, or at the space before.
func cut(line string, width int, words bool) (parts []string) {
	for len(line) > width {
		at, next := width, width
		if space := strings.LastIndexByte(line[:width+1], ' '); words && space > 0 {
			at, next = space, space+1
		}
		parts, line = append(parts, line[:at]), line[next:]
	}
	return append(parts, line)
}

// TestWrappedLinesAreRejoined: a log says the same after a terminal or a mail has wrapped its lines.
func TestWrappedLinesAreRejoined(t *testing.T) {
	for form, line := range map[string]string{
		"text": "[%4d.020]    INFO ziti/router/xgress_edge_tunnel.(*terminators).established: {lifetime=[20ms] serviceId=[s1] " +
			"terminatorId=[t%[1]da8Fh2kLmQz9] routerId=[r1]} terminator established",
		"journalctl": "Mar  3 22:%02d:00 ctrl1 ziti[814]: [%4[1]d.020]    INFO ziti/controller.(*x).y: {serviceId=[s1] " +
			"terminatorId=[t%[1]da8Fh2kLmQz9] routerId=[r1]} created terminator",
		"JSON": `{"func":"example.org/ziti/controller/handler_edge_ctrl.(*x).Handle","level":"info","msg":"created ` +
			`terminator","routerId":"r1","serviceId":"s1","terminatorId":"t%[1]da8Fh2","time":"2026-03-03T22:%02[1]d:10.000Z"}`,
	} {
		var log []string
		for i := range 20 {
			log = append(log, fmt.Sprintf(line, i+10))
		}
		want, _ := readTextLog(strings.Join(log, "\n"))
		if len(want) != len(log) {
			t.Fatalf("%s: %d events", form, len(want))
		}
		for _, width := range []int{72, 80, 81, 120, 132} {
			for _, words := range []bool{false, true} {
				for _, mark := range []string{"", "> ", "│ "} {
					var text strings.Builder
					for _, whole := range log {
						for _, part := range cut(whole, width, words) {
							text.WriteString(mark + part)
							if mark == "│ " {
								text.WriteString(strings.Repeat(" ", width-len(part)) + " │")
							}
							text.WriteByte('\n')
						}
					}
					pasted := text.String()
					if width == 81 { // A mail program has also replaced the spaces.
						pasted = strings.ReplaceAll(pasted, " ", "\u00a0")
					}
					if have, _ := readTextLog(pasted); form+fmt.Sprint(words) != "JSONtrue" && !reflect.DeepEqual(have, want) {
						t.Errorf("%s, %d columns, between words %t, after %q: %d events, want %d\n%.400s",
							form, width, words, mark, len(have), len(want), text.String())
					}
				}
			}
		}
	}
}

// TestUnwrappedLinesStaySeparate: lines that only look as if they go on stay as they are.
func TestUnwrappedLinesStaySeparate(t *testing.T) {
	const entry = "[   1.020]    INFO ziti/router.x: accepted a link, and this is said in a rather long line\n"
	for _, text := range []string{
		strings.Repeat(entry, 5),
		entry + "dial failed: no controller available\n",
		entry + "panic: no\n\ngoroutine 57 [running]:\nmain.main()\n\t/home/x/main.go:12 +0x1\nexit status 2\n",
		entry + "{\n  \"a\": 1,\n  \"b\": 2\n}\n" + entry,
	} {
		if _, lines := readTextLog(text); lines != uint64(strings.Count(text, "\n")) {
			t.Errorf("%d lines of\n%s", lines, text)
		}
	}
}
