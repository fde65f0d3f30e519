package source

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"gyre/internal/testkit/check"
)

func TestStatementsAroundALine(t *testing.T) {
	const code = `package p
func f() {
	mu.Lock()
	defer mu.Unlock()
	n++
	if !assert(t) {
		t.FailNow()
	}
	if t.Failed() {
		t.FailNow()
	}
	other.Lock()
	other.Unlock()
	if n > 1 {
		t.Error(n)
		t.FailNow()
	}
	mu.Lock()
	if m == nil { m = map[int]int{} }
	m[n]++
}
`
	p := &Tree{Dir: t.TempDir()}
	p.ModuleDir = p.Dir
	file := filepath.Join(p.Dir, "p.go")
	check.Must(t, os.WriteFile(file, []byte(code), 0o666))
	at := func(line int) string { return fmt.Sprint(file, ":", line) }
	for line, want := range map[int]int{3: 5, 5: 0, 12: 0, 18: 20, 99: 0} {
		check.Equal(t, fmt.Sprint("protected by ", line), p.ProtectedLine(at(line)), want)
	}
	for line, want := range map[int]bool{10: true, 7: false, 16: false} {
		check.Equal(t, fmt.Sprint(line, " is conditional"), p.IsConditionalOnFailure(at(line)), want)
	}
	for lines, want := range map[[2]int]bool{{15, 16}: true, {6, 7}: true, {7, 16}: false, {16, 15}: false} {
		check.Equal(t, fmt.Sprint(lines, " follow"), p.FollowsInBlock(at(lines[0]), at(lines[1])), want)
	}
}

func TestLineOfACase(t *testing.T) {
	const code = `package p
func f() {
	select {
	case <-a:
	case b <- g(
		1):
		select {
		case <-c:
			n++
		default:
			n--
		}
	case <-d: n++
	default:
		n++ }
	n++
}
`
	p := &Tree{Dir: t.TempDir()}
	p.ModuleDir = p.Dir
	file := filepath.Join(p.Dir, "p.go")
	check.Must(t, os.WriteFile(file, []byte(code), 0o666))
	at := func(line int) string { return fmt.Sprint(file, ":", line) }
	for _, c := range []struct{ line, index, want int }{
		{3, 0, 5}, {3, 1, 13}, {3, 2, 4}, {3, -1, 14}, {8, 0, 8}, {8, -1, 10}, {7, 0, 8}, {3, 3, 0}, {16, 0, 0},
	} {
		check.Equal(t, fmt.Sprint(c), p.CaseLine(at(c.line), c.index), c.want)
	}
}
