package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/campaign/blame/histories"
	"gyre/internal/finding"
)

// This file measures what a night says about a mutant that was committed among harmless commits.

// A clone is a copy of the repository's HEAD, in which mutants are committed.
type clone struct {
	dir, scratch string
	err          error // of the first command that has failed; later ones do nothing
}

func (c *clone) run(ctx context.Context, name string, args ...string) string {
	if c.err != nil {
		return ""
	}
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = c.dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		c.err = fmt.Errorf("%s %s: %w\n%s", name, strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

// plant commits the n-th mutant of a file in a generated history.
func (c *clone) plant(ctx context.Context, m *mutant, n int) (h histories.History) {
	c.run(ctx, "git", "reset", "-q", "--hard", "start")
	var edits []histories.Edit
	for _, e := range m.edits {
		edits = append(edits, histories.Edit{File: e.file, Old: e.without('+'), New: e.without('-')})
	}
	if c.err == nil {
		h, c.err = histories.Generate(ctx, c.dir, uint64(n), edits)
	}
	return h
}

// night runs a short campaign, with all fixed scenarios. It returns the findings that fail it, and says how long the
// campaign has taken to print a guilty edit.
func (c *clone) night(ctx context.Context, m *mutant) (failing []finding.Finding, timing string) {
	program := filepath.Join(c.scratch, "gyre")
	c.run(ctx, "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", program, "./cmd/gyre")
	cmd := exec.CommandContext(ctx, program, "fuzz", "--seeds", "1..20", "--known", "corpus", "--json",
		"--corpus", filepath.Join(c.scratch, m.name))
	watch := &editWatch{cmd: cmd}
	cmd.Dir, cmd.Stderr = c.dir, watch
	output, _ := cmd.Output() // A campaign that has crashed has no findings.
	for line := range bytes.Lines(output) {
		var totals struct{ Findings []finding.Finding }
		if json.Unmarshal(line, &totals) == nil && totals.Findings != nil {
			failing = slices.DeleteFunc(totals.Findings, func(f finding.Finding) bool { return !f.Fails })
		}
	}
	return failing, watch.timing
}

// An editWatch is the standard error of a campaign. It reads the CPU time of that when the first guilty edit is
// printed, where the system has /proc.
type editWatch struct {
	cmd    *exec.Cmd
	timing string
}

func (w *editWatch) Write(text []byte) (int, error) {
	if w.timing != "" || !bytes.Contains(text, []byte("caused by")) {
		return len(text), nil
	}
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", w.cmd.Process.Pid))
	const firstTime, ticksPerSecond = 13, 100 // see proc_pid_stat(5)
	if fields := strings.Fields(string(stat)); len(fields) > firstTime+4 {
		var user, system, childUser, childSystem int
		_, _ = fmt.Sscan(strings.Join(fields[firstTime:], " "), &user, &system, &childUser, &childSystem)
		w.timing = fmt.Sprintf("the edit is printed after %d CPU seconds of the campaign, and %d of builds and reruns",
			(user+system)/ticksPerSecond, (childUser+childSystem)/ticksPerSecond)
	}
	return len(text), nil
}

// gradeBlame says how well the findings of a night name the mistake of a history.
func gradeBlame(h histories.History, findings []finding.Finding) (state, detail string) {
	var reported []string
	state = "named"
	for _, f := range findings {
		b := f.Blame
		switch {
		case b.IsKnown() && (b.Commit != "" && b.Commit != h.Guilty || !slices.ContainsFunc(b.Hunks, h.IsMistake)):
			return "WRONG", b.String()
		case f.SameAs != "":
		case b == nil:
			state, reported = "unnamed", append(reported, f.Title())
		case !b.IsKnown() || b.Commit == "":
			state, reported = "unnamed", append(reported, f.Title()+": "+b.String())
		default:
			reported = append(reported, strings.Join(append([]string{b.Key()}, b.Event.Lines(1000)...), "\n  "))
		}
	}
	switch {
	case len(reported) == 0:
		state = "survived"
	case len(reported) > 1:
		state = "several"
	}
	return state, strings.Join(reported, "\n  and ")
}

// measureBlame prints a line for each selected mutant, and the score. It fails if a wrong hunk or commit is named.
func measureBlame(ctx context.Context, out io.Writer, o options, sets []*set, scratch string) error {
	c, counts := &clone{scratch: scratch}, map[string]int{}
	c.run(ctx, "git", "clone", "-q", "--no-tags", ".", filepath.Join(scratch, "clone"))
	c.dir = filepath.Join(scratch, "clone")
	c.run(ctx, "git", "tag", "start")
	for _, s := range sets {
		for i, m := range s.mutants {
			if !o.only.MatchString(m.name) || !slices.Contains(m.caughtBy, "campaign") {
				continue
			}
			h := c.plant(ctx, m, i+1)
			findings, timing := c.night(ctx, m)
			state, detail := gradeBlame(h, findings)
			if err := errors.Join(ctx.Err(), c.err); err != nil {
				return err
			}
			counts[state]++
			fmt.Fprintf(out, "%-8s  %s  %s\n", state, m.name, detail)
			fmt.Fprintf(out, "  %d commits: %s\n", len(h.Steps), strings.Join(h.Steps, "; "))
			if timing != "" {
				fmt.Fprintf(out, "  %s\n", timing)
			}
		}
	}
	fmt.Fprintf(out, "%d of %d caught mutants are one finding, with the right commit and hunk\n", counts["named"],
		counts["named"]+counts["unnamed"]+counts["several"]+counts["WRONG"])
	if counts["WRONG"] > 0 {
		return errors.New("an innocent hunk or commit was blamed")
	}
	return nil
}
