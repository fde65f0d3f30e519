package program

import (
	"testing"

	"gyre/internal/testkit/programtest"
)

func TestSignalsThatCannotBeCaughtActOnTheHost(t *testing.T) {
	const sigTerm = 15
	for _, c := range []struct {
		signals     []int
		told, trace string
	}{
		{[]int{0}, "", ""},
		{[]int{sigTerm}, "0s a signal 15", ""},
		{[]int{sigKill, sigKill}, "", "0s a crash"},
		{[]int{sigCont}, "0s a signal 18", ""},
		{[]int{sigStop, sigTerm}, "", "0s a pause"},
		{[]int{sigStop, sigCont}, "0s a signal 18", "0s a pause; 0s a resume"},
	} {
		w := newStubWorld(t, programtest.TwoServers)
		for _, signal := range c.signals {
			w.deliverSignal(1, signal)
		}
		w.advance("1s")
		programtest.WantList(t, "input", w.received, c.told)
		programtest.WantList(t, "trace", w.trace, c.trace)
	}
}
