package shrinkfile

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/textfile"
	"gyre/internal/ziti/testkit/plantest"
)

const scenario = "cluster controllers=1 routers=1\nservice web on rtr1\nsettle 1s\n"

func TestOutputGoesBesideTheInput(t *testing.T) {
	for file, want := range map[string]string{
		"dir/a.txt": "dir/a.shrunk.txt", "a.trace": "a.shrunk.trace", "a": "a.shrunk.txt",
		textfile.StandardInput: "stdin.shrunk.txt",
	} {
		if got := Beside(file); got != want {
			t.Errorf("Beside(%q) = %q, want %q", file, got, want)
		}
	}
}

func TestSavedScenarioKeepsTitleAndNotes(t *testing.T) {
	text := "# title\n#\n# " + originPrefix + "another release\n# a note\n" + scenario + "# a later note\n"
	p := plantest.Parse(t, text)
	s := &Job{To: filepath.Join(t.TempDir(), "a.txt"), origin: originPrefix + "this release"}
	s.addNotes(NotesOf(p, text))
	s.addNotes([]string{"# a note"})
	if err := s.save(p); err != nil {
		t.Fatal(err)
	}
	saved, _ := os.ReadFile(s.To)
	want := []string{"title", s.origin, "a note", "a later note"}
	if got := plantest.Parse(t, string(saved)).Story; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if slices.Contains(p.Story, s.origin) {
		t.Error("saving has changed the scenario of the caller")
	}
}

func TestOutputMustBeAFileInADirectory(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	for to, want := range map[string]string{
		dir: "it is a directory", filepath.Join(dir, "none", "a"): "no directory", filepath.Join(file, "a"): "no directory",
	} {
		if err := (&Job{To: to}).Run(io.Discard, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", to, err, want)
		}
	}
}

func TestResumeRefusesFilesOfOtherJobs(t *testing.T) {
	const origin = originPrefix + "this job"
	for _, c := range []struct{ name, text, want string }{
		{"a.txt", "a shopping list\n", "is not a scenario to resume from"},
		{"a.trace", "# title\n" + scenario, "is not a scenario to resume from"},
		{"a.txt", "# title\n" + scenario, "was shrunk before the scenario changed"},
		{"a.txt", "# " + origin + "\n" + scenario, "does not violate"},
	} {
		s := &Job{To: filepath.Join(t.TempDir(), c.name), origin: origin, Bucket: verdict.Bucket{Property: "no-spin"}}
		s.Options.Algorithm = plantest.Algorithm(t, "reference")
		if err := s.resume(io.Discard); err != nil {
			t.Errorf("without a file: %v", err)
		}
		if err := os.WriteFile(s.To, []byte(c.text), 0o644); err != nil {
			t.Fatal(err)
		}
		if err := s.resume(io.Discard); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
