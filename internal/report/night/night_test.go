package night

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/campaign/reach"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/report/ci"
	"gyre/internal/testkit/check"
)

// fake is a subject whose files end in .bug and begin with their cause. It maps causes to states, by default to new.
type fake map[string]finding.State

func (fake) Covered([]string) string { return "" }

func (fake) ReadJournal(string) (Journal, error) {
	return Journal{First: "1", Seeds: 5, Ended: true}, nil
}

func (fake) Conclude([]string, string) error { return nil }

func (fake) Reach([]string, string, string) (*reach.Report, error) { return nil, nil }

func (fake) Load(path, _ string) (*File, error) {
	if filepath.Ext(path) != ".bug" {
		return nil, nil
	}
	text, err := readText(path)
	return &File{Text: text}, err
}

func (states fake) Replay(paths []string, blames Blames) (*ci.Report, cli.Outcome) {
	r := new(ci.Report)
	for _, path := range paths {
		text, _ := readText(path)
		cause, _, _ := strings.Cut(text, ",")
		f := finding.Finding{ID: cause, Cause: cause, State: states[cause]}
		if f.State == "crash" {
			return new(ci.Report), cli.InternalError
		} else if f.State == "" {
			f.State, f.Fails = finding.New, true
			f.Blame = cmp.Or(blames.ByPath[path], blameOf(cause+".go"))
		}
		c := ci.Case{File: path}
		c.SetFinding(f)
		r.Cases = append(r.Cases, c)
	}
	return r, cli.Holds
}

func blameOf(file string) *finding.Blame {
	return &finding.Blame{Hunks: []finding.Hunk{{File: file, Line: 7}}}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	check.Must(t, os.MkdirAll(filepath.Dir(path), 0o777))
	check.Must(t, os.WriteFile(path, []byte(text), 0o666))
}

// mergeOn merges a shard with files of the given texts, on a day of January. It returns the directory and the overview.
func mergeOn(t *testing.T, day int, earlier string, states fake, texts ...string) (string, *ci.Night) {
	t.Helper()
	shard, out, report := t.TempDir(), t.TempDir(), new(ci.Report)
	write(t, shard+"/found/campaign.journal", "")
	for i, text := range texts {
		write(t, fmt.Sprint(shard, "/found/", i, ".bug"), text)
	}
	c := Config{Shards: []string{shard}, Earlier: earlier, Out: out, Now: time.Date(2026, 1, day, 0, 0, 0, 0, time.UTC)}
	_, err := Merge(c, states, report)
	check.Must(t, err)
	return out, report.Night
}

func TestDamagedHistoryIsNeverGreenAndIsReadAgain(t *testing.T) {
	for name, damage := range map[string]func(dir string){
		"a lost file":       func(dir string) { check.Must(t, os.Remove(dir+"/found/0.bug")) },
		"a lost record":     func(dir string) { check.Must(t, os.Remove(dir+"/night.json")) },
		"half a record":     func(dir string) { write(t, dir+"/night.json", "{") },
		"a newer record":    func(dir string) { write(t, dir+"/night.json", `{"schema": "gyre.night/2"}`) },
		"a lost red night":  func(dir string) { write(t, dir+"/7.lost", "") },
		"deleted runs":      func(dir string) { write(t, dir+"/runs.expired", "") },
		"a failed download": func(dir string) { write(t, dir+"/7.unread", "") },
	} {
		first, _ := mergeOn(t, 1, "", nil, "a")
		check.Equal(t, "the first night is complete", exists(first+"/night.complete"), true)
		damage(first)
		second, n := mergeOn(t, 2, first, fake{"a": finding.Fixed})
		check.Equal(t, name, n.Outcome, cli.Inconclusive)
		check.Equal(t, name+" is complete", exists(second+"/night.complete"), false)
	}
}

func TestLostNightGetsTheAdviceOfItsDownload(t *testing.T) {
	for advice, want := range map[string]string{"Repeat it.\n": "Repeat it.", "": "delete the run"} {
		earlier := t.TempDir()
		write(t, earlier+"/7.lost", advice)
		_, n := mergeOn(t, 1, earlier, nil)
		if text := n.Markdown(); !strings.Contains(text, want) {
			t.Errorf("the overview lacks %q:\n%s", want, text)
		}
	}
}

