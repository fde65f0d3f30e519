package sequence

import (
	"regexp"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestDiagramShowsTheDecidingStepsInOrder(t *testing.T) {
	for _, c := range []struct{ scenario, property, want, unwanted string }{
		{"S03-deleted-for-ever", "no-missing", `create t1: ok.*operator's delete of t1\n.*no further step`, "busy"},
		{"S05-forgotten-validation", "no-orphan", `ctl1 is the leader, svc1 has terminator t1.*ctl1: \S+ stops`, "svc2"},
		{"S15-lost-on-the-way", "reachable", `rtr1-xctl1: \S+ create t1 \(lost\).*later.*rtr1->>ctl\d: \S+ create t1\n`, "db"},
		{"S33-allowed-too-late", "reachable", `create t1: failed.*scenario: allow web.*create t1: ok`, "lost"},
		{"S11-delete-storm", "no-storm", `remove t1 and 49 others: failed.*\d{4} more such steps.*read-only off`, "lost"},
		{"S41-bind-storm", "no-storm", `loop \d{3,} times.*sdk1->>rtr1: \S+ bind web.*bind closed`, "lost"},
	} {
		text, _ := scenarios.AtPath("scenarios/suspects/" + c.scenario + ".txt")
		o := plantest.Play(t, plantest.Parse(t, text), "ziti-2.1.0", play.Options{Lean: true})
		v := o.Report.Verdict(c.property)
		got := Mermaid(o, v.Subject, v.At)
		if !regexp.MustCompile("(?s)"+c.want).MatchString(got) || strings.Contains(got, c.unwanted) {
			t.Errorf("%s: want %q and not %q in:\n%s", c.scenario, c.want, c.unwanted, got)
		}
	}
}

func TestLongDiagramKeepsTheStepsAroundTheFailure(t *testing.T) {
	text := "cluster controllers=1 routers=1\nservice web on rtr1\n"
	for minute := 1; minute <= 30; minute++ {
		text += (sim.Duration(minute) * sim.Minute).String() + " touch web\n"
	}
	o := plantest.Play(t, plantest.Parse(t, text+"settle 1m\n"), "ziti-2.1.0", play.Options{Lean: true})
	got := Mermaid(o, verdict.Subject{}, sim.Time(15*sim.Minute))
	want := regexp.MustCompile(`(?s)earlier steps are not shown.* 15m0s scenario: touch web.*later steps are not shown`)
	if !want.MatchString(got) || strings.Count(got, "\n") > 2*maxBlocks {
		t.Errorf("got:\n%s", got)
	}
}

func TestFoldMakesLoopsOfThreeRoundsOrMore(t *testing.T) {
	for letters, want := range map[string]string{
		"": "", "abab": "a b a b", "ababab": "abx3", "xaaaay": "x ax4 y", "aabaabaabc": "aabx3 c", "abababa": "abx3 a",
	} {
		var steps []step
		for _, letter := range letters {
			steps = append(steps, step{text: string(letter)})
		}
		var got []string
		for _, b := range fold(steps) {
			var text string
			for _, s := range b.steps {
				text += s.text
			}
			if b.times > 1 {
				text += "x" + string(rune('0'+b.times))
			}
			got = append(got, text)
		}
		check.Equal(t, letters, strings.Join(got, " "), want)
	}
}
