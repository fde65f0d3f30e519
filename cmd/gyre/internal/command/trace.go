package command

import (
	"regexp"
	"runtime"
	"slices"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/trace"
	"gyre/sim"
)

// TraceFilter holds the flags of gyre trace that choose the events to show.
type TraceFilter struct {
	all      bool
	nodes    []string
	from, to string
	at, near string
	grep     string
	color    string
}

// Register adds the flags to cmd.
func (f *TraceFilter) Register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&f.all, "all", false, "also show timers and other noise; for a test, the nearest run that passes")
	flags.StringSliceVarP(&f.nodes, "node", "n", nil, "only these nodes or goroutines: NAME[,NAME]")
	flags.StringVar(&f.from, "from", "", "from this virtual time on, as in 5s or 1m30s")
	flags.StringVar(&f.to, "to", "", "up to this virtual time")
	flags.StringVar(&f.at, "at", "", "around this virtual time (see --near)")
	flags.StringVar(&f.near, "near", "100ms", "how much time --at shows before and after")
	flags.StringVarP(&f.grep, "grep", "g", "", "only lines that match this regular expression")
	RegisterColor(cmd, &f.color)
}

// Nodes returns the names that --node has.
func (f *TraceFilter) Nodes() []string { return f.nodes }

// Options validates the filter flags and converts them to options for the tracer. nodes holds the node names
// in the order of their IDs, which start at 1.
func (f *TraceFilter) Options(cmd *cobra.Command, names sim.Namer, nodes []string) (trace.Options, error) {
	// Goexit ends the run once it has passed --to, so the run needs a goroutine of its own.
	o := trace.Options{Names: names, ShowNoise: f.all, OnPastEnd: runtime.Goexit}
	var err error
	if o.Color, err = cli.Colorful(f.color); err != nil {
		return o, err
	}
	for _, name := range f.nodes {
		i := slices.Index(nodes, name)
		if i < 0 {
			return o, cli.Usage("--node: unknown node %q%s", name, cli.Hint(name, nodes))
		}
		o.Nodes = append(o.Nodes, sim.NodeID(i+1))
	}
	if f.grep != "" {
		if o.Match, err = regexp.Compile(f.grep); err != nil {
			return o, cli.Usage("--grep: %w", err)
		}
	}

	o.From, o.To, err = f.timeWindow(cmd)
	return o, err
}

// timeWindow returns the span of virtual time to show, which is given either by --from and --to, or by --at and --near.
// An end of 0 means no limit.
func (f *TraceFilter) timeWindow(cmd *cobra.Command) (start, end sim.Time, err error) {
	var from, to, at, near sim.Duration
	for _, t := range []struct {
		flag, text string
		value      *sim.Duration
	}{{"from", f.from, &from}, {"to", f.to, &to}, {"at", f.at, &at}, {"near", f.near, &near}} {
		if t.text == "" {
			continue
		}
		if *t.value, err = sim.ParseDuration(t.text); err != nil {
			return 0, 0, cli.Usage("--%s: %w", t.flag, err)
		}
	}
	if f.at == "" && cmd.Flags().Changed("near") {
		return 0, 0, cli.Usage("--near: give --at too")
	}
	if f.at != "" && (f.from != "" || f.to != "") {
		return 0, 0, cli.Usage("--at cannot be combined with --from and --to (omit them, or use --near)")
	}
	if f.at != "" {
		from, to = max(at-near, 0), at+near
	}
	if to > 0 && to < from {
		return 0, 0, cli.Usage("--to %s is before --from %s", display.Time(to), display.Time(from))
	}
	return sim.Time(from), sim.Time(to), nil
}
