package subject

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
)

// SplitPattern returns the directory of an argument, and whether it is a pattern such as ./..., which follows the
// rules of the go command.
func SplitPattern(arg string) (dir string, isPattern bool) {
	if dir, ok := strings.CutSuffix(filepath.ToSlash(arg), "/..."); ok {
		return filepath.FromSlash(cmp.Or(dir, "/")), true
	}
	return arg, false
}

// IsDirectory reports whether path names a directory.
func IsDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// ModuleRoot returns the absolute directory of the module that contains dir, or "".
func ModuleRoot(dir string) string {
	dir, err := filepath.Abs(dir)
	for ; err == nil; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		if dir == filepath.Dir(dir) {
			break
		}
	}
	return ""
}

// OtherModule returns the root of the module that contains dir, unless the go command finds that from the working
// directory.
func OtherModule(dir string) string {
	if root := ModuleRoot(dir); root != ModuleRoot(".") {
		return root
	}
	return ""
}

// GoPattern returns an argument as the go command needs it, if that runs in module, or else in the working directory.
func GoPattern(arg, module string) string {
	dir, isPattern := SplitPattern(arg)
	if !IsDirectory(dir) { // It is an import path.
		return arg
	}
	from, _ := filepath.Abs(module)
	to, _ := filepath.Abs(dir)
	rel, err := filepath.Rel(from, to)
	if err != nil {
		return arg
	}
	pattern := filepath.ToSlash(rel)
	if filepath.IsLocal(rel) && rel != "." {
		pattern = "./" + pattern
	}
	if isPattern {
		pattern += "/..."
	}
	return pattern
}
