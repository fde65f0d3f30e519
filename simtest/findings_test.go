package simtest_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"gyre/internal/campaign/viatest"
	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

// volumes describes a world in which a reconciler creates one volume for each claim. Its fields plant bugs and edits.
type volumes struct {
	waitsForever bool // the reconciler never asks again if the reply to a create is lost
	lazyRestart  bool // after a crash the reconciler does nothing; the symptom is the same
	greetsOnce   bool // after a crash the reconciler waits for the reply to one hello; the symptom is the same
	alwaysWrong  bool // an invariant fails at the first event of every run
	panics       bool // the cloud panics on a claim for three volumes

	checkName, cloudName string // replace "converged" and "cloud"
	period               sim.Duration
}

func (v volumes) build(b *simtest.Bed[word]) {
	want, have, busy := 0, 0, false
	cloud := host(b, cmp.Or(v.cloudName, "cloud"), node{
		step: func(_ sim.Time, in *sim.Input[word], out *sim.Outbox[word]) {
			switch in.Msg {
			case "list":
				out.Datagram(in.From, map[bool]word{true: "missing", false: "complete"}[have < want])
			case "hello":
				out.Datagram(in.From, "welcome")
			case "create":
				have = min(have+1, want)
				out.Datagram(in.From, "done")
			}
		},
		state: func(c *sim.Canon) { c.Int("want", int64(want)); c.Int("have", int64(have)) },
	})
	b.AddHost("reconciler", nil, func(life uint32) sim.Node[word] {
		busy = false
		idle := (v.lazyRestart || v.greetsOnce) && life > 1
		return node{
			step: func(_ sim.Time, in *sim.Input[word], out *sim.Outbox[word]) {
				if in.Kind == sim.Boot && idle && v.greetsOnce {
					out.Datagram(cloud, "hello")
				}
				switch {
				case in.Msg == "welcome":
					idle = false
				case in.Kind == sim.Boot || in.Kind == sim.Expire:
					out.Datagram(cloud, "list")
					out.Arm(1, cmp.Or(v.period, 2*sim.Second))
				case in.Msg == "done":
					busy = false
				case in.Msg == "missing" && !busy && !idle:
					busy = v.waitsForever
					out.Datagram(cloud, "create")
				}
			},
			state: func(c *sim.Canon) { c.Flag("busy", busy); c.Flag("idle", idle) },
		}
	})
	b.Op("claim", 4, func(n int) {
		if v.panics && n == 3 {
			panic(fmt.Sprint("no room for ", n))
		}
		want = max(want, n)
	})
	b.Always("sane", when(&v.alwaysWrong))
	b.Eventually(cmp.Or(v.checkName, "converged"), func() error {
		if have != want {
			return fmt.Errorf("have %d, want %d", have, want)
		}
		return nil
	})
}

// A testRun is one execution of go test. It is a testing.TB that records what the test reports.
type testRun struct {
	testing.TB
	name     string
	output   string
	failed   bool
	cleanups []func()
}

func (r *testRun) Name() string      { return cmp.Or(r.name, "TestVolumes") }
func (r *testRun) Log(args ...any)   { r.output += fmt.Sprintln(args...) }
func (r *testRun) Error(args ...any) { r.Log(args...); r.failed = true }
func (r *testRun) Cleanup(f func())  { r.cleanups = append(r.cleanups, f) }

// goTest runs body as a test with the given flags, which come in pairs of name and value.
func goTest(t *testing.T, body func(testing.TB), flags ...string) *testRun {
	t.Helper()
	r := &testRun{TB: t}
	for i := 0; i < len(flags); i += 2 {
		f := flag.Lookup(flags[i])
		before := f.Value.String()
		r.Cleanup(func() { _ = f.Value.Set(before) })
		if err := f.Value.Set(flags[i+1]); err != nil {
			t.Fatal(err)
		}
	}
	body(r)
	for _, cleanup := range r.cleanups {
		cleanup()
	}
	return r
}

