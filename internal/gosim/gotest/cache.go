package gotest

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/gocmd"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/redact"
	"gyre/internal/safefile"
)

// A search is deterministic, so it need not be repeated for a package whose binary, configuration, saved schedules and
// inputs are unchanged. An entry of the cache is named by a hash of the first three, and lists the inputs (see
// build.ReadInputState).
//
// A cached result must not hide a failure. So a package is cached only if nothing failed in it, not even in a known
// way, and if a second search could not get further: see isCacheable.

// cacheLife is how long an entry is kept. The date is part of its name, so it is of no use after a day.
const cacheLife = 48 * time.Hour

// A cacheEntry is the result of the search in one package.
type cacheEntry struct {
	Inputs       []overlay.Input
	InputsDigest string
	Tests        map[string]search.Record // by name
	Replays      map[string]passedReplay  // by the path of the saved schedule
	Coverage     string
}

// usesCache reports whether the results of the search may be cached. With a time limit, as the exhaustive search has
// too, they depend on the speed of the machine.
func (c *Config) usesCache() bool {
	return c.CacheDir != "" && c.For == 0 && !c.All && len(c.Files) == 0
}

// loadCache looks up the results of each package in the cache. The tests of a package that it finds are marked as
// closed, so that the search does not run them. The other packages get a log of the inputs that their tests read, which
// is needed to cache them later. Without a usable cache, all tests just run.
func (s *subject) loadCache() {
	if !s.usesCache() {
		return
	}
	common, err := s.describeSearch()
	if err != nil {
		return
	}
	for _, p := range s.search.Packages() {
		key, err := cacheKey(p, common)
		if err != nil {
			continue
		}
		s.of(p).cacheFile = filepath.Join(s.CacheDir, key)
		s.of(p).cached = readCacheEntry(s.of(p).cacheFile)
		// A search of all tests holds for any base, but one that has spared some holds only for its own.
		if spared := s.of(p).impact; s.of(p).cached == nil && len(spared.Unaffected) > 0 {
			s.of(p).cacheFile += fmt.Sprintf("-%x", sha256.Sum256(fmt.Appendln(nil, s.Base.Commit, spared)))
			s.of(p).cached = readCacheEntry(s.of(p).cacheFile)
		}
		if s.of(p).cached == nil {
			p.Inputs = build.NewInputLog(p)
		} else {
			s.search.Omit(p)
		}
	}
}

