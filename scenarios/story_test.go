package scenarios_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// Checks the claims of the stories: how often a line of the trace must match, at least and at most. The sample has the
// first story only.
func TestTracesMatchScenarioDescriptions(t *testing.T) {
	const old, middle, new = "ziti-1.0.0", "ziti-1.1.8", "ziti-2.1.0"
	const many = 1 << 30
	texts := map[string]string{}
	for _, c := range []struct {
		scenario, algorithm, line string
		low, high                 int
	}{
		// Refusals: of web on two routers, of db, and of web on rtr1 once more, each with its repetitions.
		{"late-policy", old, `why .* db .*access-denied`, 5, 20},
		{"late-policy", middle, `why .* db .*access-denied`, 5, 20},
		{"late-policy", new, `why .* db .*access-denied`, 5, 20},
		// A follower that has not applied the service policy yet names another reason.
		{"late-policy", old, `why .* web .*(access-denied|invalid-service)`, 2, 20},
		{"late-policy", middle, `why .* web .*(access-denied|invalid-service)`, 2, 20},
		{"late-policy", new, `why .* web .*(access-denied|invalid-service)`, 2, 20},
		{"late-policy", old, `rtr2  ~ gave-up .* db`, 1, 1},
		{"late-policy", middle, `rtr2  ~ gave-up .* db`, 1, 1},
		{"late-policy", new, `gave-up`, 0, 0},
		{"late-policy", new, `2\dm.* ctl1  ~ applied ok .* create .* db`, 1, 1},
		// Busy replies come after the services were removed, and only with ziti-2.1.0.
		{"mass-close", new, ` 5m.* < remove-reply .* busy`, 100, many},
		{"mass-close", old, `remove-reply .* busy`, 0, 0},
		{"mass-close", old, ` 5m.* why .* rate-limited`, 30, many},
		{"mass-close", middle, ` 5m.* why .* rate-limited`, 30, many},
		// One id is requested again and again; the others once or twice.
		{"upgrade-read-only", new, `rtr1  > remove-request rtr1#1 `, 7_000, 8_500},
		{"upgrade-read-only", middle, `rtr1  > remove-request rtr1#1 `, 2, 2},
		{"upgrade-read-only", old, ` 1m.*rtr1  > remove-request rtr1#1 `, 1, 1},
	} {
		if c.scenario != "late-policy" && !longtest.On() {
			continue
		}
		line := regexp.MustCompile(`(?m)^.*` + c.line + `.*$`)
		plantest.FindSeed(t, plantest.Builtin(t, c.scenario), func(p *plan.Plan) bool {
			key := fmt.Sprint(c.scenario, " ", c.algorithm, " ", p.Seed)
			if texts[key] == "" {
				_, texts[key] = plantest.Trace(t, p, c.algorithm, false)
			}
			got := len(line.FindAllString(texts[key], -1))
			if got < c.low || got > c.high {
				t.Logf("%s: %d lines match %q, want %d to %d", key, got, c.line, c.low, c.high)
				return false
			}
			return true
		})
	}
}

// Checks the creates and deletes of the scenarios that count them.
func TestScenariosCreateAndDeleteAsDescribed(t *testing.T) {
	for _, c := range []struct {
		scenario         string
		algorithm        string
		creates, deletes uint64
	}{
		{"quiet-start", "ziti-1.4.0-pre", 30, 0}, {"quiet-start", "ziti-2.1.0", 30, 0},
		{"edits", "ziti-1.1.8", 43, 13}, {"edits", "ziti-2.1.0", 43, 13},
	} {
		f, _ := scenarios.Load(c.scenario)
		o := plantest.Play(t, plantest.Parse(t, f.Text), c.algorithm, play.Options{})
		if o.Report.Creates != c.creates || o.Report.Deletes != c.deletes {
			t.Errorf("%s, %s: creates and deletes %d and %d, want %d and %d", c.scenario, o.Algorithm.Name,
				o.Report.Creates, o.Report.Deletes, c.creates, c.deletes)
		}
	}
}

// In toggle-every-second removes overtake creates: ziti-1.1.8 is told that a terminator does not exist before it is
// created, and then it is never removed. That does not happen in other releases, or before the toggle is fast.
func TestRemoveOvertakesCreateOnFastToggle(t *testing.T) {
	f, _ := scenarios.Load("toggle-every-second")
	gone := regexp.MustCompile(`> remove-reply (rtr1#\d+) not-found`)
	made := regexp.MustCompile(`^ *(\S+)  ctl1  ~ applied ok .* create (rtr1#\d+) `)
	algorithms := model.Algorithms()
	for _, a := range longtest.Or(algorithms[2:3], algorithms) {
		_, text := plantest.Trace(t, plantest.Parse(t, f.Text), a.Name, false)
		answered, overtaken := map[string]bool{}, 0
		for line := range strings.Lines(text) {
			if m := gone.FindStringSubmatch(line); m != nil {
				answered[m[1]] = true
			}
			if m := made.FindStringSubmatch(line); m != nil && answered[m[2]] {
				overtaken++
				if !strings.HasPrefix(m[1], "2m") {
					t.Errorf("%s: too early: %s", a.Name, line)
				}
			}
		}
		if want := a.Name == "ziti-1.1.8"; want != (overtaken > 10) || !want && overtaken > 0 {
			t.Errorf("%s: %d creates were overtaken", a.Name, overtaken)
		}
	}
}