// test runs simtest.Test on the world, with its findings in dir.
func (v volumes) test(t *testing.T, dir string, flags ...string) *testRun {
	t.Helper()
	c := simtest.Config{Dir: dir, Seeds: 40, Immune: []string{cmp.Or(v.cloudName, "cloud")}, Settle: 20 * sim.Second}
	return goTest(t, func(tb testing.TB) { simtest.Test(tb, c, v.build) }, flags...)
}

// expect checks the verdict of a run, and that its output has each of the parts, however they are wrapped.
func (r *testRun) expect(t *testing.T, fails bool, parts ...string) {
	t.Helper()
	if r.failed != fails {
		t.Fatalf("failed is %t, want %t:\n%s", r.failed, fails, r.output)
	}
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(r.output), " "), part) {
			t.Fatalf("the output lacks %q:\n%s", part, r.output)
		}
	}
}

func savedFiles(t *testing.T, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*", "*.txt"))
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// pretendEdit makes the files in dir those of another version of this package.
func pretendEdit(t *testing.T, dir string) {
	t.Helper()
	for _, file := range savedFiles(t, dir) {
		text, err := os.ReadFile(file)
		if err == nil {
			err = os.WriteFile(file, []byte(strings.Replace(string(text), `"code":"`, `"code":"old`, 1)), 0o666)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// A saved file records the variables that the package of its test reads.
var _ = os.Getenv("SIMTEST_EXAMPLE")

const lostReply = "converged: have N, want N (needs: network)"

func TestFindingGoesThroughItsLifeCycle(t *testing.T) {
	longtest.BeforeMerge(t, "it runs eight searches")
	dir, buggy := t.TempDir(), volumes{waitsForever: true}
	buggy.test(t, dir).expect(t, true, "Findings: 1 new new "+lostReply, "saved to "+dir, "lose reconciler->cloud")
	buggy.test(t, dir).expect(t, true, "Findings: 1 still failing", "replayed "+dir, "-gyre.replay "+dir)
	buggy.test(t, dir, "gyre.accept", "issue 12").expect(t, false, "Findings: 1 known")
	buggy.test(t, dir).expect(t, false, "Findings: 1 known", "accepted: issue 12", "40 seeds")
	buggy.test(t, dir, "gyre.seed", "5000", "gyre.seeds", "100", "gyre.lose", "true").expect(t, false, "Findings: 1 known")
	volumes{}.test(t, dir).expect(t, false, "Findings: 1 stale", "the code has not changed")
	pretendEdit(t, dir)
	volumes{}.test(t, dir).expect(t, false, "Findings: 1 fixed")
	t.Setenv("SIMTEST_EXAMPLE", "1")
	volumes{}.test(t, dir).expect(t, false, "Findings: 1 stale", "$SIMTEST_EXAMPLE was not set")
	if files := savedFiles(t, dir); len(files) != 1 {
		t.Errorf("saved %v, want one file", files)
	}
}

func TestKnownFindingHidesNoOther(t *testing.T) {
	longtest.BeforeMerge(t, "it runs several searches for each pair of bugs")
	for name, c := range map[string]struct {
		known, both volumes
		cause       string
	}{
		"same symptom": {volumes{waitsForever: true}, volumes{waitsForever: true, lazyRestart: true},
			"converged: have N, want N (needs: crash)"},
		"one more fault": {volumes{waitsForever: true}, volumes{waitsForever: true, greetsOnce: true},
			"converged: have N, want N (needs: crash, network)"},
		"earlier in every run": {volumes{alwaysWrong: true}, volumes{alwaysWrong: true, waitsForever: true}, lostReply},
		"a panic":              {volumes{panics: true}, volumes{panics: true, waitsForever: true}, lostReply},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			t.Setenv("GYRE_ACCEPT", "later")
			c.known.test(t, dir).expect(t, false, "Findings: 1 known")
			t.Setenv("GYRE_ACCEPT", "")
			c.both.test(t, dir).expect(t, true, "Findings: 1 new, 1 known new "+c.cause)
		})
	}
}

func TestPanicsAreListedFirst(t *testing.T) {
	volumes{panics: true, alwaysWrong: true}.test(t, t.TempDir()).expect(t, true,
		"Findings: 2 new new panic in simtest_test.volumes.build: no room for N (needs: no fault)",
		"new sane: wrong (needs: no fault)")
}

// The seeds are switched off, so only the saved scenario and the search around it can decide.
func TestEditsNeverMakeAFindingLookFixed(t *testing.T) {
	found := t.TempDir()
	volumes{waitsForever: true}.test(t, found)
	file := savedFiles(t, found)[0]
	for name, c := range map[string]struct {
		edited volumes
		fails  bool
		want   []string
	}{
		"other timing":   {volumes{waitsForever: true, period: 1700 * sim.Millisecond}, true, []string{"1 still failing"}},
		"renamed host":   {volumes{waitsForever: true, cloudName: "api"}, false, []string{"1 stale", `no host "cloud"`}},
		"renamed check":  {volumes{waitsForever: true, checkName: "done"}, true, []string{"1 new, 1 stale"}},
		"removed check":  {volumes{checkName: "done"}, false, []string{"1 stale", "no longer has the check"}},
		"nothing to hit": {volumes{period: 1700 * sim.Millisecond}, false, []string{"1 stale", "no such datagram was sent"}},
	} {
		t.Run(name, func(t *testing.T) { c.edited.test(t, t.TempDir(), "gyre.replay", file).expect(t, c.fails, c.want...) })
	}
}

func TestSavedFileSurvivesEditorsAndStrayFiles(t *testing.T) {
	dir, buggy := t.TempDir(), volumes{waitsForever: true}
	buggy.test(t, dir)
	file := savedFiles(t, dir)[0]
	write(t, "", file, "\uFEFF# My note.\r\n"+strings.ReplaceAll(read(t, "", file), "\n", "\r\n"))
	write(t, filepath.Dir(file), ".DS_Store", "\x00\x01")
	write(t, filepath.Dir(file), "README.txt", "These are findings.")
	buggy.test(t, dir, "gyre.accept", "it's #12").expect(t, false, "Findings: 1 known", "accepted: it's #12")
	text := read(t, "", file)
	if !strings.Contains(text, "# My note.") {
		t.Errorf("the note is gone:\n%s", text)
	}
	// Replay shows the failure that the file records, although another check fails earlier.
	f, err := simtest.Replay(simtest.Config{}, text, volumes{waitsForever: true, alwaysWrong: true}.build)
	if err != nil || f == nil || f.Property != "converged" {
		t.Errorf("Replay returned %v, %v", f, err)
	}
}

func TestFindingThatCannotBeSavedIsPrinted(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink("nowhere/at/all", filepath.Join(dir, "TestVolumes")); err != nil {
		t.Skip(err)
	}
	buggy := volumes{waitsForever: true}
	buggy.test(t, dir).expect(t, true, "cannot write", "cause: "+lostReply+" identity: {", "} seed ")
	buggy.test(t, dir, "gyre.accept", "later").expect(t, true, "cannot accept a finding that is not saved")
}

func TestEachCallInATestHasItsOwnFindings(t *testing.T) {
	c := simtest.Config{Dir: t.TempDir(), Seeds: 1}
	twoWorlds := func(tb testing.TB) {
		simtest.Test(tb, c, volumes{}.build)
		simtest.Test(tb, c, volumes{alwaysWrong: true}.build)
	}
	goTest(t, twoWorlds)
	r := goTest(t, twoWorlds)
	r.expect(t, true, "1 still failing")
	if strings.Count(r.output, "Findings:") != 1 {
		t.Errorf("the first world replayed the finding of the second:\n%s", r.output)
	}
}

func TestSearchEndsAfterManyNewFindings(t *testing.T) {
	c := simtest.Config{Dir: t.TempDir(), Faults: []string{}}
	goTest(t, func(tb testing.TB) {
		simtest.Test(tb, c, func(b *simtest.Bed[word]) {
			host(b, "a", every(sim.Second, func(sim.Time, *sim.Outbox[word]) {}))
			b.Always("named", func() error { return errors.New(strings.Repeat("x", int(b.Seed))) })
		})
	}).expect(t, true, "ended early, after 10 new findings", "Findings: 10 new")
}

func TestSearchThatHasNoTimeForASeedDoesNotPass(t *testing.T) {
	// This is how gyre fuzz passes on --for. A negative time is over at once, however coarse the clock is.
	t.Setenv("GYRE_REQUEST", fmt.Sprintf(`{"AnswerDir": %q, "For": -1}`, t.TempDir()))
	volumes{}.test(t, t.TempDir()).expect(t, true, "no seed was run in time")
}

func TestFailuresThatNeedOnlyADelayFollowTheTimingFlag(t *testing.T) {
	c := simtest.Config{Dir: t.TempDir(), Faults: []string{"slow"}, Seeds: 10}
	body := func(tb testing.TB) { simtest.Test(tb, c, shop(false)) }
	if r := goTest(t, body, "gyre.timing", "off"); r.failed || len(savedFiles(t, c.Dir)) > 0 {
		t.Errorf("timing is off, but:\n%s", r.output)
	}
	goTest(t, body, "gyre.timing", "warn").expect(t, false, "a delay of 500ms suffices (only a warning)")
	goTest(t, body).expect(t, true, "still failing nobody pays twice: paid N times, asked for N (needs: delay)")
}

// The run ends soon after its last directive, so any late fault is enough to reach the failure.
func TestFaultThatOnlyProlongsTheRunIsNoCause(t *testing.T) {
	c := simtest.Config{Dir: t.TempDir(), Seeds: 30, Settle: sim.Second}
	goTest(t, func(tb testing.TB) {
		simtest.Test(tb, c, func(b *simtest.Bed[word]) {
			late := false
			host(b, "a", every(sim.Second, func(sim.Time, *sim.Outbox[word]) { late = b.Now() > sim.Time(9*sim.Second) }))
			b.Always("early", when(&late))
		})
	}).expect(t, true, "Findings: 1 new new early: wrong (needs: no fault)")
}

func TestTimedSearchLosesDatagramsWithAnySeeds(t *testing.T) {
	request, err := json.Marshal(viatest.Request{AnswerDir: t.TempDir(), For: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GYRE_REQUEST", string(request))
	volumes{waitsForever: true}.test(t, t.TempDir(), "gyre.seed", "1", "gyre.seeds", "100").
		expect(t, true, "100 rerun with lost datagrams", lostReply)
}

func TestNamedSeedsHaveAllFaults(t *testing.T) {
	buggy := volumes{waitsForever: true}
	command := regexp.MustCompile(`-gyre.seed (\d+)\n`).FindStringSubmatch(buggy.test(t, t.TempDir()).output)
	if command == nil {
		t.Fatal("no seed fails")
	}
	buggy.test(t, t.TempDir(), "gyre.seed", command[1]).
		expect(t, true, lostReply, "1 rerun with lost datagrams", "1 rerun with a lagging link")
	if r := simtest.Run(simtest.Config{Faults: []string{"crash"}, Seeds: 5}, volumes{}.build); r.Lossy != 0 {
		t.Error(r)
	}
	if r := simtest.Run(simtest.Config{First: 1, Seeds: 5, Faults: []string{"lose"}}, volumes{}.build); r.Lossy != 5 {
		t.Error(r)
	}
}

func TestCredentialsAreNeitherSavedNorPrinted(t *testing.T) {
	c := simtest.Config{Dir: t.TempDir(), Seeds: 2}
	test := func(password string, flags ...string) *testRun {
		return goTest(t, func(tb testing.TB) {
			simtest.Test(tb, c, func(b *simtest.Bed[word]) {
				b.AddProcess("app", func(*simtest.Process[word]) {})
				b.Eventually("connected", func() error { return errors.New("refused with password=" + password) })
			})
		}, flags...)
	}
	r := test("madeupHorse")
	r.expect(t, true, "refused with password=***")
	test("madeupHorse", "gyre.accept", "later").expect(t, false)
	text, err := os.ReadFile(savedFiles(t, c.Dir)[0])
	if err != nil || strings.Contains(r.output+string(text), "madeup") {
		t.Errorf("error %v, output and file:\n%s\n%s", err, r.output, text)
	}
	test("madeupStaple").expect(t, false, "1 known")
}

func TestFaultsThatCannotOccurGiveNoVerdict(t *testing.T) {
	dir := t.TempDir()
	test := func(faults string, flags ...string) *testRun {
		return goTest(t, func(tb testing.TB) {
			c := simtest.Config{Dir: dir, Seeds: 3, Faults: strings.Fields(faults), Immune: []string{"cloud", "reconciler"}}
			simtest.Test(tb, c, volumes{}.build)
		}, flags...)
	}
	test("slow").expect(t, false)
	test("crash slow").expect(t, true, "crash no-target: REASON")
	test("crash slow", "gyre.accept", "later").expect(t, false)
	test("crash slow").expect(t, false, "waived: crash")
	test("crash pause slow").expect(t, true, "pause no-target: REASON")
	test("crash").expect(t, true, "no fault of Config.Faults had anything to act on")
}

func TestNamesOfSubtestsAndChecksAreSavedWithoutSecrets(t *testing.T) {
	dir := t.TempDir()
	test := func(name string, flags ...string) *testRun {
		return goTest(t, func(tb testing.TB) {
			simtest.Test(namedSubtest{tb, name}, simtest.Config{Dir: dir, Seeds: 2}, func(b *simtest.Bed[word]) {
				b.AddProcess("app", func(*simtest.Process[word]) {})
				b.Eventually("reaches "+name, func() error { return errors.New("refused") })
			})
		}, flags...)
	}
	// While the variable is not set, the files are like those of earlier releases.
	test("storedClip", "gyre.accept", "later").expect(t, false)
	t.Setenv("OLD_TOKEN", "storedClip")
	test("storedClip").expect(t, false, "1 known")

	t.Setenv("API_TOKEN", "madeup/Horse")
	t.Setenv("OTHER_TOKEN", "madeupNail")
	test("madeup/Horse").expect(t, true, "1 new")
	test("madeup/Horse").expect(t, true, "1 still failing")
	test("madeup/Horse", "gyre.accept", "later").expect(t, false)
	t.Setenv("API_TOKEN", "madeupStaple")
	test("madeupStaple").expect(t, false, "1 known")
	test("madeupNail").expect(t, true, "1 new")
	filepath.WalkDir(dir, func(path string, _ os.DirEntry, _ error) error {
		if text, _ := os.ReadFile(path); strings.Contains(path+string(text), "madeup") {
			t.Errorf("%s has a secret:\n%s", path, text)
		}
		return nil
	})
}

type namedSubtest struct {
	testing.TB
	name string
}

func (s namedSubtest) Name() string { return s.TB.Name() + "/" + s.name }

func TestProgramsRefuseALinkThatTheyWouldIgnore(t *testing.T) {
	goTest(t, func(tb testing.TB) {
		simtest.TestPrograms(tb, simtest.Config{Link: sim.Link{Latency: sim.Second}}, "host n1 runs .", nil)
	}).expect(t, true, "Config.Link does not apply")
}
