package gyretest_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

const oneService = "cluster controllers=1 routers=1\nservice web on rtr1\n1m restart rtr1\nsettle 45m"

type textError struct{ text *string }

func (e *textError) Error() string { return *e.text }

func TestErrorThatPanicsIsBlamedOnItsCheck(t *testing.T) {
	for want, check := range map[string]func(*checker.History) error{
		"returns a nil *gyretest_test.textError": func(*checker.History) error { return (*textError)(nil) },
		"nil pointer dereference":                func(*checker.History) error { return &textError{} },
		"PANIC=Error method":                     func(*checker.History) error { panic(&textError{}) },
	} {
		t.Chdir(t.TempDir())
		s := gyretest.Scenario{Text: oneService, Seeds: 1, Checks: []checker.Check{{Name: "mine", Func: check}}}
		run(t, s).expect(true, "new: mine fails", "it panics with seed 1", want)
	}
}

func TestEventsOfACheckEndWithTheOneThatBreaksIt(t *testing.T) {
	t.Chdir(t.TempDir())
	var answered sim.Time
	most := 1
	confirmedRarely := func(h *checker.History) error {
		confirmed := 0
		for _, r := range h.Requests {
			if r.Op == checker.OpCreate && r.Result == checker.ResultOK {
				confirmed++
			}
			if confirmed > most {
				answered = r.Answered
				return errors.New("too many creates were confirmed")
			}
		}
		return nil
	}
	s := gyretest.Scenario{
		Text: "cluster controllers=1 routers=1\nservice web on rtr1\nsettle 45m", Version: "2.0.3", Seeds: 1,
		Checks: []checker.Check{{Name: "mine", Func: confirmedRarely}},
	}
	r := run(t, s)
	at := (time.Duration(answered) * time.Microsecond).Truncate(time.Millisecond)
	r.expect(true, at.String()+" rtr1 hears from ctl1 that the create of rtr1#1 has succeeded reproduce")

	t.Chdir(t.TempDir())
	most, s.Text = 4, strings.Replace(s.Text, "settle", "1m restart rtr1 every=1m until=10m\nsettle", 1)
	run(t, s).expect(true, "until the check first fails") // These events are too many to show.
}

func TestAlgorithmRefusesARegistryThatItCannotTake(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, version := range []string{"reference", "ideal"} {
		s := gyretest.Scenario{Text: oneService, Version: version, Seeds: 1, Registry: maker(true)}
		run(t, s).expect(true, version+" cannot take your registry")
		if _, err := gyretest.RunHosting(gyretest.Hosting{Release: version}, maker(true)); err == nil {
			t.Errorf("RunHosting takes the registry with %s", version)
		}
		s.Registry = func(r model.Release, env hosting.Env) hosting.Registry {
			return flawed{hosting.New(r, env), func() bool { return true }}
		}
		run(t, s).expect(false)
	}
	if files, _ := os.ReadDir("."); len(files) > 0 {
		t.Errorf("it has saved %v", files)
	}
}

// garbled is a registry that makes the controllers fail an assertion.
type garbled struct{ own }

func (g *garbled) Expire(uint32) {
	g.env.Send(g.env.AnyController(), model.Msg{Kind: model.ValidateReply})
}

func TestFailedAssertionOfAControllerNamesNoLineOfTheTest(t *testing.T) {
	t.Chdir(t.TempDir())
	s := gyretest.Scenario{Text: oneService, Seeds: 1, Registry: func(_ model.Release, env hosting.Env) hosting.Registry {
		return &garbled{own{env: env}}
	}}
	if r := run(t, s).expect(true, "fault in your registry with ziti-"); strings.Contains(r.text, "_test.go") {
		t.Errorf("the panic has not come through the registry, but:\n%s", r.raw)
	}
}

func TestCommandIsALineOfItsOwnIfSavingFails(t *testing.T) {
	t.Chdir(t.TempDir())
	blocksSaving := checker.Check{Name: "mine", Func: func(*checker.History) error {
		_ = os.WriteFile("testdata", nil, 0o666) // The test fails below unless this has worked.
		return errors.New("wrong")
	}}
	r := run(t, gyretest.Scenario{Text: oneService, Seeds: 1, Checks: []checker.Check{blocksSaving}})
	r.expect(true, "save this text")
	if !regexp.MustCompile(`(?m)^  reproduce  go test \. -run '\^TestX\$' -gyre.seed 1$`).MatchString(r.raw) {
		t.Errorf("the command cannot be pasted:\n%s", r.raw)
	}
}

