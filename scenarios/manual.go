package scenarios

import (
	"path"
	"strings"
)

// root is the directory of this package in the repository.
const root = "scenarios/"

// AtPath returns the text of a scenario that the manual names by its path in the repository, such as
// scenarios/suspects/S24-twins.txt. So an installed command can run it without a clone.
func AtPath(name string) (text string, ok bool) {
	relative, ok := strings.CutPrefix(path.Clean(name), root)
	if !ok {
		return "", false
	}
	data, err := files.ReadFile(relative)
	return string(data), err == nil
}

// PathsIn returns the sorted paths that AtPath knows in a directory, such as scenarios/suspects.
func PathsIn(dir string) []string {
	relative, ok := strings.CutPrefix(path.Clean(dir), root)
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
