package checkout

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/safefile"
)

// AcceptedFile has the hash of the model that .ci/update has last accepted. It changes with each accepted model, so its
// history says which commit has that one.
const AcceptedFile = ".ci/accepted-model"

// IsAccepted reports whether the checkout at root has the model that was last accepted, committed or not.
func IsAccepted(root string) bool {
	hash, err := hashOfModel(root)
	accepted, _ := os.ReadFile(filepath.Join(root, AcceptedFile)) // Without the file, no model is accepted.
	return err == nil && string(bytes.TrimSpace(accepted)) == hash
}

// Accept makes the model of the checkout at root the one with which searches compare later edits.
func Accept(root string) error {
	hash, err := hashOfModel(root)
	if err != nil {
		return err
	}
	return safefile.Replace(filepath.Join(root, AcceptedFile), hash+"\n")
}

// hashOfModel ignores the carriage returns of a checkout on Windows.
func hashOfModel(root string) (string, error) {
	texts, err := readModel(os.DirFS(root))
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		fmt.Fprintf(sum, "%s %x\n", name, sha256.Sum256(bytes.ReplaceAll(texts[name], []byte("\r"), nil)))
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), err
}
