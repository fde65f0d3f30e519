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

	"gyre/internal/finding"
)

// This file measures what a night says about a mutant that was committed below harmless commits.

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

// commit rewrites a file, commits all changes, and returns the hash.
func (c *clone) commit(ctx context.Context, subject, file string, edit func(text string) string) string {
	path := filepath.Join(c.dir, file)
	text, err := os.ReadFile(path)
	if c.err == nil {
		c.err = errors.Join(err, os.WriteFile(path, []byte(edit(string(text))), 0o666))
	}
	c.run(ctx, "git", "-c", "user.name=test", "-c", "user.email=test@example.test", "commit", "-qam", subject)
	return c.run(ctx, "git", "rev-parse", "HEAD")
}

// plant commits a mutant together with a harmless hunk, between harmless commits. It returns the mutant's commit.
func (c *clone) plant(ctx context.Context, m *mutant) (guilty string) {
	atEnd := func(text string) string { return text + "\n// A remark at the end.\n" }
	atTop := func(text string) string { return "// A remark that moves all lines.\n\n" + text }
	file := m.edits[0].file
	c.run(ctx, "git", "reset", "-q", "--hard", "start")
	c.commit(ctx, "harmless before", file, atEnd)
	changes, err := m.changes(c.dir)
	for name, change := range changes {
		err = errors.Join(err, os.WriteFile(filepath.Join(c.dir, name), []byte(change.after), 0o666))
	}
	c.err = errors.Join(c.err, err)
	guilty = c.commit(ctx, m.name, file, atEnd)
	c.commit(ctx, "harmless after", file, atTop)
	c.commit(ctx, "harmless elsewhere", "model/router/router.go", atEnd)
	c.commit(ctx, "harmless at last", file, atEnd)
	return guilty
}

// night runs a short campaign, with all fixed scenarios, and returns the findings that fail it.
func (c *clone) night(ctx context.Context, m *mutant) (failing []finding.Finding) {
	program := filepath.Join(c.scratch, "gyre")
	c.run(ctx, "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", program, "./cmd/gyre")
	cmd := exec.CommandContext(ctx, program, "fuzz", "--seeds", "1..20", "--known", "corpus", "--json",
		"--corpus", filepath.Join(c.scratch, m.name))
	cmd.Dir = c.dir
	output, _ := cmd.Output() // A campaign that has crashed has no findings.
	for line := range bytes.Lines(output) {
		var totals struct{ Findings []finding.Finding }
		if json.Unmarshal(line, &totals) == nil && totals.Findings != nil {
			failing = slices.DeleteFunc(totals.Findings, func(f finding.Finding) bool { return !f.Fails })
		}
	}
	return failing
}

// gradeBlame says how well the findings of a night name a mutant, which came with the commit guilty.
func gradeBlame(m *mutant, guilty string, findings []finding.Finding) (state, detail string) {
	isOfMutant := func(h finding.Hunk) bool {
		return slices.ContainsFunc(m.edits, func(e edit) bool {
			return e.file == h.File && slices.ContainsFunc(e.lines, func(line string) bool {
				return len(line) > 1 && line[0] != ' ' && strings.Contains(h.Diff, line)
			})
		})
	}
	var reported []string
	state = "named"
	for _, f := range findings {
		b := f.Blame
		switch {
		case b.IsKnown() && (b.Commit != "" && b.Commit != guilty || !slices.ContainsFunc(b.Hunks, isOfMutant)):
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
		for _, m := range s.mutants {
			if !o.only.MatchString(m.name) || !slices.Contains(m.caughtBy, "campaign") {
				continue
			}
			guilty := c.plant(ctx, m)
			state, detail := gradeBlame(m, guilty, c.night(ctx, m))
			if err := errors.Join(ctx.Err(), c.err); err != nil {
				return err
			}
			counts[state]++
			fmt.Fprintf(out, "%-8s  %s  %s\n", state, m.name, detail)
		}
	}
	fmt.Fprintf(out, "%d of %d caught mutants are one finding, with the right commit and hunk\n", counts["named"],
		counts["named"]+counts["unnamed"]+counts["several"]+counts["WRONG"])
	if counts["WRONG"] > 0 {
		return errors.New("an innocent hunk or commit was blamed")
	}
	return nil
}
