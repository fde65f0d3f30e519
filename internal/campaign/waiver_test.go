package campaign

import (
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
)

func TestWaiverCoversItsNameAndNoOther(t *testing.T) {
	names := []string{"a", "#a", `"#a"`, `"a"`, `"`, "a:", "a:b", "#", "", "a\x1b", `a\x1b`, "\xff", waiversHeader}
	for _, name := range names {
		f := &waiverFile{path: filepath.Join(t.TempDir(), "gyre.waivers")}
		p := &Problem{Waiver: Waiver{f.path, name, "limit"}, Fails: "a check"}
		if f.advise(p); cli.Printable(strings.ReplaceAll(p.WaiverLines, "\n", "")) != strings.ReplaceAll(p.WaiverLines, "\n", "") {
			t.Errorf("the lines %q cannot be printed as they are", p.WaiverLines)
		}
		if err := f.add([]*Problem{p}, "it ends early"); err != nil {
			t.Fatal(err)
		}
		if missing := f.missingLines(p, "again"); missing != nil {
			t.Errorf("the file still lacks %q:\n%s", missing, f.text)
		}
		for _, other := range names {
			if got := (Waiver{f.path, other, "limit"}).IsGranted(); got != (other == name) {
				t.Errorf("%q is waived: %t, by\n%s", other, got, f.text)
			}
		}
	}
}

func TestCommentIsNoWaiver(t *testing.T) {
	f := &waiverFile{}
	if err := f.parse(waiversHeader + "\n#TestA limit: no longer\n"); err != nil || len(f.reasons) > 0 {
		t.Errorf("have the waivers %v and the error %v, want neither", f.reasons, err)
	}
}

func TestWaiverHasNoSecretAndAStoredOneHolds(t *testing.T) {
	t.Setenv("API_TOKEN", "madeupStaple")
	t.Setenv("OTHER_TOKEN", "madeupClip")
	fresh := &waiverFile{path: filepath.Join(t.TempDir(), "gyre.waivers")}
	problem := func(name, skipped string) *Problem {
		return &Problem{Waiver: Waiver{fresh.path, "TestA/" + name, "limit"}, Fails: "skip of TestA/" + skipped}
	}
	err := fresh.add([]*Problem{problem("madeupStaple", "madeupStaple")}, "madeupStaple has expired")
	if err != nil || strings.Contains(fresh.text, "madeup") {
		t.Fatalf("have the error %v, and the file\n%s", err, fresh.text)
	}
	stored := &waiverFile{path: fresh.path}
	stored.parse("TestA/madeupStaple limit: later\nTestA/madeupStaple fails: skip of TestA/madeupStaple\n")
	for _, f := range []*waiverFile{fresh, stored} {
		for p, want := range map[*Problem]bool{
			problem("madeupStaple", "madeupStaple"): true,
			problem("madeupStaple", "madeupClip"):   false,
			problem("madeupClip", "madeupStaple"):   false,
		} {
			if f.apply(p); (p.Waived != "") != want {
				t.Errorf("%s with the %s is waived: %t, by\n%s", p.Waiver.Name, p.Fails, !want, f.text)
			}
		}
	}
}
