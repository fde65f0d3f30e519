package scaffold

import (
	"cmp"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"slices"
	"strconv"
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

// imageCopies returns the source and the target of each file or directory that the last stage of a project's Dockerfile
// copies from the project, directly or through earlier stages, unless that is a program.
func imageCopies(project fs.FS) [][2]string {
	text, _ := fs.ReadFile(project, "Dockerfile")                      // a project need not have one
	stage, stages, count := &imageStage{}, map[string]*imageStage{}, 0 // by name and by number
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\\\n", " ")) {
		words := strings.Fields(line)
		if len(words) < 2 {
			continue
		}
		switch verb, target := strings.ToUpper(words[0]), words[len(words)-1]; {
		case verb == "FROM":
			stage = &imageStage{workDir: "/"}
			stages[strings.ToLower(target)], stages[strconv.Itoa(count)] = stage, stage
			count++
		case verb == "WORKDIR":
			stage.workDir = within(stage.workDir, target)
		case verb == "COPY" && !strings.Contains(target, "$"):
			locate := path.Clean
			for _, word := range words[1 : len(words)-1] {
				if name, ok := strings.CutPrefix(word, "--from="); ok {
					locate = cmp.Or(stages[strings.ToLower(name)], &imageStage{}).origin
				} else {
					stage.add(project, locate(word), target)
				}
			}
		}
	}
	return slices.DeleteFunc(stage.copies, func(c [2]string) bool { return c[0] == "." })
}

// An imageStage is a stage of a Dockerfile.
type imageStage struct {
	workDir string
	copies  [][2]string // each a path in the project, and where the stage has it
}

// add records a COPY, unless its source is a program or no part of the project.
func (s *imageStage) add(project fs.FS, source, target string) {
	info, err := fs.Stat(project, source)
	switch {
	case err != nil || !info.IsDir() && info.Mode()&0o111 != 0:
	case !info.IsDir() && (strings.HasSuffix(target, "/") || target == "."):
		s.copies = append(s.copies, [2]string{source, path.Join(within(s.workDir, target), path.Base(source))})
	default:
		s.copies = append(s.copies, [2]string{source, within(s.workDir, target)})
	}
}

// origin returns the path in the project from which the stage has a file, or "".
func (s *imageStage) origin(name string) string {
	for _, c := range slices.Backward(s.copies) {
		if rest, ok := strings.CutPrefix(within("/", name)+"/", strings.TrimSuffix(c[1], "/")+"/"); ok {
			return path.Join(c[0], rest)
		}
	}
	return ""
}

// within returns the absolute path for a name in the directory dir.
func within(dir, name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(dir, name)
}
