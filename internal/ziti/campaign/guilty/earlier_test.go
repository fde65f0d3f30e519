package guilty

import (
	"path/filepath"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/checkout"
)

func TestEarlierModelIsTheOneThatWasLastAccepted(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("GIT_CEILING_DIRECTORIES", filepath.Dir(dir))
	t.Setenv(baseVariable, "")
	expect := func(what string, want bool) {
		t.Helper()
		earlier, done := OpenEarlier(t.Context(), "")
		defer done()
		check.Equal(t, what+": it is compared", earlier != nil, want)
	}
	const edit = "echo // >>model/a.go; "
	shell(t, "echo module gyre >go.mod; mkdir -p cmd/gyre corpus model .ci; touch cmd/gyre/a corpus/baseline\n"+
		"echo package model >model/a.go")
	expect("no repository", false)
	shell(t, "git init -q; commit")
	expect("the commit of the baseline", false)
	shell(t, edit+"commit; touch README.md; commit")
	expect("an edit that is committed", true)

	check.Must(t, checkout.Accept("."))
	expect("an accepted edit", false)
	shell(t, edit)
	expect("a further edit", true)
	shell(t, "git checkout -q model; commit; echo >README.md; commit")
	expect("an acceptance that is committed", false)
	shell(t, edit+"commit; echo 2 >README.md; commit")
	expect("the next edit", true)

	shell(t, `git clone -q --depth 1 "file://$PWD" shallow`)
	t.Chdir("shallow")
	expect("a shallow clone", false)
	shell(t, edit)
	expect("an edit of a shallow clone", true)
	t.Setenv(baseVariable, "none")
	expect("GYRE_BASE=none", false)
}
