package scenario

import "errors"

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
