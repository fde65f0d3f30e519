package gatetest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

func TestLedgerOfTheModel(t *testing.T) {
	longtest.BeforeMerge(t, "it runs dozens of campaigns")
	if testing.Short() {
		t.Skip("it builds and runs gyre")
	}
	checkLedger(t, &subject{
		bugs:       []bug{{"model", "B24"}, {"model", "B13"}, {"model", "B18"}},
		forgets:    true,
		exclusive:  true,
		newProject: func(dir string) project { return &openZiti{workspace{root: dir}} },
		steps:      [2]int{6, 20},
	})
}

// openZiti is the model of the newest release. Its bugs are switches. Whatever is in its corpus counts as known, so
// only a run that accepts may write there, and the others use a directory that is thrown away, as in CI.
type openZiti struct{ workspace }

func (z *openZiti) run(r request) exit {
	scenario := "left-behind"
	if len(z.bugs) > 0 {
		scenario = map[string]string{"B24": "early-remove", "B13": "asked-twice", "B18": "left-behind"}[z.bugs[0].name]
	}
	check(os.MkdirAll(filepath.Join(z.dir(), "corpus"), 0o777))
	defer os.RemoveAll(filepath.Join(z.dir(), "found"))
	args := strings.Fields("fuzz --algorithm=ziti-2.1.0 " + z.bugFlag())
	if !r.accept {
		args = append(args, "--known=corpus", "--corpus=found")
	}
	flags := r.flags([]string{"--scenario=" + scenario, "--seeds=1..4"}, []string{"--fault-free", "--seeds=1..1"},
		"--accept=later")
	return execute(z.dir(), append(append([]string{gyre()}, args...), flags...)...)
}

// saved returns the files of the present bug, since a campaign replays only those of its own algorithms.
func (z *openZiti) saved(string) []string {
	if len(z.bugs) == 0 {
		return nil
	}
	return z.glob("corpus/*+" + z.bugs[0].name + "-*.trace")
}
