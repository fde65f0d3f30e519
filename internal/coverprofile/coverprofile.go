// Package coverprofile reads the format of go test -coverprofile. Unlike golang.org/x/tools/cover, it takes parts of a
// profile: the single lines that probes print among other output, and a file whose process was killed.
package coverprofile

import (
	"fmt"
	"iter"
	"strconv"
	"strings"
)

// A Block is a sequence of statements without a branch.
type Block struct {
	Place      string // as in example.com/p/a.go:3.14,5.2
	Statements int
	Count      uint64 // of its executions
}

// Mode returns set, count or atomic, or "" if the text lacks the first line of a profile.
func Mode(text string) string {
	first, _, isComplete := strings.Cut(text, "\n")
	if mode, ok := strings.CutPrefix(first, "mode: "); ok && isComplete {
		return strings.Clone(mode)
	}
	return ""
}

// Blocks returns the blocks in text, and skips the lines that are something else or are cut off.
func Blocks(text string) iter.Seq[Block] {
	return func(yield func(Block) bool) {
		for line := range strings.Lines(text) {
			line, isComplete := strings.CutSuffix(line, "\n")
			rest, last, _ := strings.CutLast(line, " ")
			place, size, _ := strings.CutLast(rest, " ")
			statements, sizeErr := strconv.Atoi(size)
			count, countErr := strconv.ParseUint(last, 10, 64)
			if isComplete && sizeErr == nil && countErr == nil && !yield(Block{place, statements, count}) {
				return
			}
		}
	}
}

// Span returns the file of b, and the line and column of its beginning and of its end.
func (b Block) Span() (file string, from, to [2]int, err error) {
	file, span, _ := strings.CutLast(b.Place, ":")
	_, err = fmt.Sscanf(span, "%d.%d,%d.%d", &from[0], &from[1], &to[0], &to[1])
	return file, from, to, err
}
