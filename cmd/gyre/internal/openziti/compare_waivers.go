package openziti

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/checker"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/drill"
)

// A design may break a check on purpose. A line "ALGORITHM CHECK: REASON" in a file of waivers allows that.

// waiversFile returns the path of that file, which is at the top of the checkout or else in the working directory.
func waiversFile() string {
	const name = "gyre.waivers"
	root, rootErr := checkout.Root()
	here, _ := os.Getwd() // Without it, there is no root either.
	here, _ = filepath.EvalSymlinks(here)
	if path, err := filepath.Rel(here, filepath.Join(root, name)); rootErr == nil && err == nil {
		return path
	}
	return name
}

// readWaivers sets c.Waived to the checks that the algorithm of the new side may break.
func (c *comparison) readWaivers() {
	checks, file := slices.Clone(drill.LimitNames), waiversFile()
	for _, p := range checker.AllProperties() {
		checks = append(checks, p.Name)
	}
	for _, check := range checks {
		if (campaign.Waiver{File: file, Name: c.algorithm.Name, Kind: check}).IsGranted() {
			c.Waived = append(c.Waived, check)
		}
	}
}

// waivers says which checks are waived, and how to waive those that are broken. It may return "".
func (c *comparison) waivers() (text string) {
	file := cli.Printable(waiversFile())
	if c.Waived != nil {
		text = cli.Hang(fmt.Sprintf("%s waives %s for %s.", file, strings.Join(c.Waived, ", "), c.algorithm.Name),
			cli.PageWidth, 2)
	}
	if c.Result == nil {
		return text
	}
	var names []string
	lines := ""
	for _, row := range c.With(compare.Broken) {
		if compare.CanBeWaived(row.Measure) {
			names, lines = append(names, row.Measure), lines+fmt.Sprintf("  %s %s: REASON\n", c.algorithm.Name, row.Measure)
		}
	}
	if names == nil {
		return text
	}
	advice := "If the design breaks a check on purpose, add its line to " + file
	if _, err := os.Stat(waiversFile()); err == nil && c.Waived == nil {
		advice += ", which counts only if all its lines have this form"
	}
	return text + "To see what is demanded: gyre list properties " + strings.Join(names, " ") + "\n" +
		cli.Hang(advice+":", cli.PageWidth, 0) + lines
}
