package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/overlay"
)

// warnIfOutdated returns a warning if a source file of a program has changed since the program was built, and otherwise
// "". The verdict is then about code that the user no longer has. A build with -trimpath does not say where its source
// is, and gets no warning.
func (p *Plan) warnIfOutdated(name string) string {
	executable := p.Executable(name)
	built, err := os.Stat(executable)
	if err != nil || kube.IsControlPlane(executable) {
		return ""
	}
	files, err := overlay.SourceFiles(executable)
	if err != nil {
		return ""
	}
	for _, file := range files {
		// The files of the module cache never change, whenever they were downloaded.
		if !filepath.IsAbs(file) || strings.Contains(file, "@v") {
			continue
		}
		if source, err := os.Stat(file); err == nil && source.ModTime().After(built.ModTime()) {
			return fmt.Sprintf("%s is older than its source %s: run gyre build again", name,
				cli.Printable(filepath.Base(file)))
		}
	}
	return ""
}
