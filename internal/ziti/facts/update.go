package facts

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/model/facts"
)

// Update rereads the given git clones of OpenZiti's repositories, to learn which versions have which bugs. It rewrites
// upstream.table, the generated Go file Table, and the version statements in the documentation. Repositories without a
// clone keep their data. It must run in the root of the tree. The notes list what a maintainer should review, such as
// backports that facts.table lacks.
func Update(clones []Clone) (notes []string, err error) {
	rows, err := Rows()
	if err != nil {
		return nil, err
	}
	names, err := Names()
	if err != nil {
		return nil, err
	}
	// An unreadable upstream.table is tolerable only if every repository is about to be read again.
	up, err := Read()
	if err != nil && len(clones) < len(Repositories()) {
		return nil, err
	} else if err != nil {
		up = &Upstream{Repositories: map[string]*Repository{}}
	}

	// Replace what is known of each repository that has a clone.
	for _, c := range clones {
		if !slices.Contains(Repositories(), c.Name) {
			return nil, fmt.Errorf("unknown repository %q (have %s)", c.Name, strings.Join(Repositories(), ", "))
		}
		r, err := c.Read(commitsOf(rows, c.Name))
		if err != nil {
			return nil, err
		}
		if r.Names, err = c.Find(names, r.Tags); err != nil {
			return nil, err
		}
		if r.Code, err = c.findCode(rows, r.Tags[len(r.Tags)-1]); err != nil {
			return nil, err
		}
		up.Repositories[c.Name] = r
		builds, err := c.Builds(r.Tags)
		if err != nil {
			return nil, err
		}
		up.Builds = slices.DeleteFunc(up.Builds, func(b facts.Build) bool { return repositoryOf(b.Program) == c.Name })
		up.Builds = append(up.Builds, builds...)
	}
	slices.SortStableFunc(up.Builds, func(a, b facts.Build) int { return strings.Compare(a.Program, b.Program) })

	d, err := deriveFrom(rows, up)
	if err != nil {
		return nil, err
	}
	for _, c := range clones {
		found, err := c.findBackports(rows, up.Repositories[c.Name])
		if err != nil {
			return nil, err
		}
		notes = append(notes, found...)
	}

	if _, err := os.Stat("internal/ziti/facts/facts.table"); err != nil {
		return nil, fmt.Errorf("run it from the root of Gyre: %w", err)
	}
	if err := os.WriteFile("internal/ziti/facts/upstream.table", []byte(up.String()), 0o644); err != nil {
		return nil, err
	}
	// Rewrite the generated files that are out of date.
	const rewrite = true
	_, err = d.Write(".", rewrite)
	return notes, errors.Join(err, up.Unfound(names))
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
		// Table is generated as a whole, by d.Go. A page keeps its text, and d.Page updates its version statements.
		want, err := d.Go()
		if name != Table {
			var page string
			page, err = d.Page(string(have))
			want = []byte(page)
		}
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
