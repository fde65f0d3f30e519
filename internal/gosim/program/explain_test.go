package program

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/explain"
	"gyre/internal/gosim/program/nearest"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
)

// markedLine returns the position of the line in the working directory that has the comment "line: name".
func markedLine(t *testing.T, name string) string {
	t.Helper()
	const file = "main.go"
	text, err := os.ReadFile(file)
	before, _, found := strings.Cut(string(text), "// line: "+name+"\n")
	if err != nil || !found {
		t.Fatalf("no line is marked %s: %v", name, err)
	}
	return fmt.Sprintf("%s:%d", file, strings.Count(before, "\n")+1)
}

// listSteps returns a line for each step, with all of its text and frames.
func listSteps(steps []explain.Step) string {
	var b strings.Builder
	for _, s := range steps {
		fmt.Fprintf(&b, "%s: %s (%s)", s.Who(), s.Text, s.Note)
		for _, f := range s.Stack {
			b.WriteString(" " + f.Position())
		}
		b.WriteString("\n")
	}
	return b.String()
}

var lineName = regexp.MustCompile(`@(\w+)`)

// wantInOrder checks that lines of a text match the patterns, in their order. @NAME stands for a marked line.
func wantInOrder(t *testing.T, text string, patterns []string) {
	t.Helper()
	lines := strings.Split(text, "\n")
	for _, pattern := range patterns {
		pattern = lineName.ReplaceAllStringFunc(pattern, func(name string) string { return markedLine(t, name[1:]) })
		i := slices.IndexFunc(lines, regexp.MustCompile(pattern).MatchString)
		if i < 0 {
			t.Errorf("no further line matches %s:\n%s", pattern, text)
			return
		}
		lines = lines[i+1:]
	}
}

