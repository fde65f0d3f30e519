package scaffold

import (
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// mainPackages returns the directories of a project's commands, in the places in which projects usually keep them.
// Those that are nearer to the root come first.
func mainPackages(project fs.FS) (dirs []string) {
	for _, pattern := range []string{"*.go", "cmd/*.go", "cmd/*/*.go"} {
		names, _ := fs.Glob(project, pattern) // the pattern is valid
		for _, name := range names {
			if dir := path.Dir(name); !slices.Contains(dirs, dir) && isMainFile(project, name) {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

// isMainFile reports whether a file has the function main of a command, and is no script for go generate.
func isMainFile(project fs.FS, name string) bool {
	text, err := fs.ReadFile(project, name)
	if err != nil || strings.HasSuffix(name, "_test.go") || strings.Contains(string(text), "//go:build ignore") {
		return false
	}
	f, err := parser.ParseFile(token.NewFileSet(), name, text, parser.PackageClauseOnly)
	return err == nil && f.Name.Name == "main" && strings.Contains(string(text), "\nfunc main()")
}

// packageFor returns which of the main packages in dirs is most likely that of a program which goes by one of the given
// names. It reports false if that is a guess.
func packageFor(dirs []string, names ...string) (dir string, isClear bool) {
	for _, name := range names {
		if i := slices.IndexFunc(dirs, func(dir string) bool { return path.Base(dir) == name }); i >= 0 {
			return dirs[i], true
		}
	}
	isScaffolded := dirs[0] == "." || dirs[0] == "cmd" // by kubebuilder, before and since its version 4
	return dirs[0], len(dirs) == 1 || isScaffolded
}

// imageFiles returns the files and directories of a project that the image of its Dockerfile has, unless they are
// programs or the whole project.
func imageFiles(project fs.FS, image *container) []mount {
	return slices.DeleteFunc(slices.Clone(image.mounts), func(m mount) bool {
		info, err := fs.Stat(project, m.source)
		return err != nil || m.source == "." || !info.IsDir() && info.Mode()&0o111 != 0
	})
}

// within returns the absolute path for a name in the directory dir.
func within(dir, name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(dir, name)
}
