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

// Update reads the clones and writes upstream.table and Table, from the root of the tree. The notes say what a person
// should look at, such as backports that facts.table lacks.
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
	if err != nil && len(clones) < len(Repositories()) {
		return nil, err
	} else if err != nil {
		up = &Upstream{Repositories: map[string]*Repository{}}
	}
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
		up.Repositories[c.Name] = r
		builds, err := c.Builds(r.Tags)
		if err != nil {
			return nil, err
		}
		up.Builds = slices.DeleteFunc(up.Builds, func(b facts.Build) bool { return repositoryOf(b.Program) == c.Name })
		up.Builds = append(up.Builds, builds...)
	}
	slices.SortStableFunc(up.Builds, func(a, b facts.Build) int { return strings.Compare(a.Program, b.Program) })
	d, err := derive(rows, up)
	if err != nil {
		return nil, err
	}
	for _, c := range clones {
		found, err := c.backports(rows, up.Repositories[c.Name])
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
	_, err = d.Write(".", true)
	return notes, errors.Join(err, up.Unfound(names))
}

// Write compares the files that follow from the tables with what they should be, and returns those that differ. If it
// shall, it writes them. The root is that of the tree.
func (d *Derived) Write(root string, write bool) (stale []string, err error) {
	for _, name := range append(Pages, Table) {
		file := filepath.Join(root, filepath.FromSlash(name))
		have, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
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

// commitsOf returns the commits that are looked for in a repository.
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
