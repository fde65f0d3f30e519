package programreport

import (
	"fmt"
	"testing"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
)

func TestObjectTrackHasEachWriteWithTheStateAfterIt(t *testing.T) {
	a, b := protocol.Object{Resource: "pods", Name: "a"}, protocol.Object{Resource: "pods", Namespace: "n", Name: "a"}
	op := protocol.Writer{Name: "op1", Role: protocol.Operator}
	tracks := ObjectTracks([]*kube.Write{
		{At: 1, Writer: op, Object: a, Effect: kube.Creates},
		{At: 2, Writer: op, Object: b, Effect: kube.Creates},
		{At: 3, Writer: op, Object: a, Effect: kube.Updates, Terminating: true},
		{At: 4, Writer: op, Object: a, Effect: kube.Updates, Terminating: true},
		{At: 5, Writer: op, Object: a, Effect: kube.Deletes},
	})
	if len(tracks) != 2 || tracks[1].About != "pods/n/a" {
		t.Fatalf("got the tracks %v", tracks)
	}
	want := "[{1us exists (operator): op1 creates pods/a} {3us terminating (operator): op1 updates pods/a} " +
		"{4us terminating (operator): op1 updates pods/a} {5us gone (operator): op1 deletes pods/a}]"
	if got := fmt.Sprint(tracks[0].Changes); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
