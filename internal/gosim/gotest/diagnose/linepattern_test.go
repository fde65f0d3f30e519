package diagnose

import (
	"regexp"
	"slices"
	"testing"

	"gyre/internal/testkit/check"
)

// The keywords must not change what the expressions match.
func TestLinePatternsMatchAsTheirExpressionsDo(t *testing.T) {
	const text = "panic: first\n  panic: indented\nlog: fatal error: second\ngoroutine leak: third\n" +
		"WARNING: DATA RACE\n WARNING: DATA RACE\ngoroutine 7 gp=0x1 [runnable]:\ngoroutine 8 [sleep]:\n[sleep]\n" +
		"=== RUN   TestA\n=== OTHER x\n--- PASS: TestA\n    --- PASS: TestA/b\n-test.shuffle 1\n" +
		"coverage: 1% of statements\n/go/src/net/gyre_udp.go:1\nnet/gyre.go:2\nmynet/gyre.go:3\npanic: without a line break"
	for _, p := range []linePattern{crashLine, dataRace, othersRunnable, verboseLine, simulatedNetFile} {
		want := regexp.MustCompile("(?m)"+p.expr.String()).FindAllString(text, -1)
		check.Equal(t, p.expr.String(), slices.Collect(p.all(text)), want)
		check.Equal(t, "first match", p.first(text), want[0])
		check.Equal(t, "occurs in another text", p.occursIn("ok\n"), false)
	}
}

func TestOnlyWholeVerboseLinesAreRemoved(t *testing.T) {
	got := verboseLine.removeLines("=== RUN   TestA\nsays === RUN x\n\n--- PASS: TestA (0s)\n=== RUN   TestCutO")
	check.Equal(t, "rest", got, "says === RUN x\n\n=== RUN   TestCutO")
}
