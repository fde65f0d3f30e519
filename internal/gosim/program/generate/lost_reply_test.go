package generate

import (
	"fmt"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestRepliesAreLostOnlyWhereFaultsAreAllowed(t *testing.T) {
	replies := []scenario.Reply{{Server: "a", Client: "c", At: 10}, {Server: "a", Client: "c", At: 11}, {Server: "b", Client: "c", At: 20}, {Server: "b", Client: "c", At: 21}}
	for _, c := range []struct {
		rule   string
		faults []string
		want   string
	}{
		{"", nil, "10us break a<->c; 19us break b<->c"},
		{"", []string{"break"}, "10us break a<->c; 19us break b<->c"},
		{"", []string{"crash"}, ""},
		{"faults network on b", nil, "19us break b<->c"},
	} {
		s := &Generator{Base: programtest.MustParse(t, programtest.TwoServers+c.rule), Faults: c.faults, Learned: Learned{ready: 10}, Span: 20}
		var got []string
		for _, d := range s.faultsThatLose(replies) {
			got = append(got, fmt.Sprint(d.At, " ", scenario.FormatDirective(&d)))
		}
		programtest.WantList(t, fmt.Sprint(c.rule, c.faults), got, c.want)
	}
}

func TestEveryFourthSeedFromSixLosesAReplyOfTheBaselineRun(t *testing.T) {
	s := &Generator{Base: programtest.MustParse(t, "host a,c runs ./kv\n1s crash a\n3s tell c go 1\nsettle 1s without=a"), First: 77}
	if s.lostReplyPlan(6) != nil {
		t.Error("there is a plan, but no reply")
	}
	s.lostReplies = s.faultsThatLose([]scenario.Reply{{Server: "a", Client: "c", At: programtest.TimeOf("2s") + 1}})
	const want = "seed 77\n\n2s      break a<->c\n3s      tell c go 1\nsettle 1s\n"
	for seed := range sim.Seed(12) {
		p := s.lostReplyPlan(seed)
		if (p != nil) != (seed == 6 || seed == 10) {
			t.Errorf("seed %d loses a reply: %t", seed, p != nil)
		} else if p != nil && p.Timeline() != want {
			t.Errorf("seed %d:\n%swant\n%s", seed, p.Timeline(), want)
		}
	}
}
