package gitbase

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

// undo returns the text now without the step from before to after. Where a later edit has changed the same words, it is
// undone too, and isExact is false. temp is a directory for scratch files.
func undo(ctx context.Context, temp string, before, after, now []byte) (text []byte, isExact bool, err error) {
	if bytes.Equal(after, now) {
		return before, true, nil
	}
	if text, isExact, err = mergeFile(ctx, temp, before, after, now); isExact || err != nil {
		return text, isExact, err
	}
	// For git, edits of the same or of adjacent lines conflict. So each word gets a line of its own.
	text, isExact, err = mergeFile(ctx, temp, wordsAsLines(before), wordsAsLines(after), wordsAsLines(now))
	if isExact || err != nil {
		return linesAsWords(text), isExact, err
	}
	text, _, err = mergeFile(ctx, temp, before, after, now, "--theirs")
	return text, false, err
}

func mergeFile(
	ctx context.Context, temp string, theirs, base, ours []byte, flags ...string,
) (text []byte, isClean bool, err error) {
	args := append([]string{"merge-file", "--stdout"}, flags...)
	for i, version := range [][]byte{ours, base, theirs} {
		path := filepath.Join(temp, []string{"ours", "base", "theirs"}[i])
		args, err = append(args, path), errors.Join(err, os.WriteFile(path, version, 0o666))
	}
	if err != nil {
		return nil, false, err
	}
	text, err = rawGit(ctx, temp, nil, nil, args...)
	const maxConflicts = 127 // The exit code counts them.
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() > 0 && exit.ExitCode() <= maxConflicts {
		return text, false, nil
	}
	return text, err == nil, err
}

var word = regexp.MustCompile(`\w+|[ \t]+|[^\n]`)

// wordsAsLines ends each word, run of spaces or other character with a line break. An empty line is a break of
// the text.
func wordsAsLines(text []byte) []byte { return word.ReplaceAll(text, []byte("$0\n")) }

func linesAsWords(lines []byte) (text []byte) {
	for line := range bytes.Lines(lines) {
		text = append(text, line[:max(len(line)-1, 1)]...)
	}
	return text
}
