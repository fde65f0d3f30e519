package build

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"gyre/internal/coverprofile"
	"gyre/internal/gosim/overlay"
)

// With -cover, each test process writes a profile of its runs when it ends, and the search adds these up. As under go
// test, a process that crashes writes none.

// A Profile says how often each block of statements has been executed. It is safe for concurrent use.
type Profile struct {
	mu     sync.Mutex
	mode   string            // set, count or atomic; empty until something is merged
	blocks map[string]*block // by their place, as in example.com/p/a.go:3.14,5.2

	fromProbes bool // see WithProbes
}

type block struct {
	statements int
	count      uint64
}

// Merge adds a profile in the text format of go test -coverprofile. It ignores a last line that was cut off because its
// process was killed.
func (p *Profile) Merge(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.blocks == nil {
		p.blocks = map[string]*block{}
	}
	p.mode = cmp.Or(coverprofile.Mode(text), p.mode)
	for read := range coverprofile.Blocks(text) {
		b := p.blocks[read.Place]
		if b == nil {
			b = &block{statements: read.Statements}
			p.blocks[strings.Clone(read.Place)] = b
		}
		b.count += read.Count
		if p.mode == "set" { // this mode only says whether a block has run
			b.count = min(b.count, 1)
		}
	}
}

// String returns the profile in the format of go test -coverprofile, which go tool cover reads.
func (p *Profile) String() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	var b strings.Builder
	fmt.Fprintf(&b, "mode: %s\n", cmp.Or(p.mode, "set"))
	for _, place := range slices.Sorted(maps.Keys(p.blocks)) {
		fmt.Fprintf(&b, "%s %d %d\n", place, p.blocks[place].statements, p.blocks[place].count)
	}
	return b.String()
}

// Statements returns how many statements have been executed, and how many there are.
func (p *Profile) Statements() (covered, all int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, b := range p.blocks {
		all += b.statements
		if b.count > 0 {
			covered += b.statements
		}
	}
	return covered, all
}

// IsEmpty reports whether nothing has been merged into the profile.
func (p *Profile) IsEmpty() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.mode == ""
}

// A CoverageSlot is the file to which the test processes of one worker write their profiles, one after the other.
type CoverageSlot struct {
	file    string
	pending *Profile // where the content of the file belongs; nil if it has been collected
}

// Attach makes c write its profile to the slot. The previous process that was attached must have ended.
func (s *CoverageSlot) Attach(c *exec.Cmd, p *Package, worker int) {
	s.Collect()
	if p.Coverage != nil && p.Coverage.fromProbes {
		filter := &overlay.InputFilter{Output: c.Stdout, Found: func(in overlay.Input) { p.Coverage.Merge(in.Name) }}
		c.Stdout, c.Stderr = filter, filter
	} else if p.Coverage != nil {
		s.file, s.pending = fmt.Sprintf("%s.cover%d", p.Binary, worker), p.Coverage
		c.Args = slices.Insert(c.Args, 1, "-test.coverprofile="+s.file)
	}
}

// Collect merges the profile of the last process, if it has written one.
func (s *CoverageSlot) Collect() {
	if s.pending == nil {
		return
	}
	if text, err := os.ReadFile(s.file); err == nil {
		s.pending.Merge(string(text))
		_ = os.Remove(s.file) // the directory is Gyre's own
	}
	s.pending = nil
}

// coverUntested fills in the profiles of the packages without test files, whose statements go test counts as not
// covered. Only the go command knows their blocks. It runs none of their code. dir is for temporary files.
func coverUntested(ctx context.Context, tool Tool, packages []*Package, dir string, flags []string) {
	file := filepath.Join(dir, "untested.cover")
	args := slices.Concat([]string{"test", "-vet=off", "-coverprofile=" + file}, flags)
	untested := map[string]*Package{}
	for _, p := range packages {
		if !p.HasTests() && p.Coverage != nil {
			untested[p.Path], args = p, append(args, p.Args...)
		}
	}
	if len(untested) == 0 {
		return
	}
	// A package that does not compile is missing from the file, and is then reported without a figure.
	_, _ = tool.Go(ctx, args)
	text, _ := os.ReadFile(file)
	mode, blocks, _ := strings.Cut(string(text), "\n")
	for line := range strings.Lines(blocks) {
		// A line begins with the import path and the name of a file, and has no slash after that.
		if p := untested[path.Dir(line)]; p != nil {
			p.Coverage.Merge(mode + "\n" + line)
		}
	}
}
