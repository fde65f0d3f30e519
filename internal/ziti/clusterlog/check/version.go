package check

import (
	"io"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/message"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/zitibase/facts"
)

// parseVersion converts the value of --algorithm, such as 1.6.8, v1.6.8 or ziti-1.6.8, to a tag of OpenZiti. It refuses
// a version that was never released, and warns of one that is newer than Gyre's knowledge. An empty value stays empty.
func parseVersion(errs io.Writer, value string) (string, error) {
	if value == "" {
		return "", nil
	}
	number := strings.TrimPrefix(strings.TrimPrefix(value, "ziti-"), "v")
	version := "v" + number
	if facts.Numbers(version) == nil {
		return "", cli.Usage("--algorithm %s: write one version of OpenZiti, as in 1.6.8", value)
	}
	nearest, status := facts.Known("ziti", version)
	switch status {
	case facts.Released:
		return nearest, nil
	case facts.Newer:
		printNote(errs, cli.Remark(cli.Limit,
			"%s is newer than what Gyre knows, of %s, so it may have fixed a bug that is named here",
			version, facts.Read("ziti").Day))
		return version, nil
	}
	tags := strings.Fields(facts.Tags("ziti"))
	if nearest == "" {
		return "", cli.Usage("--algorithm: Gyre knows no OpenZiti before %s", tags[0])
	}
	// A missing version is older than some tag, so nearest is not the last one.
	return "", cli.Usage("--algorithm: there is no OpenZiti %s (the nearest are %s and %s)", number, nearest,
		tags[slices.Index(tags, nearest)+1])
}

// noteOtherVersion says so if the log shows another version of the controllers than --algorithm, which then stands for
// the routers. A version only selects the bugs that are named, and changes no verdict.
func (c *command) noteOtherVersion(errs io.Writer, detector *oscillation.Detector) {
	if shown := detector.Versions()[message.Controller]; c.Version != "" && shown != c.Version {
		printNote(errs, cli.Remark(cli.NotApplicable, "the log shows %s, not %s, for the controllers: Gyre goes by the log",
			shown, c.Version))
	}
}
