package lists

import (
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/zitibase/facts"
)

// Select returns the items of the list that have the given names, or all items if there are no names. A name that
// matches nothing is a usage error.
func (l List) Select(names []string) ([]Item, error) {
	items := l.Items()
	if len(names) == 0 {
		return items, nil
	}
	if l.Name == "bugs" { // To a user, these are bugs, too.
		items = slices.Concat(items, listSuspects(), listClientBugs())
	}
	var selected []Item
	for _, name := range names {
		found := matching(items, name)
		if found == nil {
			return nil, l.unknownName(name, items)
		}
		selected = append(selected, found...)
	}
	return selected, nil
}

// Containing returns the first list that has an item with this name.
func Containing(name string) (l List, ok bool) {
	for _, l := range All() {
		if matching(l.Items(), name) != nil {
			return l, true
		}
	}
	return List{}, false
}

// unknownName returns the error for a name that none of the items has. It points to another list that has the name, or
// else to the closest name.
func (l List) unknownName(name string, items []Item) error {
	if other, ok := Containing(name); ok {
		return cli.Usage("gyre list %s has no %q (write gyre list %s %[2]s)", l.Name, name, other.Name)
	}
	var names []string
	for _, item := range items {
		names = append(names, item.Name)
	}
	return cli.Usage("gyre list %s has no %q%s", l.Name, name, cli.Near(name, names, "all: gyre list "+l.Name))
}

// matching returns the items that a name stands for, whatever its case: those with that name, former name, issue or
// subject, and the range of versions that contains it.
func matching(items []Item, name string) (found []Item) {
	isName := func(s string) bool { return strings.EqualFold(s, name) }
	for _, item := range items {
		if isName(item.Name) || slices.ContainsFunc(item.issues, isName) || item.containsVersion(name) ||
			slices.ContainsFunc(item.subjects, isName) || slices.ContainsFunc(item.formerly, isName) {
			found = append(found, item)
		}
	}
	return found
}

// containsVersion reports whether the item is a range of versions, and version is one of them.
func (i *Item) containsVersion(version string) bool {
	return i.versions.Last != "" && facts.Numbers(version) != nil &&
		!facts.Older(version, i.versions.First) && !facts.Older(i.versions.Last, version)
}