// describeSearch returns the part of the cache key that all packages share. It is a hash of what decides their results:
// Gyre's own executable, the time of the last go clean -testcache, today's date, the state of the sandbox, and the
// configuration.
func (s *subject) describeSearch() (string, error) {
	gyre, err := os.Executable()
	if err != nil {
		return "", err
	}
	h := sha256.New()
	env, goErr := gocmd.Env("", "GOCACHE")
	// The executable is large. These two checksums have 64 bits together, and processors compute them at once.
	ieee, castagnoli := crc32.NewIEEE(), crc32.New(crc32.MakeTable(crc32.Castagnoli))
	if err := errors.Join(goErr, build.CopyFile(io.MultiWriter(ieee, castagnoli), gyre)); err != nil {
		return "", err
	}
	fmt.Fprintln(h, ieee.Sum32(), castagnoli.Sum32())
	// The file has the time of the last go clean -testcache, if there was one.
	cleaned, _ := os.ReadFile(filepath.Join(env["GOCACHE"], "testexpire.txt"))
	// Tests start at a time that depends on today's date.
	fmt.Fprintln(h, cleaned, overlay.Modes(0).WithDay(runner.Today()), sandbox.Inside(), sandbox.Offline())

	// Hash the configuration by reflection, so that a new field cannot be forgotten. Leave out the callbacks, and the
	// fields that do not affect the result of a package.
	config := *s.Config
	config.Patterns, config.Workers, config.Base = nil, 0, nil
	for field, value := range reflect.ValueOf(config).Fields() {
		if field.IsExported() && value.Kind() != reflect.Func {
			if err := json.NewEncoder(h).Encode(value.Interface()); err != nil {
				return "", err
			}
		}
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}

// cacheKey returns the name of the package's entry. search is the result of describeSearch.
func cacheKey(p *build.Package, search string) (string, error) {
	h := sha256.New()
	fmt.Fprintf(h, "%s %q %q %q\n", search, p.Path, p.Dir, p.WorkDir)
	if err := errors.Join(build.CopyFile(h, p.Binary), describeSchedules(p, h)); err != nil {
		return "", err
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}

// describeSchedules writes the names and the contents of the package's saved schedules.
func describeSchedules(p *build.Package, w io.Writer) error {
	return fs.WalkDir(os.DirFS(scheduleRoot(p)), ".", func(name string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil || d.IsDir() {
			return err
		}
		fmt.Fprintf(w, "\x00%q\n", name)
		return build.CopyFile(w, filepath.Join(scheduleRoot(p), name))
	})
}

// readCacheEntry returns the entry in a file, or nil if there is none, it is damaged, or one of its inputs has changed.
func readCacheEntry(file string) *cacheEntry {
	var entry cacheEntry
	text, err := os.ReadFile(file)
	if err != nil || json.Unmarshal(text, &entry) != nil ||
		build.ReadInputState(entry.Inputs).Digest != entry.InputsDigest {
		return nil
	}
	return &entry
}

// restoreCached gives the tests of the cached packages their results and their coverage.
func (s *subject) restoreCached() {
	for _, t := range s.search.Tests() {
		if s.of(t.Package).cached != nil {
			s.search.Restore(t, s.of(t.Package).cached.Tests[t.Name])
		}
	}
	for _, p := range s.search.Packages() {
		if s.of(p).cached != nil && p.Coverage != nil {
			p.Coverage.Merge(s.of(p).cached.Coverage)
		}
	}
}

// storeCache writes an entry for each package that may have one, after a search that ran to its end, and then trims the
// cache. It ignores errors, which only mean that the next search runs the tests again.
func (s *subject) storeCache() {
	for _, p := range s.search.Packages() {
		if p.Inputs == nil || !s.isCacheable(p) {
			continue
		}
		inputs, known := p.Inputs.Resolve()
		state := build.ReadInputState(inputs)
		// If a file has changed during the search, the tests may have seen its earlier content.
		if !known || state.HasSecret || state.LastChange.After(s.began) {
			continue
		}
		entry := cacheEntry{Inputs: inputs, InputsDigest: state.Digest, Tests: map[string]search.Record{},
			Replays: s.of(p).replays}
		for _, t := range s.search.Tests() {
			if t.Package == p {
				entry.Tests[t.Name] = s.search.Record(t)
			}
		}
		if p.Coverage != nil && !p.Coverage.IsEmpty() {
			entry.Coverage = p.Coverage.String()
		}
		if text, err := json.Marshal(entry); err == nil && os.MkdirAll(s.CacheDir, 0o777) == nil {
			_ = safefile.Replace(s.of(p).cacheFile, string(text))
		}
	}
	if s.usesCache() {
		trimCache(s.CacheDir)
	}
}

// isCacheable reports whether the results of package p may be cached: no run of it has failed, and another search would
// make the same runs.
func (s *subject) isCacheable(p *build.Package) bool {
	// The problem of a test that was skipped is derived again from the cache. The others would be lost.
	concernsPackage := func(problem campaign.Problem) bool { return problem.Waiver.File == waiverFile(p) }
	hasFailed := len(s.of(p).messages) > 0 // Each failure leaves its message.
	args := strings.Join(s.Args, " ")
	hasSecret := redact.Text(args) != args // The name of the entry is a hash of them.
	return !hasFailed && !hasSecret && !slices.ContainsFunc(s.problems, concernsPackage) && s.search.WouldRepeat(p)
}

// trimCache removes the entries that are older than cacheLife.
func trimCache(dir string) {
	entries, _ := os.ReadDir(dir) // there may be no cache yet
	for _, e := range entries {
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) > cacheLife {
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}
