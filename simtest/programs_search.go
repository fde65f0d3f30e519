package simtest

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/trace"
	"gyre/sim"
)

// This file is the sandboxed process of TestPrograms. It runs the same campaign as gyre fuzz, on copies of the saved
// findings in a temporary directory, and leaves a report there. It never touches the test's own files.

// reportFile is the file in which the search process leaves its report.
const reportFile = "report"

// A searchReport is what the search process has found.
type searchReport struct {
	Error    string   // why the search has no verdict, or empty
	Totals   string   // how much it has run
	Notes    []string // what it could not check, and why findings are stale
	Findings []reportedFinding
}

// A reportedFinding is a finding of the campaign. The fields after Doubt are set only if it occurred.
type reportedFinding struct {
	finding.Finding
	Doubt string // why it may not be fixed although the campaign says so

	ShownBy  string // the file whose own scenario fails; empty if the failure has no file
	Seed     sim.Seed
	Timeline string // the seed and the directives
	Details  string
}

// searchAndExit is the main function of the sandboxed process.
func searchAndExit(test string, c *Config, hosts, dir string) {
	var report searchReport
	if err := sandbox.Enter(); err != nil {
		report.Error = "cannot simulate programs: " + err.Error()
	} else if err := report.search(test, c, hosts, dir); err != nil {
		report.Error = err.Error()
	}
	text, err := json.Marshal(report)
	if err := errors.Join(err, os.WriteFile(filepath.Join(dir, reportFile), text, 0o666)); err != nil {
		fmt.Println(err)
	}
	os.Exit(0) //tidy:ok the rest of the test must not run in this process
}

// search replays the saved findings of a test of real programs, runs its generated plans, and fills in the report with
// the totals and findings. dir has the executables and the copies of the saved findings.
func (r *searchReport) search(test string, c *Config, hosts, dir string) error {
	base, err := baseScenario(c, test, hosts, dir, roleHost)
	if err != nil {
		return err
	}
	// The host named "test", which runs the test function, is immune to faults.
	campaign := program.Campaign{Path: filepath.Join(dir, scenarioName+".txt"), Search: program.Search{
		Base: base, First: c.First, Count: uint64(c.Seeds), Workers: runtime.NumCPU(), Budget: c.Budget,
		Faults: c.Faults, Immune: append(c.Immune, "test"), Directives: c.Directives, Span: c.Span, Longest: c.Longest,
	}}
	result, searchErr := campaign.Run(context.Background())
	if result == nil {
		return searchErr
	}

	r.Totals = fmt.Sprintf("%s in %s of virtual time", cli.Plural(int(result.Seeds), "plan"), result.Virtual)
	r.Notes = campaignNotes(&campaign, result)
	if why := campaign.Undecided(); why != "" && searchErr == nil {
		searchErr = errors.New("no run had a verdict: " + why)
	}

	for _, f := range result.Findings {
		reported, reproducer := reportedFinding{Finding: f}, result.Reproducers[f.ID]
		switch {
		case f.State.Occurred():
			reported.ShownBy, reported.Seed = reproducer.File, reproducer.Plan.Seed
			reported.Timeline = timelineOf(reproducer.Plan)
			reported.Details = describeProgramFailure(reproducer.Finding, c.Tail)
		case f.State == finding.Fixed:
			// A finding also stops failing if the test has lost its operation or check, which is no fix.
			reported.Doubt = missingFromTest(c, test, hosts, dir, reproducer)
		}
		r.Findings = append(r.Findings, reported)
	}
	return searchErr
}

// campaignNotes returns what the user should know about a search besides its findings: what could not be checked, how
// many of the clients' operations were answered, and which files could not be read or saved.
func campaignNotes(campaign *program.Campaign, result *program.Result) []string {
	notes := slices.Concat(result.Notes, campaign.Unjudged)
	if answered := campaign.Answered(); answered.Calls > 0 {
		notes = append(notes, answered.String())
	}
	for _, err := range result.FileErrors {
		notes = append(notes, err.Error())
	}
	return notes
}

