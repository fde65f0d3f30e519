package play_test

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/google/go-cmp/cmp"

	"gyre/checker"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const ownRegistry = "own registry"

// runWithReader returns the history that a check gets, or nil if the run is cut short, and the reader of its trace.
func runWithReader(t *testing.T, p *plan.Plan, algorithm string) (h *checker.History, reader *traceReader) {
	t.Helper()
	reader = newTraceReader(p)
	keep := checker.Check{Name: "keep", Func: func(given *checker.History) error { h = given; return nil }}
	o := play.Options{NoDigest: true, Lean: true, Events: 1_000_000, Checks: []checker.Check{keep},
		Observers: []sim.Observer[model.Msg]{reader}}
	if algorithm == ownRegistry {
		algorithm, o.Registry = "ziti-2.1.0", func(release model.Release, env hosting.Env) hosting.Registry {
			return &replacer{Registry: hosting.New(release, env), env: env, period: sim.Minute, tick: sim.Minute}
		}
	}
	out := plantest.Play(t, p, algorithm, o)
	if out.Fault != nil {
		t.Fatal(out.Fault)
	}
	reader.finish(sim.Time(out.Virtual))
	return h, reader
}

func TestHistoryAgreesWithTheTrace(t *testing.T) {
	seeds := longtest.OrAtNight(longtest.Or(2, 10), 150)
	for i, algorithm := range []string{
		"ziti-1.0.0", "ziti-1.1.8", "ziti-1.4.0", "ziti-1.8.0", "ziti-2.1.0", "reference", "ideal", "ziti-gossip", ownRegistry,
	} {
		t.Run(algorithm, func(t *testing.T) {
			isRelease, compared := algorithm != "reference" && algorithm != "ideal", 0
			for n := range seeds {
				seed := sim.Seed(1000*i + n)
				c := generate.Config{Controllers: 5, Routers: 3, Services: 3, SDKs: isRelease, OneRelease: !isRelease}
				p := generate.Plan(seed, c)
				if algorithm == "ziti-gossip" {
					p = generate.Choose(p, seed)
				}
				p.Settle = 3 * sim.Minute
				if h, reader := runWithReader(t, p, algorithm); h != nil {
					compared++
					t.Run(seed.String(), func(t *testing.T) { checkHistory(t, h, reader, algorithm == "ziti-gossip") })
				}
			}
			if 2*compared <= seeds {
				t.Errorf("only %d of %d runs have a history", compared, seeds)
			}
		})
	}
}

func checkHistory(t *testing.T, h *checker.History, reader *traceReader, gossips bool) {
	t.Helper()
	want := reader.history
	want.Unanswered = h.Unanswered // Destinations reads it, and is checked below.
	if reader.membersChange {
		want.Outages = h.Outages
		if gossips {
			want.Terminators = h.Terminators
		}
	}
	if want, got := sorted(want), sorted(*h); !reflect.DeepEqual(want, got) {
		t.Fatalf("-trace +history:\n%s\n%s", cmp.Diff(want, got), reader.plan)
	}
	checkOrder(t, h.Steps, func(s checker.Step) sim.Time { return s.At })
	checkOrder(t, h.Terminators, func(x checker.Terminator) sim.Time { return x.Created })
	checkOrder(t, h.Wanted, func(w checker.Wanted) sim.Time { return w.From })
	checkOrder(t, h.Outages, func(o checker.Outage) sim.Time { return o.From })
	checkOrder(t, h.Unanswered, func(r checker.Request) sim.Time { return r.Sent })
	results := []string{"", checker.ResultOK, checker.ResultNotFound, checker.ResultBusy, checker.ResultFailed,
		checker.ResultStale}
	destinations := map[checker.Request][]string{}
	for i, r := range h.Requests {
		if r.Controller != "" {
			destinations[r] = nil // Equal requests that are answered have gone to one controller.
		}
		destinations[r] = append(destinations[r], reader.sentTo[i])
	}
	copied := *h
	for r, want := range destinations {
		if got := copied.Destinations(r); r.Service == "" || !slices.Contains(results, r.Result) || !slices.Equal(got, want) {
			t.Fatalf("%+v went to %q, want a service, a known result and %q\n%s", r, got, want, reader.plan)
		}
	}
	checkOperations(t, h)
}

// sorted orders the lists whose order within an instant is not specified.
func sorted(h checker.History) checker.History {
	h.Terminators, h.Wanted, h.Outages = sortedByText(h.Terminators), sortedByText(h.Wanted), sortedByText(h.Outages)
	return h
}

func sortedByText[T comparable](list []T) []T {
	text := map[T]string{}
	for _, x := range list {
		text[x] = fmt.Sprint(x)
	}
	return slices.SortedFunc(slices.Values(list), func(a, b T) int { return strings.Compare(text[a], text[b]) })
}

func checkOrder[T any](t *testing.T, list []T, at func(T) sim.Time) {
	t.Helper()
	if !slices.IsSortedFunc(list, func(a, b T) int { return int(at(a) - at(b)) }) {
		t.Errorf("not in order of time: %+v", list)
	}
}

