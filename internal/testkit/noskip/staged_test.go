package main

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"gyre/internal/testkit/longtest"
)

func TestStageSelectsTheTestsThatDoMoreInIt(t *testing.T) {
	root := t.TempDir()
	err := os.CopyFS(root, fstest.MapFS{
		"go.mod": {Data: []byte("module m\n")},
		"testkit/servers/servers.go": {Data: []byte(`package servers
			func Need() { postpone() }
			func postpone() { longtest.BeforeMerge() }
			func Name() {}`)},
		"a/a_test.go": {Data: []byte(`package a
			import "m/testkit/servers"
			func TestMain() { servers.Need() }
			func TestPlain() { servers.Name() }
			func TestMerge() { longtest.BeforeMerge() }
			func TestNight() { longtest.AtNight() }
			func TestWeek() { longtest.Weekly() }
			func TestHelper() { servers.Need() }
			func TestMethod() { newFixture().fill() }
			func TestUnknownName() { longtest.Current() }`)},
		"a/b_test.go": {Data: []byte(`package a
			var size = sync.OnceValue(func() int { return longtest.OrAtNight(1, 2) })
			func (fixture) fill() { size() }`)},
		"b/b_test.go": {Data: []byte("package b\nfunc init() { n = longtest.Or(1, 2) }\nfunc TestAny() {}\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	for stage, want := range map[string][]string{
		"merge": {"m/a", "m/b", "-run=^(TestAny|TestHelper|TestMerge|TestUnknownName)$"},
		"night": {"m/a", "-run=^(TestMethod|TestNight|TestUnknownName)$"},
		"week":  {"m/a", "-run=^(TestUnknownName|TestWeek)$"},
	} {
		t.Setenv(longtest.Variable, stage)
		s, err := newSelector(root)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := s.arguments([]string{"m/a", "m/b"}); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q, %v; want %q", stage, got, err, want)
		}
	}
}
