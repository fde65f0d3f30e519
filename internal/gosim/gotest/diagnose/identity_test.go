package diagnose

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

func TestMessageLosesItsDataAndKeepsItsWords(t *testing.T) {
	for message, want := range map[string]string{
		"got 3, want -4":                              "got N, want N",
		"took 1.5s for worker-7 at 0xc000012345":      "took N for N at N",
		"at 2026-03-10 12:00:01.5 +0000 UTC":          "at N UTC",
		"dial tcp 127.0.0.1:8080: connection refused": "dial tcp N: connection refused",
		"ids 1, 2, 3 are lost":                        "ids N are lost",
		`key "a \"b\" c" and ` + "`d` and 'e' differ": `key "..." and ` + "`...` and '...' differ",
		"it doesn't close, and isn't open":            "it doesn't close, and isn't open",
		"got [a [b c]] in {x {y}}, want []":           "got [...] in {...}, want [...]",
		"open /tmp/TestA/file: no such file":          "open PATH: no such file",
		`open C:\Temp\file: denied`:                   "open PATH: denied",
		"read/write conflict":                         "read/write conflict",
		"panic: index out of range [5] with length 3": "index out of range [...] with length N",
		"panic: boom [recovered, repanicked]":         "boom",
		"\x1b[31mred\x1b[0m  and \t spaced":           "red and spaced",
		"größe 7 ist falsch":                          "größe N ist falsch",
		`an open " and [ stay`:                        `an open " and [ stay`,
		"":                                            "",
		strings.Repeat("ä", 200):                      strings.Repeat("ä", 160),
	} {
		check.Equal(t, message, withoutData(message), want)
	}
}

// bookingSource has a failure whose stack is marked by the comments, innermost first.
const bookingSource = `package m

func reserve(t *testing.T, free int) {
	t.Errorf("%d seats are free", free) // 0
	t.Errorf("%d seats are free", free+1)
}

func book(t *testing.T) {
	reserve(t, 1) // 1
}

func cancel(t *testing.T) {
	reserve(t, 2)
}

func TestA(t *testing.T) {
	book(t) // 2
}
`

// editedBooking returns the symptom of bookingSource after some replacements, and its package. Each call uses another
// directory.
func editedBooking(t *testing.T, test string, oldNew ...string) (*source.Tree, Symptom) {
	dir, src := t.TempDir(), strings.NewReplacer(oldNew...).Replace(bookingSource)
	file := filepath.Join(dir, "a_test.go")
	check.Must(t, os.WriteFile(file, []byte(src), 0o666))
	p := &source.Tree{Path: "m", Name: "m", ModulePath: "m", Dir: dir, ModuleDir: dir, TestNames: []string{"TestA"}}
	var stack []string
	for depth := range 9 {
		if before, _, ok := strings.Cut(src, fmt.Sprint("// ", depth)); ok {
			stack = append(stack, fmt.Sprint(file, ":", 1+strings.Count(before, "\n")))
		}
	}
	return p, Test{Package: p, Name: "TestA"}.newSymptom(KindFailure, test, "1 seats are free", stack)
}

func TestCauseHasItsCallersButNoTestAndNoImportPath(t *testing.T) {
	const want = `failure in m.reserve (called from m.book): t.Errorf("%d seats are free", free): N seats are free`
	p, s := editedBooking(t, "")
	check.Equal(t, "cause", s.Cause.String(), want)
	p.Path, p.ModulePath = "example.com/v2/moved", "example.com/v2/moved"
	moved := Test{Package: p, Name: "TestB"}.newSymptom(KindFailure, "TestB/x", "25 seats are free", s.stacks[0])
	check.Equal(t, "after a move, in another test", moved.Cause.String(), want)
	check.Equal(t, "the symptoms differ", moved.Name != s.Name, true)
	stack := s.stacks[0]
	recursive := p.PlaceAt([]string{stack[0], stack[0], stack[1], stack[0], stack[1], stack[2]})
	check.Equal(t, "callers in a recursion", recursive.Callers, []string{"m.book"})
}

