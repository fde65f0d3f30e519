package openziti

import (
	"io"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/check"
)

// checkCommand returns the command gyre check, which looks for faulty terminators in the logs of a real cluster.
func checkCommand() *cobra.Command {
	options := check.Options{}
	printConfig := false
	cmd := &cobra.Command{
		Use:   "check PATH...",
		Short: "Find terminators that flap or are missing in a cluster's logs",
		Long: `Check reads the event log of OpenZiti's controllers. It reports terminators that are created and deleted over
and over although nothing changes, terminators that are missing, and terminators that are left over. Give it the logs of
all controllers: as files, as directories, or as - for standard input. Files may be compressed, may overlap, and may
contain whatever docker, Kubernetes, journald or a log store wraps around the events. Times are in UTC.

A log has the name of a service only if the service was edited while the log was written. --names reads the other names
from a list that ziti prints. If the controllers do not write an event log yet, --print-config shows the configuration
that they need. Ordinary logs and pasted errors also work, but they can never prove that nothing is wrong. Lines that
Gyre does not know are quoted as unknown. An unknown error that could explain a problem comes first, and the cause is
then not known.

With --algorithm, check rules out the bugs that your version of OpenZiti does not have. A version that the log itself
shows for a program takes precedence.

With --follow, check reads the log and then waits for more. It prints a line when a terminator starts to oscillate and
when it converges again. It ends on SIGTERM or Ctrl-C, with exit code 0, or 3 if it could not read or write
something. If standard input ends, the exit code is the verdict on all that it had.

Exit codes: 0 nothing is wrong, 1 a terminator oscillates, is missing or is left over, 2 bad usage or nothing could be
read, 3 inconclusive (the log does not say enough).`,
		Example: `  gyre check /var/lib/ziti-controller/events*.log
  gyre check router.log -a 1.6.8
  gyre check events-*.log --names <(ziti edge list services 'limit none' -j)
  ssh ctrl1 cat /var/lib/ziti-controller/events.log | gyre check -
  journalctl -u ziti-controller | gyre check -
  gyre check events.log --follow --listen :9469 --state /var/lib/gyre/state`,
		RunE: func(cmd *cobra.Command, args []string) error {
			w := cmd.OutOrStdout()
			if printConfig {
				_, err := io.WriteString(w, eventsConfig)
				return err
			}
			if len(args) == 0 {
				return cli.Usage("gyre check needs logs: files, directories or - (see gyre check --help)")
			}
			if options.Follow { // A failed write, as to a full disk, must not end a long-running monitor.
				w = &cli.Output{To: command.RawStdout(cmd)}
			}
			return check.Run(cmd.Context(), options, args, cmd.InOrStdin(), w, cmd.ErrOrStderr())
		},
	}
	f := cmd.Flags()
	f.BoolVar(&options.JSON, "json", false, "print one JSON object per finding, then one with the totals")
	f.StringVarP(&options.Version, "algorithm", "a", "", "the `VERSION` of your controllers and routers, as in 1.6.8")
	f.BoolVar(&options.All, "all", false, "all findings, not only the first ten")
	f.StringVar(&options.Names, "names", "", "a `FILE` with ids and names, as ziti edge list services -j prints them")
	f.BoolVarP(&options.Follow, "follow", "f", false, "wait for more lines at the end of the log")
	f.StringVar(&options.Listen, "listen", "", "with --follow: serve /metrics for Prometheus and /healthz at this "+
		"`ADDRESS`, as in :9469; without a host, only this machine reaches it")
	f.StringVar(&options.State, "state", "", "with --follow: a `FILE` to resume from after a restart")
	f.StringVar(&options.Reproduce, "reproduce", "",
		"a `FILE` for a scenario in which the model does the same, for gyre run")
	f.StringVar(&options.HTML, "html", "", "a `FILE` for an HTML report of the findings")
	f.BoolVar(&options.Anonymous, "anonymous", false, "replace all names, ids, addresses and files, to share the output")
	f.BoolVar(&printConfig, "print-config", false, "print what a controller's configuration needs, and read nothing")
	return cmd
}

// eventsConfig is the configuration that a controller needs so that gyre check can check everything. It is the
// same for all releases from 1.0 to 2.1, because a controller only warns about event types that it does not know.
// A handler that cannot write stops the controller, so the path is in the working directory, which always exists.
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
      # In the controller's working directory, /var/lib/ziti-controller with the official packages.
      path: events.log
      maxsizemb: 100
      maxbackups: 20
# In a container: type: stdout and format: json only. Then gyre check reads what the container logs.
`
