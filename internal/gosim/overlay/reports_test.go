package overlay

import (
	"reflect"
	"strings"
	"testing"
)

func TestReportsAreCutOutOfTheOutput(t *testing.T) {
	type results = map[string]TestResult
	for name, c := range map[string]struct {
		output, rest string // @ stands for the beginning of a report
		want         Reports
	}{
		"none":         {"gyre: end\tcrash\n", "gyre: end\tcrash\n", Reports{}},
		"unknown kind": {"@other\tx\n", "@other\tx\n", Reports{}},
		"failures": {
			"half@failure\tTestA/b\tplain\t\"a.go:1: x\\ty\\n\"\ta.go:1\tb.go:2\n a line\n@failure\tTestA\trace\t\"\"\n",
			"half a line\n",
			Reports{Failures: []TestFailure{
				{"TestA/b", "a.go:1: x\ty\n", []string{"a.go:1", "b.go:2"}, false}, {"TestA", "", []string{}, true},
			}},
		},
		"results": {
			"@result\tTestA\tpass\t5\n@result\tTestB\tskip\t0\n@result\tTestC\tfail\t7\n", "",
			Reports{Results: results{"TestA": {Took: 5}, "TestB": {Skipped: true}, "TestC": {Failed: true, Took: 7}}},
		},
		"a repeated test stays failed": {
			"@result\tTestA\tpass\t1\n@result\tTestA\tfail\t2\n@result\tTestA\tpass\t3\n", "",
			Reports{Results: results{"TestA": {Failed: true, Took: 2}}},
		},
		"a leak": {
			"@goroutine\t7\tTestA/b\nlog\n@end\tleak\nstacks\n", "log\nstacks\n",
			Reports{End: Leaked, EndAt: 4, TestOf: map[string]string{"7": "TestA/b"}},
		},
		"the first crash counts": {
			"@end\tleak\na\n@end\tcrash\nb\n@end\tcrash\n@end\tleak\n", "a\nb\n", Reports{End: Crashed, EndAt: 2},
		},
		"obstacles": {
			"@obstacle\t\n@failure\tTestA\trace\t\"\"\n@obstacle\tTestA/b\n", "",
			Reports{Failures: []TestFailure{{"TestA", "", []string{}, true}}, Obstacles: []Obstacle{{"", 0}, {"TestA/b", 1}}},
		},
		"fields are missing": {"@failure\tTestA\n@result\tTestA\tfail\n@goroutine\t7\n", "", Reports{}},
	} {
		expand := strings.NewReplacer("@", "\x00gyre: ").Replace
		rest, got := CutReports(expand(c.output))
		if len(got.Results) == 0 {
			got.Results = nil
		}
		if len(got.TestOf) == 0 {
			got.TestOf = nil
		}
		if rest != expand(c.rest) || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %q and %+v, want %q and %+v", name, rest, got, c.rest, c.want)
		}
	}
}
