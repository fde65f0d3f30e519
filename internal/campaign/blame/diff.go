package blame

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/gitbase"
)

// The size of the diff of a hunk, in lines.
const (
	contextLines = 2
	maxSideLines = 20 // of those that it removes, and of those that it adds
)

// describe returns the hunks for reports, with paths relative to dir. Those outside of functions come last, so that an
// alert does not point at an import.
func (c *change) describe(hunks set, dir string) (all []finding.Hunk) {
	dir, _ = filepath.Abs(dir) // Without a working directory, git has failed already.
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	for _, i := range hunks {
		h := c.hunks[i]
		file := c.Abs(h.File.Path())
		if relative, err := filepath.Rel(dir, file); err == nil {
			file = relative
		}
		first := max(1, min(h.New.Start, len(gitbase.Lines(h.File.New))))
		all = append(all, finding.Hunk{
			File: filepath.ToSlash(file), Line: first, EndLine: max(first, h.New.End-1), Function: functionOf(h), Diff: diff(h),
		})
	}
	slices.SortStableFunc(all, func(a, b finding.Hunk) int { return min(len(b.Function), 1) - min(len(a.Function), 1) })
	return all
}

// touches reports whether the change has a hunk at the lines of h, whose path is relative to dir.
func (c *change) touches(h finding.Hunk, dir string) bool {
	return c.err == nil && slices.ContainsFunc(c.describe(union(c.suspects, c.tests), dir), func(own finding.Hunk) bool {
		return own.File == h.File && own.Line <= h.EndLine && h.Line <= own.EndLine
	})
}

// ChangedLine describes a line of the file f, which reports call path, as a hunk of its own. It reports false unless
// the change has edited or added that line.
func ChangedLine(f *gitbase.File, path string, line int) (finding.Hunk, bool) {
	lines := gitbase.Lines(f.New)
	hasLine := func(h *gitbase.Hunk) bool { return h.New.Start <= line && line < h.New.End }
	if line > len(lines) || !slices.ContainsFunc(f.Hunks, hasLine) {
		return finding.Hunk{}, false
	}
	return finding.Hunk{
		File: filepath.ToSlash(path), Line: line, EndLine: line,
		Function: parse(f.New).function(gitbase.Span{Start: line, End: line + 1}),
		Diff:     "+" + strings.ToValidUTF8(strings.TrimRight(string(lines[line-1]), "\r\n"), "\uFFFD") + "\n",
	}, true
}

// functionOf returns the function that a hunk edits, adds or removes, or "".
func functionOf(h *gitbase.Hunk) string {
	if h.Kind != gitbase.Edit || path.Ext(h.File.Path()) != ".go" {
		return ""
	}
	return cmp.Or(parse(h.File.New).function(h.New), parse(h.File.Old).function(h.Old))
}

// diff returns the lines of a hunk as a unified diff has them, or a note on a hunk that has none.
func diff(h *gitbase.Hunk) string {
	f := h.File
	switch {
	case h.Kind == gitbase.Rename:
		return "\\ The file is renamed from " + f.OldPath + ".\n"
	case f.Opaque:
		return "\\ The file is binary, very large, a link or a submodule.\n"
	case h.Old.Len()+h.New.Len() == 0:
		return "\\ The file is empty, or differs only in its mode or in the endings of its lines.\n"
	}
	var b strings.Builder
	write := func(mark string, lines [][]byte) {
		for _, line := range lines[:min(len(lines), maxSideLines)] {
			b.WriteString(mark + strings.ToValidUTF8(strings.TrimRight(string(line), "\r\n"), "\uFFFD") + "\n")
		}
		if more := len(lines) - maxSideLines; more > 0 {
			fmt.Fprintf(&b, "\\ and %d more\n", more)
		}
	}
	before, after := gitbase.Lines(f.Old), gitbase.Lines(f.New)
	// The context ends where another hunk begins, so that it has no line of a harmless edit.
	from, to := max(1, h.New.Start-contextLines), min(len(after)+1, h.New.End+contextLines)
	if i := slices.Index(f.Hunks, h); i > 0 {
		from = max(from, f.Hunks[i-1].New.End)
	}
	if i := slices.Index(f.Hunks, h); i < len(f.Hunks)-1 {
		to = min(to, f.Hunks[i+1].New.Start)
	}
	write(" ", after[from-1:h.New.Start-1])
	write("-", before[h.Old.Start-1:h.Old.End-1])
	write("+", after[h.New.Start-1:h.New.End-1])
	write(" ", after[h.New.End-1:to-1])
	return b.String()
}
