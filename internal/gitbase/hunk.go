package gitbase

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

// A Hunk is the smallest part of a change that can be applied by itself.
type Hunk struct {
	File *File
	Kind Kind
	// Old has the lines that the hunk removes from the base, and New those that it adds to the working tree.
	Old, New Span
}

// A Kind says what a hunk does.
type Kind int

// The kinds of hunks.
const (
	// Edit replaces adjacent lines. Lines that differ only in their endings do not count as replaced.
	Edit Kind = iota
	// Rename moves a file, and has no lines. The edits of that file follow as hunks of their own.
	Rename
	// Whole is the only hunk of a file that is added, deleted or opaque, or that differs only in its mode or in the
	// endings of its lines. It has all the lines of a file that is added or deleted, and otherwise none.
	Whole
)

// A Span is the lines from Start up to, but not including, End. The first line of a file is 1. An empty span lies
// before the line Start.
type Span struct{ Start, End int }

// Len returns the number of lines.
func (s Span) Len() int { return s.End - s.Start }

// Lines returns the lines of a text, with their line breaks.
func Lines(text []byte) [][]byte { return slices.Collect(bytes.Lines(text)) }

var (
	fileHeader = regexp.MustCompile(`^diff --git \S*?(\d+) \S*?(\d+)\n`)
	hunkHeader = regexp.MustCompile(`^@@ -(\d+)(?:,(\d+))? \+(\d+)(?:,(\d+))? @@`)
)

// divide finds the renames among the files, and gives each file its hunks. It has git compare copies of the texts that
// are named by their indexes, so that neither odd paths nor attributes affect the output.
func divide(ctx context.Context, temp string, files []*File) ([]*File, error) {
	err := errors.Join(os.Mkdir(filepath.Join(temp, "old"), 0o777), os.Mkdir(filepath.Join(temp, "new"), 0o777))
	for i, f := range files {
		if f.OldPath != "" && !f.Opaque {
			err = errors.Join(err, os.WriteFile(filepath.Join(temp, "old", strconv.Itoa(i)), f.Old, 0o666))
		}
		if f.NewPath != "" && !f.Opaque {
			err = errors.Join(err, os.WriteFile(filepath.Join(temp, "new", strconv.Itoa(i)), f.New, 0o666))
		}
	}
	if err != nil {
		return nil, err
	}
	env := []string{"GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_CONFIG_NOSYSTEM=1", "GIT_DIFF_OPTS=", "GIT_DIR=" + temp}
	patch, err := rawGit(ctx, temp, env, nil, "diff", "--no-index", "--no-ext-diff", "--no-color", "--text", "--unified=0",
		"--inter-hunk-context=0", "--histogram", "--ignore-cr-at-eol", "--find-renames", "old", "new")
	if exit, ok := errors.AsType[*exec.ExitError](err); err != nil && (!ok || exit.ExitCode() != 1) { // 1: they differ
		return nil, fmt.Errorf("git diff: %w", err)
	}
	files = readPatch(patch, files)
	for _, f := range files {
		switch {
		case f.OldPath == "" || f.NewPath == "":
			f.Hunks = []*Hunk{{f, Whole, Span{1, 1 + len(Lines(f.Old))}, Span{1, 1 + len(Lines(f.New))}}}
		case len(f.Hunks) == 0:
			f.Hunks = []*Hunk{{f, Whole, Span{1, 1}, Span{1, 1}}}
		}
	}
	return files, ctx.Err()
}

// readPatch adds the hunks of a patch to the files, and joins the two halves of each rename.
func readPatch(patch []byte, files []*File) []*File {
	var f *File
	moved := map[*File]bool{}
	for line := range bytes.Lines(patch) { // The lines of the texts begin with a plus or a minus.
		if m := fileHeader.FindSubmatch(line); m != nil {
			from := files[number(m[1])]
			f = files[number(m[2])]
			if from != f {
				f.OldPath, f.Old, moved[from] = from.OldPath, from.Old, true
				f.Hunks = []*Hunk{{f, Rename, Span{1, 1}, Span{1, 1}}}
			}
		} else if m := hunkHeader.FindSubmatch(line); m != nil && f != nil {
			f.Hunks = append(f.Hunks, &Hunk{f, Edit, span(m[1], m[2]), span(m[3], m[4])})
		}
	}
	return slices.DeleteFunc(files, func(f *File) bool { return moved[f] })
}

// span converts a range of a unified diff, in which an empty range names the line before it.
func span(start, count []byte) Span {
	first, n := number(start), 1
	if len(count) > 0 {
		n = number(count)
	}
	if n == 0 {
		first++
	}
	return Span{first, first + n}
}

func number(digits []byte) int {
	n, _ := strconv.Atoi(string(digits)) // A regular expression has matched them.
	return n
}
