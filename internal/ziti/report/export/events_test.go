package export_test

import (
	"bytes"
	"flag"
	"os"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/internal/ziti/plantest"
	"gyre/internal/ziti/report/export"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

var update = flag.Bool("update", false, "rewrite the expected files")

// fraction is the last part of a time. It changes whenever the model becomes faster or slower.
var fraction = regexp.MustCompile(`\.\d+Z`)

// TestEvents writes the event logs of a short run, in which a policy changes, the leader is lost and the router starts
// again, as releases before 1.4 and today's write them.
func TestEvents(t *testing.T) {
	p := plantest.Parse(t, `# everything that a controller writes
cluster controllers=3 routers=1
service web on rtr1
set ha=1
1s   elect ctl1
20s  touch web
30s  crash ctl1
40s  start ctl1
50s  retire web on rtr1
settle 20s
`)
	for _, release := range []string{"ziti-1.1.8", "ziti-2.1.0"} {
		logs := map[sim.NodeID][]byte{}
		write := func(controller sim.NodeID, line []byte) { logs[controller] = append(logs[controller], line...) }
		a := plantest.Algorithm(t, release)
		plantest.Play(t, p, release, play.Options{Observers: []sim.Observer[model.Msg]{export.Events(p, a.Release, write)}})
		for id, name := range p.Names().Nodes[:4] {
			file := "testdata/" + release + "-" + name + ".log"
			have := fraction.ReplaceAll(logs[sim.NodeID(id)], []byte("Z"))
			if *update && id > 0 {
				if err := os.WriteFile(file, have, 0o644); err != nil {
					t.Fatal(err)
				}
			}
			if want, err := os.ReadFile(file); id > 0 && (err != nil || !bytes.Equal(want, have)) {
				t.Errorf("%s: %v\n%s", file, err, cmp.Diff(string(want), string(have)))
			}
		}
	}
}
