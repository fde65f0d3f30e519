package program

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/cli"
	finding "gyre/internal/finding/byline"
	"gyre/internal/safefile"
)

// triage attributes each violation of a run to a cause that has occurred before, or else shrinks and saves it as a new
// finding. It reports false if time ran out before that was done, so that the run must be repeated when the campaign is
// resumed.
//
// For a plan that was generated from a seed, tried holds the attributions that its worker has tested already, and the
// seed is counted for each finding that it shows. For any other plan tried is nil.
func (c *Campaign) triage(t trial, tried attempts) (complete bool) {
	generated := tried != nil
	if !generated {
		tried = attempts{}
	}
	for _, v := range t.violations() {
		cause, occurredBefore := c.attribute(t.plan, v, tried)
		if !occurredBefore {
			cause, complete = c.shrinkAndSave(t, v)
			if !complete {
				return false
			}
		}
		if generated {
			c.result.Reproducers[finding.ID(cause.String())].Seeds++
		}
	}
	return true
}

// attempts remembers, by cause, whether one failing plan has that cause.
type attempts map[string]bool

// attribute returns the cause of a violation if it is one that has occurred already. Shrinking takes dozens of runs,
// and a frequent known bug must not starve the search. So a single run decides instead: whether the plan still fails
// with only the kinds of faults that the earlier cause needs.
func (c *Campaign) attribute(p *Plan, v *Violation, tried attempts) (Cause, bool) {
	c.mu.Lock()
	candidates := c.occurred
	c.mu.Unlock()
	for _, cause := range candidates {
		if cause.Symptom != v.symptom || cause.Unshrunk {
			continue
		}
		if _, done := tried[cause.String()]; !done {
			tried[cause.String()] = c.failsWithOnly(p, cause)
		}
		if tried[cause.String()] {
			return cause, true
		}
	}
	return Cause{}, false
}

// failsWithOnly reports whether a plan that shows the symptom of cause has all of its kinds of faults and needs no
// others.
func (c *Campaign) failsWithOnly(p *Plan, cause Cause) bool {
	restricted := p.withTargetSymptom(cause.Symptom).restrictedTo(cause.Faults)
	switch {
	case !slices.Equal(restricted.faultKinds(), cause.Faults):
		return false
	case slices.Equal(p.faultKinds(), cause.Faults):
		return true
	}
	return c.try(c.shrinkCtx, restricted).shows(cause.Symptom)
}

func (t trial) shows(symptom string) bool { return t.err == nil && t.violationWith(symptom) != nil }

// shrinkAndSave shrinks violation v of run t to learn its cause: its symptom and the kinds of faults that it needs. It
// saves the result as a finding, unless that cause has occurred already or the user has accepted it. complete is false
// if the run must be examined again, because time ran out during shrinking.
func (c *Campaign) shrinkAndSave(t trial, v *Violation) (cause Cause, complete bool) {
	outcome := *t.Outcome
	outcome.Violation = v
	// f.Stopped means that shrinking is unfinished. reduceInto clears it unless time runs out.
	f := &Finding{Outcome: &outcome, Plan: t.plan.withTargetSymptom(v.symptom), From: len(t.plan.Steps), Stopped: true}
	if c.Corpus != "" { // a file in the corpus names the scenario that it comes from
		f.Plan.origin = cmp.Or(f.Plan.origin, f.Plan.file)
	}

	// If no finding has this symptom, the failure is new, whatever cause shrinking arrives at. It is then saved at once as
	// a draft, in case the process is killed.
	isNew := !c.symptoms[v.symptom]
	draftPath := ""
	if isNew {
		draftPath, _ = c.save(f) // the error will recur below
	}
	c.reduceInto(f, draftPath)
	cause = f.Cause()
	if f.Stopped && !isNew {
		c.notef("seed %s fails as a saved finding does, but time ran out before it was clear whether the cause is the same",
			t.plan.Seed)
		return cause, false
	}
	if c.hasOccurred(cause.String()) {
		return cause, true
	}

	// This is the first occurrence. Once the ledger has it, it can tell whether the user has accepted the finding.
	reproducer := &Reproducer{Finding: f}
	c.ledger.Observe(occurrenceOf(reproducer, cause))
	entry, _ := c.ledger.Lookup(cause.String())
	if isAccepted := entry.State == finding.Known; isAccepted {
		c.noteOccurrence(cause, reproducer)
		return cause, true
	}

	c.saveAndReport(reproducer, cause, draftPath)
	return cause, !f.Stopped
}