func TestFindingKeepsItsDateThroughANightWithoutHistory(t *testing.T) {
	earlier := t.TempDir()
	for day, name := range map[int]string{1: "9", 2: "10"} {
		out, _ := mergeOn(t, day, "", nil, "a")
		check.Must(t, os.Rename(out, filepath.Join(earlier, name)))
	}
	_, n := mergeOn(t, 3, earlier, nil, "b") // Its file has the same name.
	check.Equal(t, "the headline", n.Headline, "1 new, 1 open")
	check.Equal(t, "the old finding", n.Items[1].Label+": "+n.Items[1].Title, "open since 2026-01-01: a")
	check.Equal(t, "it names the edit", strings.Contains(n.Items[0].Origin, "caused by b.go:7"), true)
}

func TestOnlyAResultClosesAFinding(t *testing.T) {
	dir, _ := mergeOn(t, 1, "", nil, "a")
	for day, step := range []struct {
		state finding.State
		want  string
	}{
		{"crash", "no verdict, 1 open"},
		{finding.Fixed, "passed, 1 shard found nothing new, 1 fixed"},
		{finding.Fixed, "passed, 1 shard found nothing new"},
		{"", "1 back"},
		{finding.Known, "passed, 1 shard found nothing new, 1 known"},
		{finding.Known, "passed, 1 shard found nothing new"},
	} {
		var n *ci.Night
		dir, n = mergeOn(t, 2+day, dir, fake{"a": step.state})
		check.Equal(t, fmt.Sprint("night ", 2+day), n.Headline, step.want)
	}
}

func TestFindingOfARunWithoutAMergeIsRecovered(t *testing.T) {
	earlier := t.TempDir()
	write(t, earlier+"/5/shard-1/found/0.bug", "a")
	_, n := mergeOn(t, 2, earlier, nil)
	check.Equal(t, "the outcome", n.Outcome, cli.Violated)
}

func TestFilesOfOneCauseDoNotPileUp(t *testing.T) {
	dir := ""
	for day := 1; day < 8; day++ {
		dir, _ = mergeOn(t, day, dir, nil, fmt.Sprint("a,", day))
	}
	files, err := filesBelow(dir + "/found")
	check.Must(t, err)
	check.Equal(t, "files", len(files), filesPerFinding+1)
}

func TestOverviewOfManyFindingsFitsAScreenAndStaysText(t *testing.T) {
	var texts []string
	for i := range 12 {
		texts = append(texts, fmt.Sprint("![x](y)\x1b[2J", i))
	}
	_, n := mergeOn(t, 1, "", nil, texts...)
	text := n.Markdown()
	if strings.Count(text, "\n") > 24 || !strings.Contains(text, "6 more") || strings.Contains(text, "![x]") ||
		strings.Contains(text+n.Text(80), "\x1b") {
		t.Error(text)
	}
}

func TestOverviewHasTheCausesOfTheShards(t *testing.T) {
	c, states, report := Config{Out: t.TempDir()}, fake{}, new(ci.Report)
	for edit, files := range map[string]int{"x.go": 8, "y.go": 3} { // Both shards use the same names.
		shard, part := t.TempDir(), new(ci.Report)
		for i := range files {
			id, name := fmt.Sprint("finding ", files, i), fmt.Sprint("/found/", i, ".bug")
			write(t, shard+name, id)
			failure := ci.Case{File: "elsewhere" + name}
			failure.SetFinding(finding.Finding{ID: id, State: finding.New, Fails: true, Blame: blameOf(edit)})
			part.Cases, states[id] = append(part.Cases, failure), finding.Fixed
		}
		text, err := json.Marshal(part)
		check.Must(t, err)
		write(t, shard+"/report.json", string(text))
		c.Shards = append(c.Shards, shard)
	}
	_, err := Merge(c, fake{}, report)
	check.Must(t, err)
	check.Equal(t, "the headline", report.Night.Headline, "2 new")
	for _, want := range []string{"7 related findings. It is caused by x.go:7", "2 related findings. It is caused by y.go:7"} {
		check.Equal(t, want, strings.Contains(report.Night.Text(200), want), true)
	}
	_, n := mergeOn(t, 2, c.Out, states)
	check.Equal(t, "after the fix", n.Headline, "passed, 1 shard found nothing new, 2 fixed")
}

