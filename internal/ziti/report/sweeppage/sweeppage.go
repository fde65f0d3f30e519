// Package sweeppage writes the map of a sweep as an HTML page.
package sweeppage

import (
	"bytes"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/report/page"
	"gyre/internal/safefile"
	"gyre/internal/ziti/study/sweep"
)

// Report renders the map that gyre sweep saved to path as an HTML page, without running anything.
func Report(path, output string) error {
	s, marks, err := sweep.Read(path)
	if err != nil {
		return err
	}
	return Save(output, s, marks, "gyre report "+cli.Quote(path))
}

// Save writes the sweep's results to path as an HTML page, with a grid per release and a title that names the
// failing releases. marks has a letter for each point that says which kind of failure occurs there. It does
// nothing if path is empty.
func Save(path string, s *sweep.Map, marks map[sweep.Point]byte, command string) error {
	if path == "" {
		return nil
	}
	content := page.Map{Scenario: s.Scenario, Command: command, X: s.X.Name, Y: s.Y.Name,
		Columns: s.X.Values, Rows: s.Y.Values, Seeds: s.Seeds}
	usedKinds := map[string]bool{}
	var failing []string
	for i, name := range s.Names() {
		release := page.MapRelease{Name: name}
		for _, cell := range s.Cells(i, marks) {
			release.Cells = append(release.Cells, page.Cell{
				X: cell.X, Y: cell.Y, Kind: cell.Kind, SomeSeeds: cell.SomeSeeds, Text: cell.Text,
			})
			usedKinds[cell.Kind] = true
			if cell.Kind != "" && !slices.Contains(failing, name) {
				failing = append(failing, name)
			}
		}
		content.Releases = append(content.Releases, release)
	}

	// The legend explains only the kinds of failure that occur.
	for _, kind := range sweep.Kinds() {
		if usedKinds[kind[0]] {
			content.Kinds = append(content.Kinds, kind)
		}
	}
	content.Title = pageTitle(failing, len(s.Algorithms))
	var b bytes.Buffer
	if err := page.WriteMap(&b, &content); err != nil {
		return err
	}
	return safefile.Replace(path, b.String())
}

func pageTitle(failing []string, releases int) string {
	switch len(failing) {
	case 0:
		return "All properties hold everywhere on this map"
	case releases:
		return "Violations in " + strings.Join(failing, ", ")
	}
	return "Violations in " + strings.Join(failing, ", ") + ". The others pass everywhere on this map"
}