// timelineOf returns the part of a scenario that is saved. The hosts and the settle time come from the test.
func timelineOf(p *program.Plan) string {
	return strings.TrimSuffix(p.Timeline(), fmt.Sprintf("settle %s\n", p.Settle))
}

// describeProgramFailure reruns a failure to collect the last lines of its trace, and formats it.
func describeProgramFailure(found *program.Finding, tailLines int) string {
	v := found.Violation
	f := &Finding{
		Property: v.Property, Rung: v.Rung, Text: strings.Join(append([]string{v.Text}, v.Because...), "\n    "),
		Seed: found.Plan.Seed, At: v.At, Event: found.Events, Digest: found.Digest, From: found.From, Plays: found.Plays,
	}
	lines, names := &tail{limit: tailLines}, found.Plan.Cast()
	tracer := trace.Trace(lines, trace.Options{Names: names, Hosts: len(names)}, program.Words())
	if _, err := program.Run(found.Plan, tracer); err != nil {
		f.Text += fmt.Sprintf(" (the rerun for the trace failed: %v)", err)
	}
	_ = tracer.Flush() // writing to a tail never fails
	f.Trace = lines.last()
	return f.format(found.Plan.Timeline(), len(found.Plan.Steps))
}

// missingFromTest tells a fixed finding from one that passes only because the test has changed. It says which operation
// or check of the saved finding the test no longer has, or returns "" if it has them all. A replay cannot tell, because
// the test ignores an unknown operation, and mentions a check only when it fails. So missingFromTest runs the test in
// a mode that only lists them.
func missingFromTest(c *Config, test, hosts, dir string, saved *program.Reproducer) string {
	p, err := baseScenario(c, test, hosts, dir, roleInventory)
	if err != nil {
		return err.Error()
	}
	inventory, err := program.Run(p)
	if err != nil {
		return err.Error()
	}
	for _, d := range saved.Plan.Steps {
		// An operation of the test is written "tell test NAME N", where N must be less than its bound.
		runsOperation := d.Verb == "tell" && slices.Contains(d.Nodes, "test")
		fits := func(op program.Op) bool { return op.Name == d.Word && d.Count < op.Below }
		if runsOperation && !slices.ContainsFunc(inventory.Ops, fits) {
			return fmt.Sprintf("the test no longer has the operation %s %d", d.Word, d.Count)
		}
	}
	recordsFailure := saved.Plan.Cause.Symptom != ""
	hasFailed := func(property string) bool { return strings.HasPrefix(saved.Cause, property) }
	if recordsFailure && !slices.ContainsFunc(propertyNames(p, inventory), hasFailed) {
		return "the test no longer has the check that failed"
	}
	return ""
}

// propertyNames returns the names of all that can fail in a test of programs: the built-in properties of its scenario
// p, the test's checks, and the programs' assertions. inventory is the outcome of a run that lists the latter two.
func propertyNames(p *program.Plan, inventory *program.Outcome) []string {
	var names []string
	for _, property := range p.Properties() {
		names = append(names, property[0]) // the name, without the description
	}
	// The test lists each check as an operation whose name is checkPrefix and the check's name in hexadecimal.
	for _, op := range inventory.Ops {
		if encoded, ok := strings.CutPrefix(op.Name, checkPrefix); ok {
			name, _ := hex.DecodeString(encoded)
			names = append(names, string(name))
		}
	}
	for _, a := range inventory.Asserts {
		names = append(names, a.String())
	}
	return names
}

// checkPrefix marks the operations by which listChecks reports checks.
const checkPrefix = "check:"

// listChecks reports the names of the checks to the search process. They are printed as operations, which the simulator
// already collects, and in hexadecimal, because the name of an operation is one word.
func (k *Cluster) listChecks() {
	for _, c := range slices.Concat(k.always, k.eventually) {
		fmt.Printf("op %s%x 1\n", checkPrefix, c.name)
	}
}
