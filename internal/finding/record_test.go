package finding

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/testkit/planted"
)

func TestRecordReadsBackWhateverItsTexts(t *testing.T) {
	text := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{
		"a\naccepted: b", "=======", "x [no faults]", "\xff\x00", "a\r\nb", " \u0085", `"\`,
	}))
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		r := Record{Accepted: text.Draw(t, "reason"), Cause: Cause{
			Notation: rapid.SampledFrom([]Notation{OfTest, OfFaults, OfChecks}).Draw(t, "notation"),
			Kind:     "exit", Message: text.Draw(t, "message"),
		}}
		if rapid.Bool().Draw(t, "has a place") {
			r.Cause.Places = []Place{{Function: "a.f", Code: text.Draw(t, "code")}}
		}
		r.Scope = []Scope{{"TestA/b:c", rapid.Bool().Draw(t, "by default")}, {Test: "TestB"}}
		got, body, err := Split(r.Insert("# note\nseed 1\n"))
		if err != nil || got.Cause.IsLegacy() || !got.Cause.Covers(r.Cause) || !slices.Equal(got.Scope, r.Scope) ||
			got.Accepted != oneLine(r.Accepted) || strings.Join(strings.Fields(body), " ") != "# note seed 1" {
			t.Fatalf("got %#v, %q, %v", got, body, err)
		}
	})
}

func TestDamagedRecordAcceptsNothing(t *testing.T) {
	good := fileOf(inTest("TestA", "full"), "later").Insert("seed 1\n")
	without := func(key string) string { return regexp.MustCompile(key+".*\n").ReplaceAllString(good, "") }
	for name, text := range map[string]string{
		"a conflict":           "<<<<<<< HEAD\n" + good + "=======\n>>>>>>> other\n",
		"half of one":          good + "=======\r\n",
		"the base of one":      good + "||||||| base\n",
		"two reasons":          good + "accepted: never\n",
		"two causes":           good + "cause: another\n",
		"an edited cause":      strings.Replace(good, "full", "empty", 1),
		"a truncated identity": strings.Replace(good, "}\n", "\n", 1),
		"no cause":             without(causeKey),
		"no identity":          without(identityKey),
		"only a scope":         "scope: TestA\naccepted: later\nseed 1\n",
		"an empty identity":    "identity: {}\naccepted: later\nseed 1\n",
	} {
		r, _, err := Split(text)
		if err == nil || !regexp.MustCompile(`^[1-9]\d*: `).MatchString(err.Error()) || r.Accepted != "" {
			t.Errorf("%s: got %+v, %v", name, r, err)
		}
	}
	if r, _, err := Split(good + "accepted: later\n# =======\n"); err != nil || r.Accepted != "later" {
		t.Errorf("a repeated line gives %+v, %v", r, err)
	}
}

func TestRecordIsFoundWhereverItIs(t *testing.T) {
	const text = "seed 1\n  accepted: x\n\tcause: y\n"
	if r, body, err := Split(text); r.Cause.String() != "y" || r.Accepted != "x" || body != "seed 1\n\n\n" || err != nil {
		t.Errorf("got %+v, %q, %v", r, body, err)
	}
	for text, want := range map[string]string{text: "seed 1\ncause: a\n", "# a\n# b": "# a\ncause: a\n# b"} {
		if got := (Record{Cause: named("a")}).Insert(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if got := (Record{}).Insert(text); got != "seed 1\n" {
		t.Errorf("an empty record gives %q", got)
	}
	if err := CheckReason(strings.Repeat("x", MaxReason)); err != nil {
		t.Error(err)
	}
}

func TestNotesOfPeopleAreKept(t *testing.T) {
	if got := KeepNotes("  # a\n # b\n", "\t# b\n", nil); got != "# a\n\t# b\n" {
		t.Errorf("the notes are %q", got)
	}
	isGenerated := func(comment string) bool { return strings.HasPrefix(comment, "# made") }
	got := KeepNotes("# made 1\n# mine\nseed 1\n# same\n", "# made 2\nseed 2\n# same\n", isGenerated)
	if got != "# mine\n# made 2\nseed 2\n# same\n" {
		t.Errorf("the notes are %q", got)
	}
}