func TestHistoryThatIsTooLongEndsTheTest(t *testing.T) {
	longtest.AtNight(t, "it makes a history of two million entries")
	t.Chdir(t.TempDir())
	const text = "cluster controllers=1 routers=1\nservices 10 on rtr1 terminators=20\n" +
		"1m toggle services on rtr1 every=10s until=27h\nsettle 45m"
	passes := checker.Check{Name: "mine", Func: func(*checker.History) error { return nil }}
	r := run(t, gyretest.Scenario{Text: text, Version: "reference", Checks: []checker.Check{passes}})
	r.expect(true, "1 seed in", "too long for a check", "Use fewer services", "scenario history: REASON")
	if !regexp.MustCompile(`entries after 1?\dh`).MatchString(r.text) || strings.Contains(r.text, "settle for longer") {
		t.Errorf("the run must end early, and get no other advice:\n%s", r.raw)
	}
}

// inputVariable has the scenario of FuzzInput and TestDrawnInput, which only TestInputOfAnotherTool runs.
const inputVariable = "GYRETEST_INPUT"

func input() string {
	if text := os.Getenv(inputVariable); text != "" {
		return text
	}
	return strings.Replace(oneService, "1m restart rtr1\n", "", 1)
}

func FuzzInput(f *testing.F) {
	f.Add(input())
	f.Fuzz(func(t *testing.T, text string) {
		gyretest.TestScenario(t, gyretest.Scenario{Text: text, Version: "reference", Checks: []checker.Check{keepsRows}})
	})
}

func TestDrawnInput(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rapid.Bool().Draw(t, "unused")
		gyretest.TestScenario(t, gyretest.Scenario{Text: input(), Version: "reference", Checks: []checker.Check{keepsRows}})
	})
}

func TestInputOfAnotherTool(t *testing.T) {
	longtest.BeforeMerge(t, "it starts the fuzzer")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	fuzz := []string{"-test.run=^$", "-test.fuzz=FuzzInput", "-test.fuzztime=20x", "-test.fuzzcachedir=cache", "-test.parallel=2"}
	fails := strings.Replace(oneService, "restart", "retire web on", 1)
	for _, c := range []struct {
		args        []string
		input, want string
	}{
		{fuzz, strings.Replace(oneService, "service", "servise", 1), "servise"},
		{fuzz, "cluster controllers=3 routers=1\n1m host web on rtr1\nsettle 1ms", "no verdict"},
		{fuzz, fails, "keeps-rows fails"},
		{fuzz, "", ""}, // Most of its mutations are invalid.
		{[]string{"-test.run=FuzzInput"}, fails, "keeps-rows fails"},
		{[]string{"-test.run=TestDrawnInput", "-rapid.nofailfile"}, fails, "keeps-rows fails"},
	} {
		cmd := exec.Command(self, c.args...)
		cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), inputVariable+"="+c.input)
		out, err := cmd.CombinedOutput()
		places := regexp.MustCompile(`(?m)^ +(\w+\.go):\d+:`).FindAllSubmatch(out, -1)
		isElsewhere := func(match [][]byte) bool { return string(match[1]) != "blame_test.go" }
		if (err != nil) != (c.want != "") || !strings.Contains(string(out), c.want) || slices.ContainsFunc(places, isElsewhere) {
			t.Errorf("%s with %q: %v, want %q at a line of the test:\n%s", c.args, c.input, err, c.want, out)
		}
	}
}

// These tests are about the events that a failure shows.

func eventsOf(r *recorder) string {
	_, events, _ := strings.Cut(r.text, "What happened")
	return events
}

// hasty is a registry that takes each create for done, whether or not it could be sent.
type hasty struct {
	own
	after sim.Duration
	ctrl  func(hosting.Env) sim.NodeID
}

func (h *hasty) Boot(map[hosting.Key]model.TermID) { h.env.Arm(0, h.after) }

func (h *hasty) Host(key hosting.Key) {
	h.serial++
	id := model.NewTermID(h.env.Self(), h.env.Life(), h.serial)
	h.entries = append(h.entries, entry{id: id, key: key, state: model.Establishing})
}

func (h *hasty) Expire(uint32) {
	for _, e := range h.entries {
		h.env.Send(h.ctrl(h.env), model.Msg{Kind: model.CreateRequest, Req: h.env.NextReq(), Term: e.id, Service: e.key.Service})
	}
}

