package main

import (
	"gyre/internal/gosim/program"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
)

// opened is a scenario that the user has named. It is about the model or about real programs: one of the plans is set.
type opened struct {
	plan     *plan.Plan
	programs *program.Plan
	release  string // of the model: that of a saved failure, or the design that the plan is about, or the oldest
}

// open loads a scenario or a saved failure, and says of which kind it is.
func (o *overrides) open(name string) (*opened, error) {
	file, err := find(name)
	if err != nil {
		return nil, err
	}
	if p, err := parsePrograms(file); p != nil || err != nil {
		return &opened{programs: p}, err
	}
	p, err := o.parse(file)
	if err != nil {
		return nil, err
	}
	s := &opened{plan: p, release: p.Algorithms()[0].Name}
	if design := model.GossipAlgorithm().Name; about(p, "") == design {
		s.release = design
	}
	if failure, err := corpusfile.Parse(file.Name, file.Text); err == nil {
		s.release = failure.Algorithm
	}
	return s, nil
}