func TestExplanationsTellTheStoryAndNothingOfBystanders(t *testing.T) {
	longtest.BeforeMerge(t, "it searches with real programs")
	const bystanders = "client b1,b2 at 300ms runs P "
	for name, c := range map[string]struct {
		scenario       string
		steps, passing []string // of the passing run, the condition comes first
	}{
		"a request that a cut holds up": {
			"host store runs P store cache\nhost cache runs P cache\nclient w runs P shop apples 6\n" +
				bystanders + "shop {host} 6\n2500ms cut store->cache for=1s\nsettle 2s\nexpect linearizable",
			[]string{
				`deciding fault is "cut store->cache`, `w > store: PUT /apples "3" .*\) @put`,
				`store > cache: DELETE /apples .*delayed.* @invalidate`, "store: cannot invalidate /apples",
				`w > cache: GET /apples -> 200 OK "2" .*\) @get`,
			},
			[]string{`passes if the cut lasts \d+ms`, "DELETE /apples .*before", `GET /apples -> 200 OK "3" .instead of`},
		},
		"a crash": {
			"host store runs P store\nclient c at 100ms runs P user store\n" + bystanders + "adder {host}\n" +
				"1500ms crash store for=1ms\nsettle 3s\nexpect never ^return $",
			[]string{`PUT /c "set" .* @put`, "crash store", `GET /c -> 200 OK .* @get`},
			[]string{`passes if the crash comes at 10\dms`},
		},
		"a power loss": {
			"host store runs P store disk\nclient c at 2100ms runs P user store\n" + bystanders + "user store\n" +
				"3s unplug store for=1ms\nsettle 2s\nexpect linearizable",
			[]string{`PUT /c "set" -> 200 OK`, "store: write values.* @write", "unplug store", `loses \d+ bytes of values`,
				`get c returns ""`},
			[]string{`passes if the power loss comes at 4`, `missing: loses \d+ bytes of values`},
		},
		"no fault": {
			"host store runs P store\nclient a1,a2 runs P adder n\n" + bystanders + "adder {host}\n" +
				"settle 2s\nexpect counter",
			[]string{"There is no fault", `PUT /n "1".* @increment`, `PUT /n "1".* @increment`, `GET /n -> 200 OK "1"`}, nil,
		},
		"a lost update that a program's own check finds": {
			"host store runs P store\nclient a1,a2 runs P adder n\nclient s runs P audit n\n" + bystanders + "adder {host}\n" +
				"settle 3s\nexpect never total is 1",
			[]string{
				`a\d > store: GET /n -> 200 OK \(`, `a\d > store: GET /n -> 200 OK \(`, `PUT /n "1".* @increment`,
				`PUT /n "1".* @increment`, `s > store: GET /n -> 200 OK "1"`,
			}, nil,
		},
		"a retry of a request that has taken effect": {
			"host store runs P store\nclient p runs P payer\n" + bystanders + "payer\n" +
				"1500ms cut p->store for=1500ms\nsettle 3s\nexpect never paid [$]{3}",
			[]string{`POST /p "1" -> too late`, "store: charged /p .* @charge", `POST /p "1" -> 200 OK`, "charged /p"},
			[]string{`passes if the cut lasts .* begins at \S+ and lasts \d+ms`},
		},
		"a fault that is not needed": {
			"host store runs P store\nhost cache runs P cache\nclient a1,a2 runs P adder n\n" +
				"10ms pause cache for=1s\nsettle 1s\nexpect counter",
			[]string{"It also fails without faults", `PUT /n "1"`}, nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := failingRun(t, c.scenario)
			t.Chdir("testdata/explained") // Positions are relative to it.
			e := Explain(t.Context(), f.Plan, f.Outcome, nil)
			if e == nil {
				t.Fatal("no explanation")
			}
			text := strings.Join(e.AllLines(78), "\n")
			if strings.Count(text, "\n")+1 >= explain.MaxLines || e.Reruns > maxReruns {
				t.Errorf("it is too long, or has taken too many runs (%d):\n%s", e.Reruns, text)
			}
			if regexp.MustCompile(`\bb\d\b`).MatchString(text) {
				t.Errorf("it names a bystander:\n%s", text)
			}
			wantInOrder(t, e.Summary+"\n"+listSteps(e.Steps), c.steps)
			if (e.Passing == nil) != (c.passing == nil) {
				t.Fatalf("the passing run is %+v", e.Passing)
			}
			if e.Passing == nil {
				return
			}
			wantInOrder(t, e.Passing.Condition+"\n"+listSteps(e.Passing.Steps), c.passing)
			passing, err := scenario.Parse(f.Plan.File, e.Passing.Scenario)
			if err != nil {
				t.Fatal(err)
			}
			if o, err := Run(passing); err != nil || !nearest.Passes(o) {
				t.Errorf("the passing run does not pass: %v, %+v", err, o)
			}
		})
	}
}

func TestInterruptedExplanationClaimsNothing(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a program of its own")
	f := failingRun(t, "host store runs P store\nclient c runs P user store\n1s crash store for=1ms\nsettle 2s\n"+
		"expect linearizable")
	ctx, cancel := context.WithCancel(t.Context())
	e := Explain(ctx, f.Plan, f.Outcome, func(int) { cancel() })
	if e == nil || e.Passing != nil || strings.Contains(e.Summary, "fault") || e.Reruns != 1 {
		t.Errorf("after one run, the explanation is %+v", e)
	}
}

func TestExplanationSaysSoIfTheFailureDoesNotRecur(t *testing.T) {
	f := failingRun(t, "host store runs P store\nclient c runs P user store\n1s crash store for=1ms\nsettle 2s\n"+
		"expect linearizable")
	passing := f.Plan.Clone()
	passing.Steps = nil
	e := Explain(t.Context(), passing, f.Outcome, nil)
	if e == nil || !strings.HasPrefix(e.Summary, "The cause is not known") || e.Steps != nil || e.Passing != nil {
		t.Errorf("the explanation is %+v", e)
	}
}
