package check

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/monitor"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// Sorting a file and following it both read the log more than once, which standard input does not allow.
func TestStandardInputBesideAFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "events.log")
	newestFirst := changes(t, "900 created router a\n600 created router b\n300 created router c\n0 created router d\n")
	if err := os.WriteFile(path, []byte(newestFirst), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		options Options
		want    cli.Outcome
	}{{Options{}, cli.Inconclusive}, {Options{Follow: true}, cli.BadUsage}} {
		stdin := strings.NewReader(changes(t, "0 created router web\n"))
		err := Run(watched(t), c.options, []string{"-", path}, stdin, io.Discard, io.Discard)
		if have, _ := cli.OutcomeOf(err); have != c.want || !strings.Contains(err.Error(), "standard input") {
			t.Errorf("follow %t: %v", c.options.Follow, err)
		}
	}
}

func TestFollowedStandardInputCountsItsLines(t *testing.T) {
	m := monitor.New(oscillation.New(), func(monitor.Notice) {})
	stdin := strings.NewReader(changes(t, "0 created router web\n1 created router mail\n") + "nonsense\n")
	followStdin(watched(t), io.Discard, stdin, m, monitor.NewOutbox(io.Discard, io.Discard, ""), nil)

	registry := prometheus.NewRegistry()
	registry.MustRegister(m)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	have := map[string]float64{}
	for _, family := range families {
		for _, metric := range family.GetMetric() {
			have[family.GetName()] += metric.GetCounter().GetValue()
		}
	}
	if have["gyre_log_lines_total"] != 3 || have["gyre_log_bad_lines_total"] != 1 {
		t.Errorf("want 3 lines, of which 1 is bad; have %v", have)
	}
}
