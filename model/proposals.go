package model

import (
	"fmt"

	"gyre/sim"
)

// A Proposal is a fix for the newest release that OpenZiti does not have. The models of releases are frozen, so its
// code is behind a switch, which only the algorithm ziti-2.1.0-P1 turns on for proposal 1:
//
//	if pause == 0 && r.applies(model.Proposed(1)) {
//
// TestProposedFixesWork fails unless the fix improves Cures in Scenario, and breaks nothing there.
type Proposal struct {
	Number   uint8  // from 1 to 55
	What     string // what it changes, in one line
	Cures    string // a property or a cost, as gyre compare --json names it
	Scenario string // as gyre compare takes it at the top of the checkout
}

// Proposals returns the proposed fixes. gyre compare prints the row for an edit that cures something.
func Proposals() []Proposal {
	return []Proposal{
		// Add a row here.
	}
}

// lastSuspect is the highest number for a documented bug. The switches of proposals follow it.
const lastSuspect = 200

// Proposed returns the switch of the proposal with a number.
func Proposed(number uint8) Suspect { return lastSuspect + Suspect(number) }

func proposedFixes(list []Proposal) (rows []SwitchInfo) {
	for _, p := range list {
		sim.Assert(Proposed(p.Number) > lastSuspect, "proposal %d: its number must be from 1 to 55", p.Number)
		rows = append(rows, SwitchInfo{Switch: Proposed(p.Number), Name: fmt.Sprint("P", p.Number), What: p.What})
	}
	return rows
}
