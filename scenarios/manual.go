package scenarios

import (
	"path"
	"slices"
	"strings"
)

// AtPath returns the text of a scenario that the manual names by its path in the repository, such as
// scenarios/suspects/S24-twins.txt. So an installed command can run it without a clone. The path may also begin with
// docs, where earlier releases had these files.
func AtPath(name string) (text string, ok bool) {
	_, relative, ok := cutRoot(name)
	if !ok {
		return "", false
	}
	data, err := files.ReadFile(relative)
	return string(data), err == nil
}

// PathsIn returns the sorted paths that AtPath knows in a directory, such as scenarios/suspects.
func PathsIn(dir string) []string {
	root, relative, ok := cutRoot(dir)
	if !ok {
		return nil
	}
	entries, _ := files.ReadDir(relative) // A directory that does not exist has no scenarios.
	var names []string
	for _, entry := range entries {
		if !entry.IsDir() {
			names = append(names, path.Join(root, relative, entry.Name()))
		}
	}
	return names
}

// cutRoot splits a path after its first directory, and reports whether that has or once had the manual's scenarios.
func cutRoot(name string) (root, relative string, ok bool) {
	root, relative, ok = strings.Cut(path.Clean(name), "/")
	return root, relative, ok && slices.Contains([]string{"scenarios", "docs"}, root)
}
