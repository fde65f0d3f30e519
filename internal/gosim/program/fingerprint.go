package program

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"gyre/internal/gosim/kube"
)

// fingerprint returns a hash of the files that a run depends on besides its scenario: the executables, the hosts'
// initial files and the manifests. It depends on their contents alone, so that it survives a fresh checkout and a build
// that changes nothing.
func (p *Plan) fingerprint() string {
	sum := sha256.New()
	for _, name := range p.programNames() {
		if path := p.executable(name); !kube.IsControlPlane(path) { // which is large, and Gyre's own
			hashTree(sum, path)
		}
	}
	if p.Files != "" {
		hashTree(sum, p.path(p.Files))
	}
	if p.HasCluster() {
		for _, name := range p.cluster().install {
			hashTree(sum, p.path(name))
		}
		for _, c := range p.cluster().copies {
			hashTree(sum, p.path(c.source))
		}
		for _, d := range p.workload() {
			hashTree(sum, p.path(d.Word))
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:16])
}

// hashTree writes the names and the contents of the files at or below root to sum. It skips what it cannot read, which
// a run reports.
func hashTree(sum io.Writer, root string) {
	if target, err := filepath.EvalSymlinks(root); err == nil {
		root = target
	}
	_ = filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			fmt.Fprintf(sum, "%q %d\n", path[len(root):], info.Size())
			if file, err := os.Open(path); err == nil {
				_, _ = io.Copy(sum, file)
				file.Close()
			}
		}
		return nil
	})
}
