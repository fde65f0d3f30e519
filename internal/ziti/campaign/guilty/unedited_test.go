package guilty

import (
	"os"
	"path/filepath"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/checkout"
)

func TestOnlyTheAcceptedModelWithItsOwnBaselineIsUnedited(t *testing.T) {
	root := t.TempDir()
	write := func(name, text string) {
		check.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o777))
		check.Must(t, os.WriteFile(filepath.Join(root, name), []byte(text), 0o666))
	}
	write("go.mod", "module gyre\n")
	write("model/model.go", "package model\n")
	for _, name := range []string{"cmd/gyre/main.go", "corpus/baseline", "other/baseline", checkout.AcceptedFile} {
		write(name, "")
	}
	check.Must(t, checkout.Accept(root))
	t.Chdir(root)
	t.Setenv(baseVariable, "")
	own := &baseline.Baseline{Path: "corpus/baseline"}
	check.Equal(t, "the checkout's baseline", IsUnedited(own), true)
	check.Equal(t, "another baseline", IsUnedited(&baseline.Baseline{Path: "other/baseline"}), false)
	check.Equal(t, "no baseline", IsUnedited(nil), false)

	t.Setenv(baseVariable, "none")
	check.Equal(t, "with a base that the user names", IsUnedited(own), false)
	t.Setenv(baseVariable, "")
	write("model/model.go", "package model // edited\n")
	check.Equal(t, "after an edit", IsUnedited(own), false)
}