func TestFailureIsRecognizedOnlyAfterAnEditOfItsOwnCode(t *testing.T) {
	base, old := editedBooking(t, "")
	for name, c := range map[string]struct {
		oldNew                   []string
		alike, renamed, searched bool // searched is renamed for a schedule near the saved one
	}{
		"moved lines":      {[]string{"{\n", "{\n\n\tlog.Print()\n"}, true, false, false},
		"renamed function": {[]string{"reserve(", "hold("}, true, true, true},
		"renamed caller":   {[]string{"book(", "order("}, true, true, true},
		"renamed variable": {[]string{", free", ", left"}, true, true, true},
		"a new caller": {
			[]string{"book(t) // 2", "try(t) // 3\n}\n\nfunc try(t *testing.T) {\n\tbook(t) // 2"}, true, false, false,
		},
		"moved into a helper": {
			[]string{`t.Errorf("%d seats are free", free) // 0`, "complain(free) // 1", "1) // 1", "1) // 2", "(t) // 2", "(t) // 3",
				"func book(", "func complain(n int) {\n\treport(n) // 0\n}\n\nfunc book("},
			true, true, false,
		},
		"another old caller": {[]string{"1) // 1", "1)", "(t, 2)", "(t, 2) // 1"}, false, false, false},
		"another old line":   {[]string{" // 0", "", "free+1)", "free+1) // 0"}, false, false, false},
		"a new line":         {[]string{" // 0", "\n\tt.Errorf(\"%d seats are free\", -free) // 0"}, false, false, false},
		"a new function with the same line": {
			[]string{" // 0", "", "func book(", "func hold() {\n\tt.Errorf(\"%d seats are free\", free) // 0\n}\n\nfunc book("},
			false, false, false,
		},
		"all rewritten": {
			[]string{"reserve(", "hold(", `t.Errorf("%d seats are free", free) //`, "check(n) //"}, false, true, false,
		},
	} {
		p, s := editedBooking(t, "", c.oldNew...)
		check.Equal(t, name+": alike", FailsAlike(p, s, base, old), c.alike)
		check.Equal(t, name+": alike in reverse", FailsAlike(base, old, p, s), c.alike)
		check.Equal(t, name+": renamed", IsRenamed(p, s, old.Cause, false), c.renamed)
		check.Equal(t, name+": renamed after a search", IsRenamed(p, s, old.Cause, true), c.searched)
	}
}

func TestFailuresAreAlikeOnlyWithTheSameKindMessageAndTest(t *testing.T) {
	base, old := editedBooking(t, "TestA/x")
	for name, change := range map[string]func(*Symptom){
		"nothing": func(*Symptom) {},
		"kind":    func(s *Symptom) { s.Cause.Kind = KindPanic },
		"message": func(s *Symptom) { s.Cause.Message = "no seat is free" },
		"test":    func(s *Symptom) { s.Test = "TestB/x" },
		"subtest": func(s *Symptom) { s.Test = "TestA/xy" },
		"wrapper": func(s *Symptom) { s.Test = "TestA/x/y" },
		"places":  func(s *Symptom) { s.Cause.Places = append(s.Cause.Places, s.Cause.Places...) },
	} {
		p, s := editedBooking(t, "TestA/x")
		change(&s)
		want := name == "nothing" || name == "wrapper"
		check.Equal(t, "with another "+name, []bool{FailsAlike(p, s, base, old), FailsAlike(base, old, p, s)}, []bool{want, want})
	}
}

func TestPlacesOfARaceMatchInEitherOrder(t *testing.T) {
	race := func(p *source.Tree, s Symptom) Symptom {
		return Test{Package: p, Name: "TestA"}.newSymptom(KindRace, "", KindRace, s.stacks[0][:1], s.stacks[0][1:2])
	}
	base, old := editedBooking(t, "")
	p, s := editedBooking(t, "", "book(", "take(")
	old, s = race(base, old), race(p, s)
	check.Equal(t, "the first places", old.Cause.Places[0].Function+" "+s.Cause.Places[0].Function, "m.book m.reserve")
	check.Equal(t, "alike", FailsAlike(p, s, base, old), true)
	check.Equal(t, "a saved race is renamed", IsRenamed(p, s, old.Cause, false), false)
}

func TestFileOfAnEarlierReleaseIsNeverRenamed(t *testing.T) {
	p, s := editedBooking(t, "")
	saved := fakebin.LegacyCause("failure in m.gone: x()")
	check.Equal(t, "it may have been replaced", MayHaveReplaced(p, s, saved), true)
	check.Equal(t, "renamed", IsRenamed(p, s, saved, false), false)
	check.Equal(t, "a panic may have been replaced", MayHaveReplaced(p, s, fakebin.LegacyCause("panic in m.gone: x()")), false)
	check.Equal(t, "a cause without a place", MayHaveReplaced(p, s, finding.Cause{Kind: KindFailure}), false)
}
