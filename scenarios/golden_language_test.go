package scenarios_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
)

// Each line of the file is part of a scenario, with semicolons between its lines, and the result is the complete error
// or the scenario as it is printed. A cluster with one service and one SDK comes first unless the line has its own.
func TestParserMatchesGoldenResults(t *testing.T) {
	checkGolden(t, "testdata/parsed.txt", func(_ *testing.T, words []string) string {
		text := strings.Join(words, " ")
		if !strings.Contains(text, "settle") {
			text += "; settle 1m"
		}
		header := ""
		if !strings.Contains(strings.ToLower(text), "cluster") {
			header = "cluster controllers=2 routers=3 spares=1; service web on rtr1; sdk api via rtr1; "
		}
		p, err := plan.Parse("p", "# A test.\n"+strings.ReplaceAll(header+text, "; ", "\n"))
		if err != nil {
			return strings.ReplaceAll(err.Error(), "\n", " / ")
		}
		params := model.DefaultParams()
		return fmt.Sprintf("ok: %s (options %v, own version %q, names versions %t, other releases %d, %d algorithms)",
			strings.TrimPrefix(oneLineScenario(p), header), p.Options(), p.OwnVersion(), p.NamesVersions(),
			p.OtherReleases(model.Ziti210, &params), len(p.Algorithms()))
	})
}

// Each line of the file replaces the first line of a corpus file that begins with its first word by the other words,
// and the result is the complete error.
func TestDamagedCorpusFilesMatchGoldenErrors(t *testing.T) {
	file, err := os.ReadFile("testdata/entry.corpus")
	if err != nil {
		t.Fatal(err)
	}
	checkGolden(t, "testdata/damaged.txt", func(t *testing.T, words []string) string {
		lines := strings.Split(string(file), "\n")
		i := slices.IndexFunc(lines, func(line string) bool {
			return strings.HasPrefix(strings.ReplaceAll(line, " ", "_"), words[0])
		})
		if i < 0 {
			t.Fatalf("no line begins with %s", words[0])
		}
		lines[i] = strings.Join(words[1:], " ")
		e, err := corpusfile.Parse("entry", strings.Join(lines, "\n"))
		if stale, ok := corpusfile.Stale(err); ok {
			return fmt.Sprintf("stale after %d of %d: %v", stale.Applied, stale.Of, err)
		}
		if err != nil {
			return err.Error()
		}
		return fmt.Sprintf("ok: %v, digest %x, %d lines of trace, why: %s", e.Bucket(), e.Digest, len(e.Trace), e.Why)
	})
}

// Each line of the file is a known problem, and the result says which versions have it.
func TestAffectedVersionsMatchGoldenResults(t *testing.T) {
	checkGolden(t, "testdata/affected.txt", func(_ *testing.T, words []string) string {
		f := facts.Of(words[0])
		has, fixed := f.Pair()
		return fmt.Sprintf("last %q, pair %q %q, span %q, versions %q", f.Last(), has, fixed, f.Span(), f.Versions())
	})
}

// Each line of the file is a program and a version. The result says how the model represents it and, as a hash, which
// known problems it has.
func TestVersionsMatchGoldenResults(t *testing.T) {
	all := facts.All()
	checkGolden(t, "testdata/versions.txt", func(t *testing.T, words []string) string {
		program, version := words[0], words[1]
		var line strings.Builder
		nearest, knowledge := facts.Known(program, version)
		sdk, built := facts.SDKOf(program, version)
		fmt.Fprintf(&line, "nearest=%q/%d sdk=%q/%q ", nearest, knowledge, sdk, built)
		if program == "ziti" {
			a, note, ok := model.ForVersion(version, words[2:]...)
			fmt.Fprintf(&line, "%t %q %q %v ", ok, a.Name, note, model.SettingsOf(version, words[2:]...))
			if ok {
				fmt.Fprintf(&line, "lacking=%v surplus=%v ", model.BugsOf(model.LackingBugs(version)...),
					model.BugsOf(model.SurplusBugs(version)...))
			}
		} else {
			client, err := model.ParseClient(program + "-" + version)
			var faults uint64
			for _, f := range client.Switches().List() {
				faults |= 1 << f.(model.ClientFault)
			}
			fmt.Fprintf(&line, "{Name:%s Kind:%d Tunneler:%t Faults:%d Program:%s Version:%s Max:%d} %v ",
				client.Name, client.Kind, client.Tunneler, faults, client.Program, client.Version, client.Max, err)
		}
		var answers []any
		for _, f := range all {
			if f.HasProgram(program, version) {
				answers = append(answers, f.ID, f.MendedFor(program, version))
			}
			if f.Before(program, version) {
				answers = append(answers, "before "+f.ID)
			}
		}
		return line.String() + "facts:" + hashOf(t, answers)
	})
}
