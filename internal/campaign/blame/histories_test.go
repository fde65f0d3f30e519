package blame

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign/blame/histories"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

var heldOut = flag.Int("gyre.histories", 0, "search this many histories whose seeds the tests leave out")

// shop is a program that has room for each kind of harmless edit.
const shop = `package p

import (
	"limits"
	"prices"
)

type cart struct{ items, total int }

// add adds some items.
func (c *cart) add(count int) {
	room := limits.N - c.items
	if count > room+101 {
		count = room
	}
	c.items += count
	c.reprice(102)
	print(count)
}

func (c *cart) reprice(discount int) {
	sum := c.items * prices.N
	print(sum, prices.N)
	c.total = sum - discount - 103
}

func (c *cart) clear() {
	c.items = 0
	c.total = limits.N - 104
}

func checkOut(c *cart) int {
	due := c.total
	c.clear()
	return due + 105
}
`

// A shopMistake makes the runs fail if the code matches its pattern, or with isLoss, unless it does.
type shopMistake struct {
	old, new, pattern string
	isLoss            bool
}

var shopMistakes = []shopMistake{
	{"\tif count > room+101 {\n", "\tif count >= room+101 {\n", `>= \w+\+101`, false},
	{"\tc.items += count\n\tc.reprice(102)\n", "\tc.items += count\n", `\(102\)`, true},
	{"\tc.total = sum - discount - 103\n", "\tc.total = sum + limits.N - 103\n", `limits.N - 103`, false},
	{"\tc.total = limits.N - 104\n", "\tc.total = -104\n", `= -104`, false},
	{"\treturn due + 105\n", "\tdue = 106\n\treturn due + 105\n", `= 106`, false},
}

func (m shopMistake) replay(code string) outcome {
	if regexp.MustCompile(m.pattern).MatchString(code) != m.isLoss {
		return fails
	}
	return passes
}

// searchHistory generates a history, and blames two findings of its mistake. The grade is "right" if both have the
// guilty commit and the same hunks, of which the first is the mistake and the others are imports.
func searchHistory(t *testing.T, seed uint64) (grade string, builds int) {
	enterRepository(t)
	files{"p.go": "", "p_test.go": "", "shop.go": shop}.write(t)
	git(t, "add", ".")
	git(t, "commit", "--message", "green")
	git(t, "tag", "green")
	m := shopMistakes[seed%uint64(len(shopMistakes))]
	h, err := histories.Generate(t.Context(), ".", seed, []histories.Edit{{File: "shop.go", Old: m.old, New: m.new}})
	check.Must(t, err)

	built, findings := map[*gitbase.Subset]bool{}, []finding.Finding{{Fails: true}, {Fails: true}}
	e := experiment([]string{"HEAD", "green"})
	e.CasesOf = func(*finding.Finding) []Case { return []Case{&fake{replay: m.replay, built: built}} }
	e.IgnoresLayout = true
	e.Found = func(*finding.Blame) {
		for _, hasSucceeded := range built {
			if hasSucceeded {
				builds++
			}
		}
		builds-- // The working tree has been compiled before.
	}
	e.Run(t.Context(), findings)

	b, isImport := findings[0].Blame, func(h finding.Hunk) bool { return h.Function == "" }
	switch {
	case b.Commit != "" && b.Commit != h.Guilty, b.IsKnown() && !slices.ContainsFunc(b.Hunks, h.IsMistake):
		grade = "wrong"
	case b.Commit == "" || b.Key() != findings[1].Blame.Key() || findings[1].Blame.Commit != b.Commit:
		grade = "unnamed"
	case len(slices.DeleteFunc(slices.Clone(b.Hunks), isImport)) > 1:
		grade = "imprecise"
	default:
		return "right", builds
	}
	t.Logf("%s: %v\n%s\nthe history: %s", grade, b, strings.Join(b.Details(100), "\n"), strings.Join(h.Steps, "; "))
	return grade, builds
}

// The seeds that are multiples of 3 are kept for docs/measurements.md. Do not tune the search on them.
func TestGuiltyCommitIsNamedInGeneratedHistories(t *testing.T) {
	var seeds []uint64
	for seed := uint64(1); len(seeds) < max(*heldOut, longtest.OrAtNight(longtest.Or(3, 20), 100)); seed++ {
		if (seed%3 == 0) == (*heldOut > 0) {
			seeds = append(seeds, seed)
		}
	}
	grades, builds := map[string]int{}, []int{}
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			grade, n := searchHistory(t, seed)
			grades[grade], builds = grades[grade]+1, append(builds, n)
			if grade == "wrong" {
				t.Error("an innocent commit or hunk is blamed")
			}
		})
	}
	if slices.Sort(builds); len(builds) > 0 {
		t.Logf("of %d histories: %v; builds until the hunk is known: median %d, nine in ten at most %d",
			len(builds), grades, builds[len(builds)/2], builds[len(builds)*9/10])
	}
	if 10*grades["right"] < 9*len(builds) {
		t.Errorf("got %v, want 90%% right", grades)
	}
}
