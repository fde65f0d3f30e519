package check

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/monitor"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// watched returns the context of a command.
func watched(t *testing.T) context.Context {
	ctx, _ := cli.WatchOmissions(t.Context())
	return ctx
}

func TestOnlyALogThatWasCheckedIsHealthy(t *testing.T) {
	quiet := changes(t, "0 created router web\n900 created router mail\n")
	undated := filepath.Join(t.TempDir(), "router.log")
	line := "[   7.100]   ERROR ziti/router: {error=[CLUSTER_NO_LEADER: Cluster has no leader, unable to make model updates.]} x\n"
	if err := os.WriteFile(undated, []byte(line), 0o666); err != nil {
		t.Fatal(err)
	}
	follow, noState := Options{Follow: true}, filepath.Join(t.TempDir(), "gone", "state")
	for name, c := range map[string]struct {
		Options
		stdin, file string
		want        cli.Outcome
		note        string
	}{
		"quiet":             {stdin: quiet, want: cli.Holds},
		"another program":   {stdin: quiet + "cron: started\n", want: cli.Holds},
		"UTF-16":            {stdin: quiet + strings.Repeat("a\x00", 99), want: cli.Inconclusive, note: "UTF-16"},
		"no dates":          {stdin: quiet, file: undated, want: cli.Inconclusive, note: "without dates"},
		"followed":          {Options: follow, stdin: quiet, want: cli.Holds},
		"followed, empty":   {Options: follow, want: cli.Inconclusive},
		"followed, unread":  {Options: follow, stdin: quiet[:99] + "\n" + quiet, want: cli.Inconclusive, note: "1 line"},
		"followed, unsaved": {Options: Options{Follow: true, State: noState}, stdin: quiet, want: cli.Inconclusive, note: "state"},
	} {
		paths := []string{"-"}
		if c.file != "" {
			paths = append(paths, c.file)
		}
		var errs strings.Builder
		ctx, withOmissions := cli.WatchOmissions(t.Context())
		outcome, _ := cli.OutcomeOf(Run(ctx, c.Options, paths, strings.NewReader(c.stdin), io.Discard, &errs))
		_, omitted, _ := strings.Cut(errs.String(), "not checked: ")
		if got := withOmissions(outcome); got != c.want || !strings.Contains(omitted, c.note) {
			t.Errorf("%s: got %v, want %v and %q\n%s", name, got, c.want, c.note, &errs)
		}
	}
}

func TestMonitorKnowsWhichFilesItCouldNotRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "events.log")
	m, files := monitor.New(oscillation.New(), func(monitor.Notice) {}), eventlog.Follow([]string{path}, nil)
	stop := make(chan struct{})
	close(stop)
	for _, want := range []string{path, ""} {
		followFiles(watched(t), io.Discard, files, m, monitor.NewOutbox(io.Discard, io.Discard, ""), stop)
		if got := m.Unread(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if err := os.WriteFile(path, []byte(changes(t, "0 created router web\n")), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}
