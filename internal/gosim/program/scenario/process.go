package scenario

import (
	"gyre/internal/harness"
)

// processDeclarations returns the lines that say how processes are started, scheduled and stopped.
func processDeclarations() []declaration {
	return []declaration{
		{beforeUsage, "A program that must succeed there before the server starts, each time or only once.",
			(*Plan).parseBefore},
		{"interleave NODES", "They get their messages in batches and are preempted more, so that their handlers overlap.",
			func(p *Plan, rest string) (err error) {
				p.Interleaved, err = harness.Names("NODES", rest, p.Hosts())
				return err
			}},
	}
}

// SupervisesStops reports whether a stop keeps its host down, and kills a program that does not end. Otherwise it is
// only a signal. Test programs and Kubernetes have their own time limits, which do not allow for a grace period.
func (p *Plan) SupervisesStops() bool {
	return p.StopModel != FirstModel && !p.HasTest() && !p.HasCluster()
}
