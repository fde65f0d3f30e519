package facts

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/zitibase/facts"
)

// Update rereads the given git clones of OpenZiti's repositories, to learn which versions have which bugs. It rewrites
// upstream.table, the generated Go file Table, and the version statements in the documentation. Repositories without a
// clone keep their data. It must run in the root of the tree. The notes list what a maintainer should review, such as
// fixes and backports that facts.table lacks.
func Update(clones []Clone) (notes []string, err error) {
	rows, err := Rows()
	if err != nil {
		return nil, err
	}
	names, err := Names()
	if err != nil {
		return nil, err
	}
	up, err := Read()
	if err != nil {
		// An unreadable upstream.table is tolerable only if every repository is about to be read again.
		if len(clones) < len(Repositories()) {
			return nil, err
		}
		up = &Upstream{Repositories: map[string]*Repository{}}
	}

	readBefore := maps.Clone(up.Repositories)
	for _, c := range clones {
		if err := up.rereadClone(c, rows, names); err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(up.Builds, func(a, b facts.Build) int { return strings.Compare(a.Program, b.Program) })

	d, err := deriveFrom(rows, up)
	if err != nil {
		return nil, err
	}
	for _, c := range clones {
		found, err := c.findUnlisted(rows, up.Repositories[c.Name], readBefore[c.Name])
		if err != nil {
			return nil, err
		}
		notes = append(notes, found...)
	}

	if err := up.writeTable(); err != nil {
		return nil, err
	}
	const rewrite = true
	_, err = d.Write(".", rewrite)
	// A name that no version has is probably misspelled, and a new message needs a row. These are errors, but do not hold
	// up the update.
	return notes, errors.Join(err, up.Unfound(names), up.Unexplained())
}

// rereadClone replaces what u knows of a repository by what its clone shows: which releases contain the commits of rows
// and the names, which functions these commits change, and which SDK each release is built with.
func (u *Upstream) rereadClone(c Clone, rows []Row, names []Name) error {
	if !slices.Contains(Repositories(), c.Name) {
		return fmt.Errorf("unknown repository %q (have %s)", c.Name, strings.Join(Repositories(), ", "))
	}
	limits, err := parseLimits(factsTable)
	if err != nil {
		return err
	}
	withLimits := slices.Clone(rows) // Their commits have to be looked up, too.
	for _, l := range limits {
		withLimits = append(withLimits, Row{In: l.program(rows), Introduced: []string{l.Commit}})
	}
	r, err := c.Read(commitsOf(withLimits, c.Name))
	if err != nil {
		return err
	}
	if r.Names, err = c.Find(names, r.Tags); err != nil {
		return err
	}
	newestTag := r.Tags[len(r.Tags)-1]
	if r.Code, err = c.findCode(rows, newestTag); err != nil {
		return err
	}
	scopes, _, err := parseLoggedTable(loggedTable)
	if err != nil {
		return err
	}
	current := r.newestVersions()
	if r.Logged, err = c.findLogged(scopes, []string{newestTag, cmp.Or(current.Stable, newestTag)}); err != nil {
		return err
	}
	u.Repositories[c.Name] = r
	builds, err := c.Builds(r.Tags)
	if err != nil {
		return err
	}
	u.Builds = slices.DeleteFunc(u.Builds, func(b facts.Build) bool { return repositoryOf(b.Program) == c.Name })
	u.Builds = append(u.Builds, builds...)
	return nil
}

// writeTable saves u as upstream.table. It fails unless the working directory is the root of the tree.
func (u *Upstream) writeTable() error {
	if _, err := os.Stat("internal/ziti/upstream/facts/facts.table"); err != nil {
		return fmt.Errorf("run it from the root of Gyre: %w", err)
	}
	return os.WriteFile("internal/ziti/upstream/facts/upstream.table", []byte(u.String()), 0o644)
}

// Write compares the generated files under root with what d says they should contain, and returns the names of those
// that are out of date. If write is set, it also rewrites them. The files are the documentation pages in Pages and the
// Go file Table.
func (d *Derived) Write(root string, write bool) (stale []string, err error) {
	for _, name := range append(Pages, Table) {
		file := filepath.Join(root, filepath.FromSlash(name))
		have, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		want, err := d.wantedContent(name, have)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if bytes.Equal(have, want) {
			continue
		}
		stale = append(stale, name)
		if write {
			if err := os.WriteFile(file, want, 0o644); err != nil {
				return nil, err
			}
		}
	}
	return stale, nil
}

// wantedContent returns what the generated file with this name should contain. Table is generated as a whole. A page
// keeps its current text, apart from its version statements.
func (d *Derived) wantedContent(name string, current []byte) ([]byte, error) {
	if name == Table {
		return d.Go()
	}
	page, err := d.Page(string(current))
	return []byte(page), err
}

// commitsOf returns the sorted commits to look up in a repository. Commits of edge are looked up in ziti too, into
// which it was merged.
func commitsOf(rows []Row, repository string) []string {
	var list []string
	for i := range rows {
		if r := &rows[i]; repositoryOf(r.In) == repository || r.In == "edge" && repository == "ziti" {
			list = append(list, r.Commits()...)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}