func TestProblemKeepsItsNameReasonAndRemedy(t *testing.T) {
	var c ci.Case
	c.SetProblem(campaign.Problem{Name: "restart", Detail: "reachable", Reason: "rates have fallen", Remedy: "Record them."})
	const note = "No verdict, because rates have fallen. Record them."
	check.Equal(t, "the notes", describeProblems([]ci.Case{c}), []string{note + " (restart: reachable)"})

	alike, other := c, c
	alike.Problem, other.Problem = new(*c.Problem), new(*c.Problem)
	alike.Problem.Detail, other.Problem.Reason = "agree", "costs have fallen"
	check.Equal(t, "the notes of several", describeProblems([]ci.Case{c, other, alike}), []string{
		note + " (restart: reachable; restart: agree)", "No verdict, because costs have fallen. Record them. (restart: reachable)",
	})
}

// lastGreen records the commit that a replay is given.
type lastGreen struct {
	fake
	commit *string
}

func (s lastGreen) Replay(paths []string, blames Blames) (*ci.Report, cli.Outcome) {
	*s.commit = blames.LastGreen
	return s.fake.Replay(paths, blames)
}

func TestReplayGetsTheCommitOfTheLastGreenNight(t *testing.T) {
	earlier := ""
	for day, c := range []struct {
		state finding.State
		want  string
	}{{finding.Fixed, ""}, {finding.Fixed, "0"}, {"", "1"}, {"", "1"}} {
		shard, out, got := t.TempDir(), t.TempDir(), "no replay"
		write(t, shard+"/found/campaign.journal", "")
		write(t, shard+"/found/0.bug", fmt.Sprint("a,", day))
		config := Config{Shards: []string{shard}, Earlier: earlier, Out: out, Commit: fmt.Sprint(day)}
		_, err := Merge(config, lastGreen{fake{"a": c.state}, &got}, new(ci.Report))
		check.Must(t, err)
		check.Equal(t, fmt.Sprint("night ", day), got, c.want)
		earlier = out
	}
}

// reaching is a subject with a fixed result of Reach. It records the commit that it is asked about.
type reaching struct {
	fake
	report *reach.Report
	err    error
	since  *string
}

func (s reaching) Reach(_ []string, _, since string) (*reach.Report, error) {
	*s.since = since
	return s.report, s.err
}

func TestGreenNightSaysWhatItHasNotReachedSinceTheLastGreenOne(t *testing.T) {
	missed := &reach.Report{Changed: 3, Unreached: []reach.Statement{{File: "run.go", Line: 7, Code: "r.retry()"}}}
	earlier := ""
	for day, c := range []struct {
		subject     reaching
		isRed       bool
		since, want string
	}{
		{want: "is not known: no earlier green night"},
		{since: "c0", want: "No statement of the model has changed"},
		{isRed: true, want: "1 new"},
		{subject: reaching{report: missed}, since: "c1", want: "1 of 3 changed statements: run.go:7 r.retry()"},
		{subject: reaching{report: &reach.Report{Changed: 3}}, since: "c3", want: "have reached every statement"},
		{subject: reaching{err: errors.New("no history")}, since: "c4", want: "is not known: no history"},
		{subject: reaching{report: &reach.Report{Err: errors.New("no go")}}, since: "c5", want: "is not known: no go"},
	} {
		shard, out, since, report := t.TempDir(), t.TempDir(), "", new(ci.Report)
		write(t, shard+"/found/campaign.journal", "")
		c.subject.since, c.subject.fake = &since, fake{"a": finding.Fixed}
		if c.isRed {
			write(t, shard+"/found/0.bug", "a")
			c.subject.fake = nil
		}
		config := Config{Shards: []string{shard}, Earlier: earlier, Out: out, Commit: fmt.Sprint("c", day)}
		_, err := Merge(config, c.subject, report)
		check.Must(t, err)
		check.Equal(t, fmt.Sprint("the base of night ", day), since, c.since)
		for _, text := range []string{ci.Summary(report), report.Night.Text(80)} {
			text = strings.Join(strings.Fields(text), " ")
			if !strings.Contains(text, c.want) || strings.Contains(text, ": passed, ") == c.isRed {
				t.Errorf("night %d: want %q in %s", day, c.want, text)
			}
		}
		earlier = out
	}
}
