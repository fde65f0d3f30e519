package facts

import (
	"fmt"
	"regexp"
	"strings"

	"gyre/internal/zitibase/facts"
)

// Pages are the documents that name versions, from the root of the tree.
var Pages = []string{
	"docs/openziti/symptoms.md", "docs/openziti/open-bugs.md", "internal/ziti/campaign/doubt/README.md",
}

// derived matches what is written from the tables in a page: the text before a comment that names it, as in
//
//   - Versions: up to v1.3.3. Fixed in v1.4.0.<!-- B08 -->
//
// The ids of several facts are separated by commas, each as ID or LABEL=ID.
// <!-- read --> stands for the newest versions that were read.
var derived = regexp.MustCompile(
	`(?m)(Versions: |\*\*Versions\*\*: |^Gyre knows OpenZiti )([^<\n]*)<!-- ([\w, .=-]+) -->`)

// Page returns the text of a documentation page with its statements about OpenZiti versions brought up to date. Such a
// statement stands between a label and an HTML comment that marks what it is about, as in "Versions: up to v1.3.3.<!--
// B08 -->". The regular expression derived matches the three parts.
func (d *Derived) Page(text string) (string, error) {
	var wrong error
	text = derived.ReplaceAllStringFunc(text, func(found string) string {
		m := derived.FindStringSubmatch(found)
		label, marker := m[1], m[3] // m[2] is the old statement
		statement, err := d.versionStatement(label, marker)
		if err != nil {
			wrong = err
		}
		return label + statement + "<!-- " + marker + " -->"
	})
	return text, wrong
}

// versionStatement generates the statement about OpenZiti versions that belongs at a marker in a documentation
// page. The marker is either "read", for the newest known version, or a list of bug ids (each optionally as
// LABEL=ID), for the versions that have those bugs. labelBefore is the page's text that introduces the statement.
func (d *Derived) versionStatement(labelBefore, marker string) (string, error) {
	if marker == "read" {
		r := d.Read["ziti"] // how far Gyre has read OpenZiti's repository
		newest := "up to " + r.Stable
		if r.Newest != r.Stable {
			newest += " and the development version " + r.Newest
		}
		return newest + ", as of " + r.Day + ".", nil
	}
	entries := strings.Split(marker, ", ")
	var parts []string
	for _, entry := range entries {
		label, id, labelled := strings.Cut(entry, "=")
		if !labelled {
			label, id = entry, entry
		}
		f := d.factByID(id)
		if f == nil {
			return "", fmt.Errorf("facts.table has no %s", id)
		}
		text := d.history(f).Versions(f)
		// The bold label, **Versions**, gives only the affected range.
		if isBold := strings.HasPrefix(labelBefore, "*"); isBold {
			text = d.history(f).Span(f) + "."
		}
		// Name the program if the bug is not in ziti itself.
		if f.In != "ziti" {
			text = f.In + " " + text
		}
		if len(entries) > 1 {
			text = label + ": " + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, " "), nil
}

func (d *Derived) factByID(id string) *facts.Fact {
	for i := range d.Facts {
		if d.Facts[i].ID == id {
			return &d.Facts[i]
		}
	}
	return nil
}