func TestEventsShowRefusedSends(t *testing.T) {
	for want, ctrl := range map[string]func(hosting.Env) sim.NodeID{
		"the send queue is full": hosting.Env.ModelController,
		"it has no controller":   func(hosting.Env) sim.NodeID { return 0 },
	} {
		t.Chdir(t.TempDir())
		s := gyretest.Scenario{Text: "cluster controllers=1 routers=1\nservices 40 on rtr1\nsettle 45m", Seeds: 1}
		s.Registry = func(_ model.Release, env hosting.Env) hosting.Registry {
			return &hasty{own{env: env}, sim.Minute, ctrl}
		}
		r := run(t, s).expect(true, "in your registry with ziti-")
		if !regexp.MustCompile(`cannot send the create of rtr1#\d+: ` + want + ` reproduce`).MatchString(eventsOf(r)) {
			t.Errorf("the events must end with one refusal, because %s:\n%s", want, r.raw)
		}
	}
}

func TestEventsOfACheckAreThoseThatItsErrorNames(t *testing.T) {
	const text = "cluster controllers=1 routers=2\nservice web on rtr1\nservice db on rtr1,rtr2\n" +
		"5m retire db on rtr2\n9m restart rtr1\nsettle 45m"
	for name, say := range map[string]func(checker.Terminator) string{
		"id":     func(x checker.Terminator) string { return x.ID + " is gone" },
		"place":  func(x checker.Terminator) string { return x.Service + " has left " + x.Router + "." },
		"fields": func(x checker.Terminator) string { return fmt.Sprintf("%+v", x) },
		"time":   func(x checker.Terminator) string { return fmt.Sprint("a row went at ", x.Deleted) },
		"length": func(x checker.Terminator) string { return fmt.Sprint("a row lasted ", x.Deleted.Sub(x.Created)) },
		"later":  func(x checker.Terminator) string { return "a row is gone:\n" + x.ID + "\nbut not rtr1#1" },
	} {
		check := checker.Check{Name: "mine", Func: func(h *checker.History) error {
			i := slices.IndexFunc(h.Terminators, func(x checker.Terminator) bool { return x.Router == "rtr2" })
			return errors.New(say(h.Terminators[i]))
		}}
		r := &inputRecorder{} // Without shrinking, the run has other events to choose from.
		gyretest.TestScenario(r, gyretest.Scenario{Text: text, Checks: []checker.Check{check}})
		_, events, _ := strings.Cut(strings.Join(strings.Fields(r.text), " "), "What happened")
		if !strings.HasPrefix(events, " to db on rtr2") || !strings.Contains(events, "commits the delete of rtr2#1") ||
			strings.Contains(events, "rtr1#") || strings.Contains(events, "rtr1.2#") {
			t.Errorf("%s: want the events of rtr2#1, and of no other terminator:\n%s", name, r.text)
		}
	}
}

func TestEventsOfACheckThatNamesNothingIncludeTheFaultBeforeThem(t *testing.T) {
	t.Chdir(t.TempDir())
	check := checker.Check{Name: "mine", Func: func(h *checker.History) error {
		if len(h.Terminators) > 1 {
			return errors.New("too many")
		}
		return nil
	}}
	r := run(t, gyretest.Scenario{Text: oneService, Seeds: 1, Checks: []checker.Check{check}}).expect(true)
	if !regexp.MustCompile(`rtr1 crashes .* asks to create rtr1.2#1`).MatchString(eventsOf(r)) {
		t.Errorf("the events lack the restart or its effect:\n%s", r.raw)
	}
}

// An inputRecorder is a gyretest.TB like that of rapid, which records its failure.
type inputRecorder struct{ text string }

func (*inputRecorder) Helper()             {}
func (*inputRecorder) Name() string        { return "TestX" }
func (r *inputRecorder) Fatal(args ...any) { r.text += fmt.Sprint(args...) }
func (r *inputRecorder) Skip(args ...any)  { r.Fatal(args...) }

func TestCredentialsAreNeitherSavedNorPrinted(t *testing.T) {
	t.Chdir(t.TempDir())
	leaks := checker.Check{Name: "mine", Func: func(*checker.History) error { return errors.New("password=madeupHorse") }}
	r := run(t, gyretest.Scenario{Text: oneService, Seeds: 1, Checks: []checker.Check{leaks}})
	r.expect(true, "password=***")
	files, _ := filepath.Glob("testdata/*/TestX/*.txt")
	if len(files) != 1 {
		t.Fatalf("it has saved %q", files)
	}
	if text, err := os.ReadFile(files[0]); err != nil || strings.Contains(r.raw+string(text), "madeup") {
		t.Errorf("error %v, output and file:\n%s\n%s", err, r.raw, text)
	}
}
