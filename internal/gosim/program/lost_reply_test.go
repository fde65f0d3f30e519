package program

import (
	"fmt"
	"testing"

	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestRepliesAreLostOnlyWhereFaultsAreAllowed(t *testing.T) {
	replies := []reply{{"a", "c", 10}, {"a", "c", 11}, {"b", "c", 20}, {"b", "c", 21}}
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
		s := &Search{Base: mustParse(t, twoServers+c.rule), Faults: c.faults, ready: 10, Span: 20}
		var got []string
		for _, d := range s.faultsThatLose(replies) {
			got = append(got, fmt.Sprint(d.At, " ", formatDirective(&d)))
		}
		programtest.WantList(t, fmt.Sprint(c.rule, c.faults), got, c.want)
	}
}

func TestEveryFourthSeedFromSixLosesAReplyOfTheBaselineRun(t *testing.T) {
	s := &Search{Base: mustParse(t, "host a,c runs ./kv\n1s crash a\n3s tell c go 1\nsettle 1s without=a"), First: 77}
	if s.lostReplyPlan(6) != nil {
		t.Error("there is a plan, but no reply")
	}
	s.lostReplies = s.faultsThatLose([]reply{{"a", "c", programtest.TimeOf("2s") + 1}})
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
