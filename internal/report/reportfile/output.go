package reportfile

import (
	"io"
	"os"
	"path/filepath"
	"regexp"

	"gyre/internal/cli"
	"gyre/internal/safefile"
)

// This file decides which files a command may write.

// A Kind is a kind of report or export. A file of one kind replaces only an empty file, or a file of the same kind.
type Kind struct {
	Name string // with its article
	// Pattern is a regular expression that matches the first megabyte of each file of this kind, also of those that
	// earlier releases have written. It is empty if the command has another rule, such as to resume from the file.
	Pattern string
}

// These are the kinds that several subjects write.
var (
	JUnit   = Kind{"a JUnit report", `^<\?xml [^>]*>\s*<testsuites name="gyre\b`}
	SARIF   = Kind{"a SARIF report", `^\{\s*"\$schema": "[^"]*sarif(?s:.*?)"driver": \{\s*"name": "gyre"`}
	Summary = Kind{"a summary", `^## ((✅|❌|⚠️) gyre\b|gyre compare\n)`}
	Page    = Kind{"an HTML report", `^<!doctype html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n` +
		`<meta http-equiv="Content-Security-Policy" .*\n<meta name="viewport" .*\n<link rel="icon" href="data:,">\n`}
	Mermaid = Kind{"a sequence diagram", `^sequenceDiagram\n  (participant |Note over )`}
)

// An Output is a file that a command is asked to write.
type Output struct {
	Flag string // as the user writes it
	Path string // empty if the file is not wanted
	Kind Kind
}

// Check returns a usage error unless all outputs can be written without a loss: each is writable, none is another of
// them or one of the inputs, and none replaces a file of another kind. Call it before anything runs.
func Check(outputs []Output, inputs ...string) error {
	for i, o := range outputs {
		if o.Path == "" || safefile.IsStream(o.Path) {
			continue
		}
		for _, other := range outputs[:i] {
			if other.Path != "" && isSameFile(o.Path, other.Path) {
				return cli.Usage("%s and %s: both name %s (give each a file of its own)", other.Flag, o.Flag, o.Path)
			}
		}
		if err := safefile.Writable(o.Path); err != nil {
			return cli.Usage("%s: %w", o.Flag, err)
		}
		for _, input := range inputs {
			if _, err := os.Stat(input); err == nil && isSameFile(o.Path, input) {
				return cli.Usage("%s: %s is an input of this command (name another file)", o.Flag, o.Path)
			}
		}
		if err := o.checkKind(); err != nil {
			return err
		}
	}
	return nil
}

// checkKind returns a usage error if the output would replace a file of another kind.
func (o Output) checkKind() error {
	if o.Kind.Pattern == "" || !safefile.HasData(o.Path) || o.Kind == Summary && isJobSummary(o.Path) {
		return nil
	}
	file, err := os.Open(o.Path)
	if err != nil {
		return cli.Usage("%s: cannot read %s, to see what it would replace: %w", o.Flag, o.Path, safefile.Reason(err))
	}
	defer file.Close()
	head, _ := io.ReadAll(io.LimitReader(file, 1<<20)) // What cannot be read does not match.
	if !regexp.MustCompile(o.Kind.Pattern).Match(head) {
		return cli.Usage("%s would replace %s, which is not %s that Gyre has written (name another file, or remove it)",
			o.Flag, o.Path, o.Kind.Name)
	}
	return nil
}

// Save writes the output. It checks the kind again, since the command may have created another file there meanwhile.
// The summary of a CI job is shared with the other commands of its step, so text is appended to that.
func (o Output) Save(text string) error {
	if err := o.checkKind(); err != nil {
		return err
	}
	write := safefile.Replace
	if isJobSummary(o.Path) {
		write = safefile.Append
	}
	if err := write(o.Path, text); err != nil {
		return cli.Usage("%s: %w", o.Flag, err)
	}
	return nil
}

func isJobSummary(path string) bool {
	summary := os.Getenv("GITHUB_STEP_SUMMARY")
	return summary != "" && isSameFile(path, summary)
}

// isSameFile reports whether two paths lead to one file, which need not exist yet.
func isSameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	if errA == nil || errB == nil {
		return errA == nil && errB == nil && os.SameFile(x, y)
	}
	dirA, dirB := filepath.Dir(a), filepath.Dir(b)
	return filepath.Base(a) == filepath.Base(b) && (dirA == dirB || isSameFile(dirA, dirB))
}