// hasOccurred reports whether a run of this campaign has shown the finding with the given cause.
func (c *Campaign) hasOccurred(cause string) bool {
	entry, _ := c.ledger.Lookup(cause)
	return entry.State != "" && entry.State.Occurred()
}

// saveAndReport saves a new finding, whose draft is at draftPath if it has one. It notes the file in the journal, for a
// resumed campaign, and passes the finding to c.Found. The ledger must know of the occurrence already.
func (c *Campaign) saveAndReport(reproducer *Reproducer, cause Cause, draftPath string) {
	var err error
	reproducer.File, err = c.saveFinal(reproducer.Finding, draftPath)
	c.noteFileError(err)
	if err == nil {
		c.noteFileError(c.journal.append(progress{Saved: filepath.Base(reproducer.File)}))
	}
	c.ledger.Observe(occurrenceOf(reproducer, cause)) // again, to add the file
	c.noteOccurrence(cause, reproducer)
	if c.Found != nil {
		c.Found(reproducer)
	}
}

// reduceInto shrinks f, and keeps the smallest scenario so far in the file at path, unless path is empty. It ignores
// write errors, which the caller gets when it writes the result.
func (c *Campaign) reduceInto(f *Finding, path string) {
	written := f.Plan
	search := Search{Budget: c.Budget, Reseed: c.Reseed, runPlan: c.runPlan}
	search.Smaller = func(f *Finding) {
		if c.Smaller != nil {
			c.Smaller(f)
		}
		if path != "" && f.Plan != written {
			written = f.Plan
			_ = safefile.Replace(path, f.TextAt(path))
		}
	}
	search.Reduce(c.shrinkCtx, f)
	// Only a timeout counts as unfinished. A budget of runs ends at the same plan every time, so the faults of that
	// plan identify the cause as well as a minimal plan would.
	f.Stopped = f.Stopped && c.shrinkCtx.Err() != nil
}

// save writes a finding to a new file and returns its path. In a corpus the name has a hash of the cause, so that the
// files of different shards can be copied into one directory.
func (c *Campaign) save(f *Finding) (string, error) {
	path := strings.TrimSuffix(c.Path, ".txt") + FoundSuffix
	if c.Corpus != "" {
		path = filepath.Join(c.Corpus, c.Base.Name+"-"+finding.ID(f.Cause().String())[:8]+".txt")
	}
	return finding.Save(path, f.TextAt(path))
}

// saveFinal saves a finding whose shrinking has ended, and returns its path. draft is the file that held it during
// shrinking, or "". In a corpus a file is named after the finding's cause, which complete shrinking changes, so the
// draft is then replaced by a file with the right name.
func (c *Campaign) saveFinal(f *Finding, draft string) (string, error) {
	keepsName := c.Corpus == "" || f.Stopped
	if draft != "" && keepsName {
		if err := safefile.Replace(draft, f.TextAt(draft)); err != nil {
			return "", err
		}
		return draft, nil
	}
	path, err := c.save(f)
	if err == nil && draft != "" {
		_ = os.Remove(draft) // another shard with the same finding may have removed it
	}
	return path, err
}

// occurrenceOf describes a failure to the ledger.
func occurrenceOf(r *Reproducer, cause Cause) finding.Occurrence {
	o := finding.Occurrence{Cause: cause.String(), Subject: r.Plan.ScenarioName(), File: r.File}
	if r.Violation.Property == Failed {
		o.Rank = finding.Crash
	}
	if r.File != "" {
		o.Command = RunCommand(r.File)
	}
	return o
}

// RunCommand returns the shell command that runs a scenario file.
func RunCommand(path string) string { return "gyre run " + QuotePath(path) }

// QuotePath quotes a path for a shell, in a way that Gyre does not take for a flag.
func QuotePath(path string) string {
	if len(path) > 1 && path[0] == '-' {
		path = "./" + path
	}
	return cli.Quote(path)
}
