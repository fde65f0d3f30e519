package plan

import "slices"

// readStandalone parses the line "standalone".
func (p *parser) readStandalone(args []string) {
	switch {
	case len(args) > 0:
		p.errorf("standalone", "unexpected %q (write standalone)", args[0])
	case p.plan.Controllers+p.plan.Spares > 1:
		p.errorf("standalone", "several controllers need raft (write controllers=1 and no spares, or remove this line)")
	default:
		p.checkOnlyLine("standalone")
		p.plan.Standalone = true
	}
}

// needsRaft reports whether a directive has no meaning for a standalone controller.
func needsRaft(d Directive) bool {
	return slices.Contains([]string{"elect", "transfer", "join", "leave", "snapshot", "read-only"}, d.Verb)
}

// AsStandalone returns a copy of the scenario in which the only controller has no raft. It returns nil if there are
// several controllers, or if a step needs raft.
func (p *Plan) AsStandalone() *Plan {
	if p.Controllers+p.Spares > 1 || slices.ContainsFunc(p.Steps, needsRaft) {
		return nil
	}
	standalone := p.Clone()
	standalone.Standalone = true
	return standalone
}
