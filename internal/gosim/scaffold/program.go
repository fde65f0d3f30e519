package scaffold

import (
	"io/fs"
	"path"
	"slices"
)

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
