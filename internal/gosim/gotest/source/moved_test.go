package source

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/check"
)

func TestCauseOfAnEarlierReleaseFollowsOnlyItsOwnPackage(t *testing.T) {
	for _, c := range []struct {
		name, module, dirs, test string
		saved, now               string // the qualified names
		want                     bool
	}{
		{"unchanged", "m", "poll stream", "TestA", "m/poll.(*T).Close", "m/poll.(*T).Close", true},
		{"moved", "m", "internal/poll", "TestA", "m/poll.(*T).Close", "m/internal/poll.(*T).Close", true},
		{"a new major version", "a.b/m/v2", ". poll", "TestA", "a.b/m.T.Close", "a.b/m/v2.T.Close", true},
		{"a new host", "c.d/m.go", ".", "TestA", "a.b/m.go.f", "c.d/m.go.f", true},
		{"outside a function", "m/v2", "poll", "TestA", "m/poll/a.go", "m/v2/poll/a.go", true},
		{"another name", "m", "poll stream", "TestA", "m/poll.f", "m/stream.f", false},
		{"deleted", "m", "stream", "TestA", "m/poll.f", "m/stream.f", false},
		{"a namesake", "m", "a/poll b/poll", "TestA", "m/a/poll.f", "m/b/poll.f", false},
		{"deleted with its test", "m", "b/poll", "TestGone", "m/a/poll.f", "m/b/poll.f", false},
		{"two candidates", "m", "b/poll c/poll", "TestA", "m/a/poll.f", "m/b/poll.f", false},
	} {
		p := &Tree{ModuleDir: t.TempDir(), ModulePath: c.module, TestNames: []string{"TestA"}}
		for dir := range strings.FieldsSeq(c.dirs) {
			check.Must(t, os.MkdirAll(filepath.Join(p.ModuleDir, dir), 0o777))
			check.Must(t, os.WriteFile(filepath.Join(p.ModuleDir, dir, "a.go"), nil, 0o666))
		}
		for kind, codes := range map[string][]string{"panic": {`f("x and poll.f")`}, "data race": {"n++", "return n"}} {
			now, places := finding.Cause{Notation: finding.OfTest, Kind: kind}, []string{}
			for _, code := range codes {
				now.Places = append(now.Places, finding.Place{Function: "poll.f", Legacy: c.now, Code: code})
				places = append(places, c.saved+": "+code)
			}
			record, _, err := finding.Split("cause: " + kind + " in " + strings.Join(places, " and "))
			check.Must(t, err)
			saved := p.FollowMoves(record.Cause, c.test)
			check.Equal(t, c.name+", "+kind, []any{saved.Covers(now), saved.ID()}, []any{c.want, record.Cause.ID()})
		}
	}
}
