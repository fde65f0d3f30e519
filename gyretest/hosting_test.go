package gyretest_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/gyretest"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/releases"
	"gyre/model/router"
	"gyre/scenarios/generate"
)

// recorder is a testing.TB that records messages instead of failing the test.
type recorder struct {
	testing.TB
	text   string
	raw    string // the text before runSeeds has joined its lines
	failed bool
}

func (r *recorder) Name() string      { return "TestX" }
func (r *recorder) Log(args ...any)   { r.text += fmt.Sprintln(args...) }
func (r *recorder) Error(args ...any) { r.Log(args...); r.failed = true }

func maker(patient bool) func(model.Release, hosting.Env) hosting.Registry {
	return func(_ model.Release, env hosting.Env) hosting.Registry { return &own{env: env, patient: patient} }
}

// A hosting registry of one's own, with the controllers and routers of ziti-2.1.0 around it. When it asks only once, it
// asks a controller that has no leader yet, and the first scenario is its undoing: nothing has to happen for it.
func ExampleRunHosting() {
	r, _ := gyretest.RunHosting(gyretest.Hosting{}, maker(false))
	fmt.Println("once:", r.Finding.Bucket.Property, r.Finding.Bucket.Class)
	fmt.Print(r.Finding.Plan)

	r, _ = gyretest.RunHosting(gyretest.Hosting{Seeds: 1, Tolerate: []string{"no-storm"}}, maker(true))
	fmt.Println("again and again:", r.Finding)
	// Output:
	// once: converges no-row:wanted>refused
	// # bearer-tokens: leader-spin again, with the kind of session that ziti-1.1.0 handles.
	//
	// cluster controllers=1 routers=1
	// service web on rtr1
	// seed 1
	//
	// settle 20m
	// again and again: <nil>
}

// allButConverges has the other properties that a registry violates if it asks only once.
var allButConverges = []string{"no-storm", "no-missing", "no-stuck", "reachable"}

// TestHostingFindingIsSavedAcceptedAndFixed follows a registry that asks only once, through four runs of its test.
func TestHostingFindingIsSavedAcceptedAndFixed(t *testing.T) {
	h := gyretest.Hosting{Dir: t.TempDir(), First: 3, Budget: 30, Tolerate: allButConverges}
	h.Plans = generate.Config{Routers: 1, Cards: 1}
	seeds := flag.Lookup("gyre.seeds").Value
	before := seeds.String()
	t.Cleanup(func() { _ = seeds.Set(before) })
	_ = seeds.Set("1") // this skips the built-in scenarios
	for _, run := range []struct {
		patient, fails bool
		accept         string
		parts          []string
	}{
		{false, true, "", []string{"new: A service stays without", "seed 3", "shrunk to", "cluster controllers=", "1 new"}},
		{false, true, "", []string{"-gyre.replay " + h.Dir, "1 still failing"}},
		{false, false, "later", []string{"1 known"}},
		{true, false, "", []string{"1 fixed"}},
	} {
		t.Setenv("GYRE_ACCEPT", run.accept)
		t.Run("", func(t *testing.T) {
			r := &recorder{TB: t}
			gyretest.TestHosting(r, h, maker(run.patient))
			missing := slices.DeleteFunc(slices.Clone(run.parts), func(part string) bool { return strings.Contains(r.text, part) })
			if r.failed != run.fails || len(missing) > 0 {
				t.Errorf("failed is %t, and the message lacks %q:\n%s", r.failed, missing, r.text)
			}
		})
	}
	if _, err := gyretest.RunHosting(gyretest.Hosting{Release: "ziti-9"}, releases.New); err == nil {
		t.Error("there is no ziti-9")
	}
}

// TestHostingOfRelease tests the registries of OpenZiti's releases like one of your own. They violate only the known
// properties. The sample has the old release only, which fails soon.
func TestHostingOfRelease(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the built-in scenarios; ExampleRunHosting runs a sample")
	// A refused delete is repeated at once (S11), and a refused create in the next round, two to three minutes later.
	known := []string{"no-storm", "reachable"}
	gyretest.TestHosting(t, gyretest.Hosting{Release: "ziti-2.1.0", Seeds: 2, Tolerate: known}, releases.New)
	r, err := gyretest.RunHosting(gyretest.Hosting{Release: "ziti-1.0.0", Budget: 1}, releases.New)
	if err != nil || r.Finding == nil || r.Finding.Bucket.Property != "no-spin" {
		t.Errorf("%v: %v", err, r.Finding)
	}
}

// runSeeds runs TestHosting without the built-in scenarios, and returns what it reports.
func runSeeds(t *testing.T, h gyretest.Hosting, maker router.Maker, accept string) (r *recorder) {
	seeds := flag.Lookup("gyre.seeds").Value
	before := seeds.String()
	defer seeds.Set(before)
	_ = seeds.Set("1")
	t.Setenv("GYRE_ACCEPT", accept)
	t.Run("", func(t *testing.T) {
		r = &recorder{TB: t}
		gyretest.TestHosting(r, h, maker)
	})
	r.raw, r.text = r.text, strings.Join(strings.Fields(r.text), " ")
	return r
}

func TestSavedScenarioIsDamagedStaleOrKnown(t *testing.T) {
	const (
		record   = "# TestX replays this scenario before it tries seeds.\ncause: converges: no-row\naccepted: issue 12\n\n"
		scenario = "# One service.\n\ncluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n\nsettle 20m\n"
	)
	for _, c := range []struct {
		text           string
		patient, fails bool
		want           string
	}{
		{record + scenario, false, false, "1 known known converges: no-row"},          // as an earlier release has saved it
		{record + strings.Replace(scenario, "20m", "1ms", 1), true, false, "1 fixed"}, // It gets more time.
		{record + strings.Replace(scenario, "settle 20m", "1s crash rtr1\nsettle 20m without=rtr1", 1), true, false,
			"does not decide converges"},
		{record + scenario + "1s crash\n", true, true, "fail-1.txt:12:"},
		{record + "=======\n" + scenario, true, true, "unresolved merge conflict"},
		{record, true, true, "has nothing to replay"},
	} {
		h := gyretest.Hosting{Dir: t.TempDir(), First: 3, Tolerate: allButConverges}
		h.Plans = generate.Config{Routers: 1, Cards: 1}
		dir := filepath.Join(h.Dir, "TestX")
		if err := errors.Join(os.Mkdir(dir, 0o777), os.WriteFile(filepath.Join(dir, "fail-1.txt"), []byte(c.text), 0o666)); err != nil {
			t.Fatal(err)
		}
		if r := runSeeds(t, h, maker(c.patient), ""); r.failed != c.fails || !strings.Contains(r.text, c.want) {
			t.Errorf("failed is %t, want %t and %q:\n%s", r.failed, c.fails, c.want, r.text)
		}
	}
}
