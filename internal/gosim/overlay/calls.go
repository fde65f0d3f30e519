package overlay

import (
	"strings"
)

// CallReports are what a generated test says about its run; see package calls. Those about a program are about the
// last.
type CallReports struct {
	// These are from a survey.
	Constructor string   // the call that makes an instance
	Refusal     string   // why there is none
	Methods     []string // those that can be called
	LeftOut     []string // the others, each followed by a colon and the reason

	Counts ProgramCounts
	Unfit  string // why the program that the test was given cannot run
	Phase  string // PhaseConcurrent, or another word during the sequential orders; empty before the first program
	Orders string // if only the sequential orders were run and all have ended well, OrdersLeak or another word

	Program           string
	ConcurrentMethods []string
	Smaller           []string // the programs that are one change simpler
	Verdict           string   // what no sequential order does, unless it is a crash or a data race
	Table             string   // the program for people, with the results
	Test              string   // a file with a Go test that repeats it
}

// Some values of the fields of CallReports.
const (
	PhaseConcurrent = "concurrent"
	OrdersLeak      = "leak"
)

// ProgramCounts are numbers of generated programs.
type ProgramCounts struct {
	Checked   int // they have run concurrently
	Discarded int // a sequential order panics or blocks
	Compared  int // those of Checked whose results count
}

// Add adds other to c.
func (c *ProgramCounts) Add(other ProgramCounts) {
	c.Checked, c.Discarded, c.Compared = c.Checked+other.Checked, c.Discarded+other.Discarded, c.Compared+other.Compared
}

func (r *CallReports) add(key, value string) {
	texts := map[string]*string{
		"constructor": &r.Constructor, "refusal": &r.Refusal, "unfit": &r.Unfit, "phase": &r.Phase, "orders": &r.Orders,
		"program": &r.Program, "verdict": &r.Verdict, "table": &r.Table, "test": &r.Test,
	}
	lists := map[string]*[]string{"method": &r.Methods, "left out": &r.LeftOut, "smaller": &r.Smaller}
	switch {
	case texts[key] != nil:
		*texts[key] = value
	case lists[key] != nil:
		*lists[key] = append(*lists[key], value)
	case key == "methods":
		r.ConcurrentMethods = strings.Fields(value)
	case key == "count":
		r.Counts.Add(map[string]ProgramCounts{
			"checked": {Checked: 1}, "compared": {Checked: 1, Compared: 1}, "discarded": {Discarded: 1},
		}[value])
	}
}