func checkOperations(t *testing.T, h *checker.History) {
	t.Helper()
	missing := map[checker.Request]int{} // answers that a model must see
	for _, r := range h.Requests {
		if r.Result == checker.ResultOK || r.Result == checker.ResultNotFound {
			missing[r]++
		}
	}
	operations, last := h.Operations(), map[int]porcupine.Operation{}
	for _, op := range operations {
		r, wantReturn := op.Input.(checker.Request), int64(math.MaxInt64)
		if missing[r] > 0 {
			missing[r]--
			wantReturn = max(2*int64(r.Answered), op.Call)
		}
		if op.Call != 2*int64(r.Sent)+1 || op.Return != wantReturn || op.Output != r.Result {
			t.Fatalf("the operation %+v does not have the times or the result of its request", op)
		}
		if before, ok := last[op.ClientId]; ok && (before.Return >= op.Call || before.Input.(checker.Request).Router != r.Router) {
			t.Fatalf("one client has %+v and %+v", before, op)
		}
		last[op.ClientId] = op
	}
	if maps.DeleteFunc(missing, func(_ checker.Request, n int) bool { return n == 0 }); len(missing) > 0 {
		t.Errorf("these answers are no operations: %+v", missing)
	}
	checkWriters(t, h, operations)
}

// checkWriters checks that each change which a request can explain has an operation, and each open operation a change.
func checkWriters(t *testing.T, h *checker.History, operations []porcupine.Operation) {
	t.Helper()
	changes := map[[2]string][]sim.Time{}
	for _, x := range h.Terminators {
		changes[[2]string{checker.OpCreate, x.ID}] = append(changes[[2]string{checker.OpCreate, x.ID}], x.Created)
		if x.DeletedBy == checker.ByRouter {
			changes[[2]string{checker.OpDelete, x.ID}] = append(changes[[2]string{checker.OpDelete, x.ID}], x.Deleted)
		}
	}
	for _, r := range h.Requests {
		for _, at := range changes[[2]string{r.Op, r.Terminator}] {
			isWriter := func(op porcupine.Operation) bool {
				x := op.Input.(checker.Request)
				return x.Op == r.Op && x.Terminator == r.Terminator && x.Sent <= at && 2*int64(at) <= op.Return
			}
			if r.Sent <= at && r.Result != checker.ResultOK && r.Result != checker.ResultNotFound &&
				!slices.ContainsFunc(operations, isWriter) {
				t.Fatalf("no operation explains the change at %v, which %+v may have made", at, r)
			}
		}
	}
	for _, op := range operations {
		if r := op.Input.(checker.Request); op.Return == math.MaxInt64 {
			w := [2]string{r.Op, r.Terminator}
			i := slices.IndexFunc(changes[w], func(at sim.Time) bool { return at >= r.Sent })
			if i < 0 {
				t.Fatalf("%+v is open, but no change is left that it could have made", r)
			}
			changes[w] = changes[w][i+1:]
		}
	}
}

func TestOutagesOfAProgram(t *testing.T) {
	for _, c := range []struct {
		steps string
		want  []string // those after the start, in minutes
	}{
		{"10m crash sdk1 for=5m", []string{"10-15"}},
		{"10m restart sdk1\n10m crash rtr1 for=5m", []string{"10-15"}},
		{"10m crash sdk1 for=9m\n12m unbind shop on sdk1", []string{"10-12"}},
		{"10m crash sdk1 for=9m\n12m unbind shop on sdk1\n14m bind shop on sdk1", []string{"10-12", "14-19 initial"}},
		{"10m unlisten sdk1\n11m crash sdk1 for=4m", []string{"15-15 initial"}},
	} {
		p := plantest.Parse(t, "cluster controllers=3 routers=1\nsdk shop via rtr1\n"+c.steps+"\nsettle 3m")
		h, reader := runWithReader(t, p, "ziti-2.1.0")
		checkHistory(t, h, reader, false)
		var got []string
		for _, o := range h.Outages {
			if minute := sim.Time(sim.Minute); o.Controller == "" && o.From > minute {
				got = append(got, fmt.Sprintf("%d-%d%s", o.From/minute, o.To/minute, map[bool]string{true: " initial"}[o.Initial]))
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%q: have the outages %q, want %q", c.steps, got, c.want)
		}
	}
}

func TestOutageOfAServiceThatIsAddedWhileItsRouterIsDown(t *testing.T) {
	p := plantest.Parse(t, `cluster controllers=3 routers=1
		1m crash rtr1 for=2m
		1m cut rtr1<->ctl1 for=4m
		2m host db on rtr1
		settle 3m`)
	h, reader := runWithReader(t, p, "ziti-2.1.0")
	checkHistory(t, h, reader, false)
	if !slices.ContainsFunc(h.Outages, func(o checker.Outage) bool { return o.Controller == "ctl1" && o.From == h.Wanted[0].From }) {
		t.Errorf("the clients of ctl1 have had an outage since %v, but have %+v", h.Wanted[0].From, h.Outages)
	}
}

func TestRequestsNameTheirService(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=3 routers=1\n1m host db on rtr1\n1m1s retire db on rtr1\nsettle 3m")
	for _, algorithm := range []string{"ziti-2.1.0", "ziti-gossip"} {
		h, reader := runWithReader(t, p, algorithm)
		checkHistory(t, h, reader, algorithm == "ziti-gossip")
		if !slices.ContainsFunc(h.Requests, func(r checker.Request) bool { return r.Op == checker.OpDelete && r.Service == "db" }) {
			t.Errorf("%s has no delete for db: %+v", algorithm, h.Requests)
		}
	}
}
