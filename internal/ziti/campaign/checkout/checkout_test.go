package checkout

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"gyre"
	"gyre/internal/testkit/check"
)

func TestProgramHasAllOfTheModelThatItWasBuiltFrom(t *testing.T) {
	root, err := Root()
	check.Must(t, err)
	if files, err := Differences(gyre.ModelSource, os.DirFS(root)); err != nil || len(files) > 0 {
		t.Errorf("source.go does not embed %v (%v)", files, err)
	}
}

func TestOnlyFilesThatAreCompiledIntoTheModelDiffer(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	built := fstest.MapFS{"model/edited.go": file("a"), "checker/gone.go": file(""), "sim/same.go": file("a\n")}
	tree := fstest.MapFS{
		"model/edited.go": file("b"), "scenarios/play/new.go": file(""), "sim/same.go": file("a\r\n"),
		"model/a_test.go": file(""), "model/README.md": file(""), "model/.#edited.go": file(""),
		"model/testdata/a.go": file(""), "cmd/gyre/main.go": file(""),
	}
	files, err := Differences(built, tree)
	check.Must(t, err)
	check.Equal(t, "differences", strings.Join(files, " "), "checker/gone.go model/edited.go scenarios/play/new.go")
}

func TestPackagesOfTheModelFollowFromItsImports(t *testing.T) {
	tree := func(edit string) fstest.MapFS {
		importing := func(dir string) *fstest.MapFile {
			return &fstest.MapFile{Data: []byte("package p\nimport \"" + importPrefix + dir + "\"\n")}
		}
		edited := &fstest.MapFile{Data: []byte("package p\n" + edit)}
		return fstest.MapFS{
			"checker/deep/a.go": importing("internal/direct"), "internal/direct/a.go": importing("internal/a/indirect"),
			"model/a_test.go": importing("internal/tested"), "internal/direct/b.go": edited,
			"internal/a/indirect/a.go": edited, "internal/direct/below/a.go": edited, "internal/tested/a.go": edited,
		}
	}
	files, err := Differences(tree(""), tree("// An edit."))
	check.Must(t, err)
	check.Equal(t, "differences", files, []string{"internal/a/indirect/a.go", "internal/direct/b.go"})
	check.Equal(t, "an imported package is of the model", IsModel("internal/zitibase/wanted/new.go"), true)
	check.Equal(t, "another embedded package is", IsModel("internal/gocmd/gocmd.go"), false)
}
