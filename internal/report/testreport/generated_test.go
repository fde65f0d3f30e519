package testreport

import (
	"strings"
	"testing"

	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/gotest/workload"
	"gyre/internal/testkit/check"
)

// shopTypes returns the result of --types for a package of which one type is tested, and the others are left out in
// each of the possible ways.
func shopTypes() *gotest.Result {
	p := &build.Package{OnlyTypes: true, Generators: map[string]workload.Generator{}}
	p.Name = "shop"
	constructor := func(name string) string { return "func Concurrent" + name + "(t *testing.T) *" + name }
	test := func(name string, covered workload.Summary) runner.Test {
		covered.Type, covered.Constructor = name, constructor(name)
		p.Generators["Concurrent"+name] = struct{ workload.Generator }{}
		return runner.Test{Package: p, Name: "Concurrent" + name, Summary: runner.Summary{Workload: covered}}
	}
	p.Omissions = []workload.Omission{
		{Type: "Price", Reason: "it has no lock"},
		{Type: "Till", Reason: "no function returns it", Constructor: constructor("Till")},
		{Type: "Basket", Reason: "no function returns it", Constructor: constructor("Basket")},
	}
	return &gotest.Result{
		Packages: []gotest.PackageResult{{Package: p}},
		Passed: []runner.Test{
			test("Cart", workload.Summary{
				Methods: []string{"Add", "Total"}, Configuration: []string{"SetName"}, Instances: []string{"Basket"},
				LeftOut: []string{"Pay: no value"}, Checked: 8, Compared: 5, Discarded: 1,
			}),
			test("Queue", workload.Summary{Discarded: 12}),
		},
		Skipped: []triage.SkippedTest{
			{Test: test("Store", workload.Summary{}), Reason: triage.HasNoCalls, Detail: "Open() does not return"},
		},
	}
}

func TestSummaryCountsTheTypesAndListsTheOmissionsThatMatterFirst(t *testing.T) {
	const omissions = `Tested 1 of 4 concurrent types. To test the others, add these functions to test files, and run
gyre test -race:
shop.Queue: all of 12 programs panic or block, even one call at a time
func ConcurrentQueue(t *testing.T) *Queue { return ... }
shop.Store: Open() does not return
func ConcurrentStore(t *testing.T) *Store { return ... }
shop.Till: no function returns it
func ConcurrentTill(t *testing.T) *Till { return ... }
`
	const tested = `ConcurrentCart: 8 programs of 2 methods, 5 with their results compared; 1 more discarded as misuse
configuration, so called only first (//gyre:concurrent overrules that): SetName
not called: Pay: no value
`
	for verbose, rest := range map[bool]string{
		false: "Add -v for 2 other types, such as plain data.",
		true:  "left out: shop.Price: it has no lock left out: shop.Basket: it is tested as ConcurrentCart",
	} {
		var out strings.Builder
		(&Command{Verbose: verbose}).printGenerated(&out, shopTypes())
		words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
		check.Equal(t, "summary", words(out.String()), words(tested+omissions+rest))
	}
}
