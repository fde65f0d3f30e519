package calibrate

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/textfile"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// TestClusterAgreesOnlyWithFullScenario compares the event logs of a real cluster with its story, and with one that
// leaves out the edits of a config.
func TestClusterAgreesOnlyWithFullScenario(t *testing.T) {
	recorded, err := ReadLives("../../../../examples/logs/edits")
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("../../../../scenarios/calibration/edits.txt")
	if err != nil {
		t.Fatal(err)
	}
	today, _ := model.LookupAlgorithm("ziti-2.1.0")
	for _, c := range []struct{ text, differs string }{
		{string(text), ""},
		{strings.ReplaceAll(string(text), "touch services", "touch svc5"), "4 at er1 created 7, 4 at er2 created 4"},
	} {
		story, err := plan.Parse("edits.txt", c.text)
		if err != nil {
			t.Fatal(err)
		}
		fates, err := Compare(recorded, story, today)
		if err != nil {
			t.Fatal(err)
		}
		var differs []string
		for _, f := range fates {
			if f.Verdict == Differed {
				differs = append(differs, fmt.Sprintf("%d at %s created %d", f.Services, f.Router, f.Recorded.Created))
			}
		}
		if have := strings.Join(differs, ", "); have != c.differs || len(fates) != 6 {
			t.Errorf("differs: %q, want %q\n%v", have, c.differs, fates)
		}
	}
}

// The mutants command finds the word "unexplained" in the output of this test.
func TestCountsAgreeWithRecordings(t *testing.T) {
	longtest.BeforeMerge(t, "it needs 80 runs")
	t.Parallel()
	services := 0
	for _, name := range []string{"base", "edits", "twins", "upgrade"} {
		recorded, err1 := ReadLives("../../../../examples/logs/" + name)
		text, err2 := os.ReadFile("../../../../scenarios/calibration/" + name + ".txt")
		scenario, err3 := plan.Parse(name, string(text))
		if err := errors.Join(err1, err2, err3); err != nil {
			t.Fatal(err)
		}
		release, _ := model.LookupAlgorithm("ziti-2.1.0")
		fates, err := Compare(recorded, scenario, release)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range fates {
			services += f.Services
			if f.Verdict != Agreed {
				t.Fatalf("unexplained in %s: %+v at %s, beside %+v", name, f.Recorded, f.Router, f.Model)
			}
		}
	}
	if services != 326 {
		t.Errorf("compared %d services at a router, want 326", services)
	}
}

// TestCounterpart finds the router of a scenario for a recorded one.
func TestCounterpart(t *testing.T) {
	for name, want := range map[string]string{"er1": "rtr1", "edge-12": "rtr12", "berlin": "rtr3"} {
		if have := counterpart(name, 2); have != want {
			t.Errorf("%s: %s, want %s", name, have, want)
		}
	}
}

// TestParseTruth reads tables as recorders of different releases write them.
func TestParseTruth(t *testing.T) {
	lives, err := ParseTruth("truth.tsv", "terminator\tservice\trouter\tcreated\tby\tdeleted\tby\n"+
		"a\tweb\ter1\tbefore\t\t07:09:51.942Z\tunattributed\n"+
		"b\tweb\ter1\t07:09:52Z\trouter er1\t07:09:53.5Z\trouter er1\n"+
		"c\tweb\ter1\t07:09:55Z\trouter er1\t07:09:56Z\tcontroller:ctrl1\n"+
		"d\tweb\ter1\t2026-12-17T07:10:00Z\trouter:er1\t\t\n")
	if err != nil || len(lives) != 3 || lives[0].Deleted.Sub(lives[0].Created) != 1500*sim.Millisecond {
		t.Fatalf("%v, %v", lives, err)
	}
	if have := summarizeService(slices.Clone(lives[:2])); have != (Counts{2, 1, 1, 2}) {
		t.Errorf("counted %+v", have)
	}
	for text, want := range map[string]string{
		"service\trouter\n":                                       "truth.tsv:1: ",
		"service\trouter\tcreated\tdeleted\nweb\ter1\n":           "truth.tsv:2: 2 columns",
		"service\trouter\tcreated\tdeleted\nweb\ter1\tmonday\t\n": `truth.tsv:2: bad time "monday"`,
	} {
		if _, err := ParseTruth("truth.tsv", text); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// TestReadLives: a table says the same, however it was saved. What it begins with tells that it is one.
func TestReadLives(t *testing.T) {
	const plain = "service\trouter\tcreated\tdeleted\nweb\ter1\t2026-12-17T07:09:52Z\t2026-12-17T07:09:53.5Z\nweb\ter2\t" +
		"2026-12-17T07:09:55Z\t\n"
	wide := "\xff\xfe"
	for _, r := range plain {
		wide += string([]byte{byte(r), 0})
	}
	for name, text := range map[string]string{
		"PLAIN.TSV": plain, "mark.tsv": "\ufeff" + plain, "wide.txt": wide, "commas.csv": strings.ReplaceAll(plain, "\t", ","),
		"sheet.txt": "\n\"Service\";\"Router\";\"Created\";\"Deleted\"\r\n" +
			"web;er1;2026-12-17 07:09:52;2026-12-17 07:09:53.500\r\nweb;er2;2026-12-17 07:09:55\r\n",
	} {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		lives, err := ReadLives(path)
		if err != nil || len(lives) != 2 || lives[0].Deleted.Sub(lives[0].Created) != 1500*sim.Millisecond ||
			lives[1].Router != "er2" || lives[1].Deleted != sim.Never {
			t.Errorf("%s: %+v, %v", name, lives, err)
		}
	}
}

func TestReversedLogHasTheSameLives(t *testing.T) {
	const recording = "../../../../examples/logs/spin/events-ctrl1.log.gz"
	text, err := textfile.Read(recording, 1<<30)
	if err != nil {
		t.Fatal(err)
	}
	lines := slices.Collect(strings.Lines(text))
	slices.Reverse(lines)
	path := filepath.Join(t.TempDir(), "events.log")
	if err := os.WriteFile(path, []byte(strings.Join(lines, "")), 0o666); err != nil {
		t.Fatal(err)
	}
	want, err1 := ReadLives(recording)
	got, err2 := ReadLives(path)
	if err := errors.Join(err1, err2); err != nil || len(want) == 0 {
		t.Fatal(len(want), err)
	}
	checkEqual(t, "counts", countByRouter(got), countByRouter(want))
}
