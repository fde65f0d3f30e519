package rawnode

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// mistakes are edits of store.go. Each replaces the statements right by wrong, and want is a part of its finding.
var mistakes = []struct{ name, right, wrong, want string }{
	{"no ReadIndex", "s.node.ReadIndex(m.encode())",
		"if s.node.BasicStatus().RaftState == raft.StateLeader { s.answer(m.Request) }", "linearizable"},
	{"sends before saving", "s.save(rd)\n\t\ts.send(rd)", "s.send(rd); s.save(rd)", "needs: crash"},
	{"no deduplication", "s.lastSeq[r.Client] = r.Seq", "", "linearizable"},
	{"does not save the hard state", "s.env.Append(Record{State: rd.HardState})", "", "needs: crash"},
	{"reads before the index is applied", "return false", "", "linearizable"},
	{"answers a write when it is proposed", "s.waiting[m.Client] = m.Seq", "s.answer(m.Request)", "linearizable"},
	{"applies uncommitted entries", "s.apply(rd.CommittedEntries)", "s.apply(rd.Entries); s.apply(rd.CommittedEntries)",
		"linearizable"},
	{"does not apply the log after a restart", "s.node, err = raft.NewRawNode(config)",
		"state, _, _ := s.storage.InitialState(); s.applied = state.GetCommit(); config.Applied = s.applied; " +
			"s.node, err = raft.NewRawNode(config)", "linearizable"},
	{"trusts the lease of the leader", "config.ReadOnlyOption = raft.ReadOnlySafe",
		"config.ReadOnlyOption, config.CheckQuorum = raft.ReadOnlyLeaseBased, true", "linearizable"},
	{"does not save entries that replace others", "s.env.Append(Record{Entries: slices.Clone(rd.Entries)})",
		"last, _ := s.storage.LastIndex(); s.env.Append(Record{Entries: slices.DeleteFunc(slices.Clone(rd.Entries), " +
			"func(e *pb.Entry) bool { return e.GetIndex() <= last })})", "needs: crash"},
}

// TestMistakes runs TestStore, with the default flags, on a store that has one of the mistakes. It must find the first
// three, and miss at most two in all.
func TestMistakes(t *testing.T) {
	binary := buildWithMistakes(t)
	missed := 0
	for i, m := range mistakes {
		t.Run(m.name, func(t *testing.T) {
			cmd := exec.Command(binary, "-test.run=^TestStore$")
			cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "MISTAKE="+m.name)
			out, err := cmd.CombinedOutput()
			_, findings, _ := strings.Cut(strings.Join(strings.Fields(string(out)), " "), "Findings:")
			if err == nil || !strings.Contains(findings, m.want) {
				missed++
				t.Logf("missed: no finding has %q (%v)", m.want, err)
				if i < 3 || missed > 2 {
					t.Fail()
				}
			}
			t.Logf("%s of CPU time\n%s", cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime(), out)
		})
	}
}

// buildWithMistakes compiles the tests with a store whose mistake $MISTAKE selects.
func buildWithMistakes(t *testing.T) (binary string) {
	source, err := os.ReadFile("store.go")
	must(err)
	edits := []string{`"log"`, `"log"; "os"`}
	for _, m := range mistakes {
		if strings.Count(string(source), m.right) != 1 {
			t.Fatalf("store.go must have %q once", m.right)
		}
		edits = append(edits, m.right, fmt.Sprintf("if mistake == %q { %s } else { %s }", m.name, m.wrong, m.right))
	}
	edited := strings.NewReplacer(edits...).Replace(string(source)) + `var mistake = os.Getenv("MISTAKE")`
	dir := t.TempDir()
	store, overlay := filepath.Join(dir, "store.go"), filepath.Join(dir, "overlay.json")
	must(os.WriteFile(store, []byte(edited), 0o666))
	must(os.WriteFile(overlay, fmt.Appendf(nil, `{"Replace": {"store.go": %q}}`, store), 0o666))
	binary = filepath.Join(dir, "store.exe")
	if out, err := exec.Command("go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", binary).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return binary
}
