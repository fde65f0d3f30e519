package program

import (
	"testing"

	"gyre/internal/testkit/programtest"
)

func TestRoleBelongsToTheLastHostThatClaimedItWhileThatRuns(t *testing.T) {
	for _, c := range []struct{ faults, script, want string }{
		{"", "1s a | follows", ""},
		{"", "1s a | leads; 2s b | leads", "5s b typed go 1"},
		{"", "1s a | leads; 2s b exit status 0", "5s a typed go 1"},
		{"3s start a", "1s a | leads; 2s a exit status 0", ""},
		{"2s crash a for=1s", "1s a | leads", ""},
	} {
		w := newStubWorld(t, "host a,b runs ./kv\nrole leader says leads\n"+c.faults+"\n5s tell leader go 1\nsettle 1s")
		w.play(c.script)
		programtest.WantList(t, c.script+" "+c.faults, w.received, c.want)
	}
}
