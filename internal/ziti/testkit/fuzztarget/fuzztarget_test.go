package fuzztarget

import (
	"bufio"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/scenarios"
)

// seeds returns the initial inputs of the fuzzers.
func seeds(t testing.TB) []string {
	var list []string
	for _, f := range scenarios.Builtin() {
		list = append(list, f.Text, "\x01"+f.Text)
	}
	files, err := filepath.Glob("../../../../corpus/*.trace")
	if err != nil || len(files) == 0 {
		t.Fatal(len(files), err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, string(text), string(text[:len(text)/2]))
	}
	return append(list, "", "\x00", "\xff\xfe")
}

// TestTargetsAcceptSeedsAndAreBuilt: every target accepts the seeds, and is built for ClusterFuzzLite.
func TestTargetsAcceptSeedsAndAreBuilt(t *testing.T) {
	script, err := os.ReadFile("../../../../.clusterfuzzlite/build.sh")
	if err != nil {
		t.Fatal(err)
	}
	list := longtest.Every(8, seeds(t))
	for _, target := range Targets() {
		if !strings.Contains(string(script), " "+target.Name) {
			t.Errorf(".clusterfuzzlite/build.sh does not build %s", target.Name)
		}
		for _, s := range list {
			if err := target.Run([]byte(s)); err != nil {
				t.Errorf("%s: %v", target.Name, err)
			}
		}
	}
}

// TestRoundTripDetectsUnstablePrinting: stable reports a text that prints differently when it is read again.
func TestRoundTripDetectsUnstablePrinting(t *testing.T) {
	if err := checkRoundTrip("x", func(s string) (word, error) { return word(s + "y"), nil }); err == nil {
		t.Error("a text that grows passes")
	}
	if err := checkRoundTrip("x", func(s string) (word, error) {
		if s == "x" {
			return "z", nil
		}
		return "", errors.New("no")
	}); err == nil {
		t.Error("a text that cannot be read again passes")
	}
}

type word string

func (w word) String() string { return string(w) }

// FuzzEventLog begins with lines of real logs.
func FuzzEventLog(f *testing.F) {
	for _, name := range []string{"spin", "twins"} {
		file, err := os.Open("../../../../examples/logs/" + name + "/events-ctrl1.log.gz")
		if err != nil {
			f.Fatal(err)
		}
		defer file.Close()
		z, err := gzip.NewReader(file)
		if err != nil {
			f.Fatal(err)
		}
		lines := bufio.NewScanner(z)
		lines.Buffer(nil, 1<<20)
		for text := ""; len(text) < 20_000 && lines.Scan(); {
			f.Add(lines.Bytes())
			text += lines.Text() + "\n"
			f.Add([]byte(text))
		}
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if err := fuzzEventLog(data); err != nil {
			t.Fatal(err)
		}
	})
}

// A fuzzer begins with the empty input.
func TestEveryTargetAcceptsEmptyAndInvalidInput(t *testing.T) {
	for _, target := range Targets() {
		for _, data := range [][]byte{nil, {0}, []byte("\x00nonsense")} {
			if err := target.Run(data); err != nil {
				t.Errorf("%s, %q: %v", target.Name, data, err)
			}
		}
	}
}

func TestLookupFindsATargetByName(t *testing.T) {
	for name, want := range map[string]bool{"parse": true, "event_log": true, "nonsense": false} {
		if target, ok := Lookup(name); ok != want || ok && target.Name != name {
			t.Errorf("%s: got %q, %t", name, target.Name, ok)
		}
	}
}
