package runner

import (
	"strings"
	"testing"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/testkit/check"
)

func TestPatternSelectsExactlyItsSubtest(t *testing.T) {
	for _, name := range []string{"a", "a/b", "a.b*", "(a|b", "[a/b]", `a\x00`, "a$/^b", "a//b", "#00", "é#01"} {
		pattern := "^TestA$/" + SubtestPattern(name)
		check.Equal(t, "the name of "+pattern, SubtestOf(SubtestPattern(name)), name)
		check.Equal(t, pattern+" selects it", build.SelectsWhole(pattern, "TestA/"+name), true)
		check.Equal(t, pattern+" selects a longer name", build.SelectsWhole(pattern, "TestA/"+name+"x"), false)
	}
	check.Equal(t, "the name of a user's pattern", SubtestOf("^a.*$"), "")
}

func TestArgumentsOfPartsAreMergedWithTheUsers(t *testing.T) {
	for want, c := range map[string]struct {
		test  Test
		rapid bool
		user  string
	}{
		`-ginkgo.focus=^a\.$|^b$ -x`:            {test: Test{Specs: []string{"a.", "b"}}, user: "--ginkgo.focus c -x"},
		"-ginkgo.skip=^a$ -ginkgo.skip=b":       {test: Test{Apart: []Part{{Specs: []string{"a"}}}}, user: "-ginkgo.skip=b"},
		"-test.skip=A/c|^TestA$/^a$/^b$":        {test: Test{Apart: []Part{{Subtest: "a/b"}}}, user: "-test.skip A/c"},
		"-rapid.shrinktime=0 -rapid.nofailfile": {rapid: true, user: "-rapid.shrinktime=1s"},
		"-rapid.nofailfile -rapid.shrinktime=1s": {
			test: Test{Options: Options{RapidShrinks: true}}, rapid: true, user: "-rapid.shrinktime=1s",
		},
	} {
		c.test.Package, c.test.Name = &build.Package{Rapid: c.rapid}, "TestA"
		check.Equal(t, "arguments", strings.Join(c.test.Args(strings.Fields(c.user)), " "), want)
	}
}

func TestSavedPartIsSelectedByWhatMatchesIt(t *testing.T) {
	subtest, spec := Test{Sub: SubtestPattern("a_b/c")}, Test{Specs: []string{"S first", "S second"}}
	for _, c := range []struct {
		saved     Test
		sub, args string
		want      bool
	}{
		{subtest, "a b", "", true}, {subtest, "x|^TestA$/a/c", "", true}, {subtest, "a/d", "", false},
		{subtest, "a/c/only", "", false}, {subtest, "", "-test.skip A/a", false}, {subtest, "", "-test.skip A/x", true},
		{spec, "", "", true}, {spec, "", "-ginkgo.focus=second", true}, {spec, "", "-ginkgo.focus=first", false},
		{spec, "", "-ginkgo.skip=second", false},
	} {
		got := Test{Name: "TestA", Sub: c.sub}.Selects(c.saved, strings.Fields(c.args))
		check.Equal(t, c.sub+" "+c.args, got, c.want)
	}
}
