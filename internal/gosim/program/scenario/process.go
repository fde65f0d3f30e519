package scenario

import (
	"errors"

	"gyre/harness"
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
		{"stop-model 1|2", "Whether stop acts as a supervisor (2), or is only a signal, as in findings of earlier releases.",
			(*Plan).parseStopModel},
	}
}

// parseStopModel parses the rest of a stop-model line.
func (p *Plan) parseStopModel(rest string) error {
	p.HasFirstStopModel, p.hasStopModelLine = rest == "1", true
	if rest != "1" && rest != "2" {
		return errors.New("stop-model: write stop-model 2 (the default) or stop-model 1")
	}
	return nil
}

// SupervisesStops reports whether a stop keeps its host down, and kills a program that does not end. Otherwise it is
// only a signal. Test programs and Kubernetes have their own time limits, which do not allow for a grace period.
func (p *Plan) SupervisesStops() bool { return !p.HasFirstStopModel && !p.HasTest() && !p.HasCluster() }
