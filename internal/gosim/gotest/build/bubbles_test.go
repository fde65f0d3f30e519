package build

import (
	"os"
	"path/filepath"
	"testing"
)

// TestBubbleOpenersFollowHelpers checks that a test counts as opening a bubble if it does so through helpers or a
// table.
func TestBubbleOpenersFollowHelpers(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a_test.go")
	text := `package a
import ("testing"; st "testing/synctest")
func TestDirect(t *testing.T) { st.Test(t, nil) }
func TestHelper(t *testing.T) { helper(t) }
func TestTable(t *testing.T) { for _, f := range table { f(t) } }
func TestPlain(t *testing.T) { plain() }
func helper(t *testing.T) { more(t) }
func more(t *testing.T) { st.Test(t, nil) }
func plain() {}
var table = []func(*testing.T){helper}
`
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	files, err := parseFiles([]string{file})
	if err != nil {
		t.Fatal(err)
	}
	got := bubbleOpeners(files, map[string]bool{"testing/synctest": true})
	for name, want := range map[string]bool{
		"TestDirect": true, "TestHelper": true, "TestTable": true, "TestPlain": false,
	} {
		if got[name] != want {
			t.Errorf("%s: %v", name, got[name])
		}
	}
}
