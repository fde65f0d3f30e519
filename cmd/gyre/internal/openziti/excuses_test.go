package openziti_test

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/textfile"
	"gyre/internal/ziti/testkit/plantest"
)

// holdingProperties returns the properties that hold in the JSON of a run.
func holdingProperties(t *testing.T, text string) (properties []string) {
	var run struct {
		Verdicts []struct{ Property, Status string }
	}
	check.Must(t, json.Unmarshal([]byte(text), &run))
	for _, v := range run.Verdicts {
		if v.Status == "holds" {
			properties = append(properties, v.Property)
		}
	}
	return properties
}

// Package gyretest has the same test for acceptances and waivers.
func TestRapidExpectationOrLimitAboutSomethingElseExcusesNothing(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(2, 10), 200))
	planted.FixSeed(t)
	t.Chdir(t.TempDir())
	rapid.Check(t, func(rt *rapid.T) {
		f := plantest.DrawFailing(rt)
		mustFail := func(text string, flags ...string) string {
			check.Must(t, os.WriteFile("s.txt", []byte(text), 0o644))
			stdout, stderr, code := cmdtest.Run(t, append([]string{"run", "s.txt", "--json"}, flags...)...)
			if code != command.ExitViolated {
				rt.Fatalf("exit code %d with the flags %q:\n%s%s", code, flags, text, stderr)
			}
			return stdout
		}
		other := rapid.SampledFrom(holdingProperties(t, mustFail(f.Text, "-a", "ziti-2.1.0"))).Draw(rt, "expected")
		expecting := f.Text + "expect " + other + "\n----\nziti-2.1.0 holds\n"
		mustFail(expecting)
		mustFail(expecting, "--update")
		mustFail(cmdtest.ContentOf(t, "s.txt"))
		// The release that fails has no line.
		mustFail(f.Text+"expect "+f.Property+"\n----\nreference holds\n", "-a", "ziti-2.1.0,reference")

		limits := []string{"10s", "1m"} // A stricter limit excuses nothing, and a laxer one only outages.
		if f.Property != "reachable" {
			limits = append(limits, "100h")
		}
		limit := "set reachable-within=" + rapid.SampledFrom(limits).Draw(rt, "limit")
		mustFail(strings.Replace(f.Text, "seed ", limit+"\nseed ", 1), "-a", "ziti-2.1.0")
	})
}

func TestUpdateRecordsWhatAnExperimentHasFound(t *testing.T) {
	inDirWithScenario(t, "cluster controllers=3 routers=1\nservice mail on rtr1\nseed 1\n"+
		"9m skew leader by=1ms for=30s every=1m until=15m\n10m bind web on rtr1\n10m10s allow web on rtr1\nsettle 45m\n"+
		"expect reachable\n----\nziti-2.1.0 holds\n")
	mustPrint(t, "run s.txt --json", command.ExitViolated)
	mustPrint(t, "run s.txt --json --update", command.ExitOK)
	check.Equal(t, "it is recorded", strings.Contains(cmdtest.ContentOf(t, "s.txt"), "violated"), true)
	mustPrint(t, "run s.txt --json", command.ExitOK)
}

func TestUpdateKeepsTheEncodingAndTheLineEnds(t *testing.T) {
	const text = "cluster controllers=1 routers=1\nservice web on rtr1\nseed 1\nsettle 10m\n\n" +
		"expect converges # für später\n----\nziti-2.1.0   violated # issue 12"
	for mark, end := range map[string]string{"": "\r", "\xef\xbb\xbf": "\r\n", "\xff\xfe": "\r\n", "\xfe\xff": "\n"} {
		encode := func(text string) string {
			encoded, err := textfile.EncodeLike([]byte(mark), strings.ReplaceAll(text, "\n", end))
			check.Must(t, err)
			return encoded
		}
		inDirWithScenario(t, encode(text))
		mustPrint(t, "run s.txt --json --update", command.ExitOK)
		got, err := os.ReadFile("s.txt")
		check.Must(t, err)
		check.Equal(t, "it has its mark", bytes.HasPrefix(got, []byte(mark)), true)
		check.Equal(t, "the file", string(got), encode(strings.Replace(text, "violated", "holds", 1)))
		mustPrint(t, "run s.txt --json", command.ExitOK)
	}
}
