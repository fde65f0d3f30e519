package main

import (
	"io"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/check"
)

func checkCommand() *cobra.Command {
	o := check.Options{}
	config := false
	cmd := &cobra.Command{
		Use:   "check PATH...",
		Short: "Find terminators that flap or are missing in a cluster's logs",
		Long: `Check reads the event log that OpenZiti's controllers write, and says which terminators are created and deleted
over and over although nobody changes anything, which are missing and which are left over. It wants the files of all
controllers: name them, or the folders that they are in, or - for standard input. Files may be compressed, may overlap,
and may have whatever docker, Kubernetes, journald or a log store puts around the events. Times are in UTC.

A log has the names of services only if they were edited meanwhile. --names takes the others from a list that ziti
prints. If the controllers do not write an event log yet, --print-config shows what their configuration needs. Ordinary
logs do, too, but never prove that all is well.

With --follow the command reads the log and then waits for more. It prints a line when a terminator begins to oscillate
and when it is at rest again. It ends on SIGTERM or Ctrl-C, with exit code 0.

Exit codes: 0 nothing is wrong, 1 a terminator oscillates, is missing or is left over, 2 bad usage or nothing could be
read, 3 the log does not say enough.`,
		Example: `  gyre check /var/lib/ziti-controller/events*.log
  gyre check events-*.log --names <(ziti edge list services 'limit none' -j)
  ssh ctrl1 cat /var/lib/ziti-controller/events.log | gyre check -
  journalctl -u ziti-controller | gyre check -
  gyre check /var/lib/ziti-controller/events.log --follow --listen :9469 --state /var/lib/gyre/state`,
		RunE: func(cmd *cobra.Command, args []string) error {
			w := cmd.OutOrStdout()
			if config {
				_, err := io.WriteString(w, eventsConfig)
				return err
			}
			if len(args) == 0 {
				return cli.Usage("gyre check needs logs: files, folders or - (see gyre check --help)")
			}
			if out, ok := w.(output); ok && o.Follow {
				w = out.file // a full disk does not end the program
			}
			return check.Run(o, args, cmd.InOrStdin(), w, cmd.ErrOrStderr())
		},
	}
	f := cmd.Flags()
	f.BoolVar(&o.JSON, "json", false, "one JSON object per finding, then one with the sums")
	f.BoolVar(&o.All, "all", false, "all findings, not only the first ten")
	f.StringVar(&o.Names, "names", "", "a `FILE` with ids and names, as ziti edge list services -j prints them")
	f.BoolVarP(&o.Follow, "follow", "f", false, "go on when the log ends, and wait for more")
	f.StringVar(&o.Listen, "listen", "", "with --follow: serve /metrics for Prometheus and /healthz at this `ADDRESS`, "+
		"as in :9469; without a host, only this machine reaches it")
	f.StringVar(&o.State, "state", "", "with --follow: a `FILE` to go on from after a restart")
	f.StringVar(&o.Reproduce, "reproduce", "", "a `FILE` for a scenario in which the model does the same, for gyre run")
	f.StringVar(&o.HTML, "html", "", "a `FILE` for a page with pictures of what was found")
	f.BoolVar(&o.Anonymous, "anonymous", false, "replace all names, ids, addresses and files, so that others may see it")
	f.BoolVar(&config, "print-config", false, "print what a controller's configuration needs, and read nothing")
	return cmd
}

// eventsConfig is what a controller's configuration needs so that gyre check can judge everything. It is the same for
// all releases from 1.0 to 2.1: a controller warns of a type that it does not know, and goes on. A handler that cannot
// write stops the controller, so the path is one that exists: the folder that the controller runs in.
const eventsConfig = `# For the configuration of every controller. Restart one after the other.
events:
  gyre:
    subscriptions:
      - type: entityChange        # who creates, edits and deletes terminators, services and policies
      - type: fabric.terminators  # which terminators there are
      - type: fabric.routers      # when routers connect
      - type: cluster             # when the leader changes
      - type: fabric.cluster      # the same in older versions; a controller warns of types that it lacks
      - type: connect             # where routers connect from, and when hosts do
      - type: sdk                 # which programs run
      - type: fabric.circuits     # which clients find no terminator
        include: [failed]
      # Which programs ask in vain to host a service. The log then has tokens of sessions.
      # - type: edge.sessions
    handler:
      type: file
      format: json
      # In the folder that the controller runs in, /var/lib/ziti-controller with the official packages.
      path: events.log
      maxsizemb: 100
      maxbackups: 20
# In a container: type: stdout and format: json only. Then gyre check reads what the container logs.
`
