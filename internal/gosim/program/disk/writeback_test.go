package disk

import "testing"

func TestWhatSyncsAndTimeMakeDurable(t *testing.T) {
	const written, replaced = "create a; write a hi; ", "create a; write a new; rename a old; "
	const rewritten, nothing = "resize old 0; write old new; ", "old=OLD"
	for _, c := range []struct{ operations, ext4, strict string }{
		{written + "sync a", "a=hi old=OLD", nothing},
		{written + "sync .", "a= old=OLD", "a= old=OLD"},
		{written + "sync old", "a= old=OLD", nothing},
		{written + "sync", "a=hi old=OLD", "a=hi old=OLD"},
		{written + "write old new; fail-sync a; sync", "a= old=new", "a= old=new"},
		{written + "rename a b; sync .", "b= old=OLD", "b= old=OLD"},
		{replaced + "sync .", "old=new", "old="},
		{"write old x; " + written + "create b; rename b a; sync .", "a= old=OLD", "a= old=OLD"},
		{rewritten + "sync .", "old=", nothing},
		{rewritten + "close old; sync .", "old=new", nothing},
		{rewritten + "close old; write old NEW; close old; sync .", "old=new", nothing},
		{"resize old 2; write old x; close old; sync .", "old=OL", nothing},
		{"write old x; resize old 0; sync .; sync old", "old=", "old="},
		{"write old x; resize old 1; sync .; sync old", "old=x", "old=x"},
		{written + "resize old 0; sync .; sync a", "a=hi old=", "a=hi old=OLD"},
		{"write old longer; resize old 3; sync old", "old=lon", "old=lon"},
		{"write old longer; resize old 3; sync .; sync old", "old=lon", "old=lon"},
		{"resize old 1; fail-sync old; sync old", "old=O", "old=O"},
		{"write old x; wait 1m; fail-sync old", "old=xLD", nothing},
		{"write old x; wait 29s; resize old 0; write old new; wait 1s; writeback; sync old", "old=new", "old=new"},

		{written + "wait 4999ms", nothing, nothing},
		{written + "wait 5s", "a= old=OLD", nothing},
		{written + "wait 29999ms", "a= old=OLD", nothing},
		{written + "wait 30s", "a=hi old=OLD", nothing},
		{"wait 9s; " + written + "wait 1s; create b; wait 4s", "a= old=OLD", nothing},
		{"write old 1; create a; wait 1s; write old 2; wait 29s", "a= old=2LD", nothing},
		{"write old 1; wait 30s; write old 2", "old=2LD", nothing},
		{"write old 1; wait 31s; write old 2; wait 29s", "old=1LD", nothing},
		{"resize old 9; wait 9s; write old x; resize old 3; wait 29s", nothing, nothing},
		{replaced + "wait 4s", nothing, nothing},
		{replaced + "wait 5s", "old=new", nothing},
	} {
		for strict, want := range map[bool]string{false: c.ext4, true: c.strict} {
			d := diskAfter(t, strict, c.operations)
			if err := d.Writeback(); err != nil {
				t.Fatal(err)
			}
			dirty := 0
			for _, change := range d.journal {
				dirty += len(change.data)
			}
			if d.dirtyBytes != dirty {
				t.Errorf("%s, strict: %t: %d bytes count as dirty, want %d", c.operations, strict, d.dirtyBytes, dirty)
			}
			if got, _ := cutPower(t, d, ""); got != want {
				t.Errorf("%s, strict: %t: have %q, want %q", c.operations, strict, got, want)
			}
		}
	}
}

func TestFindingsOfEarlierReleasesHaveNoWriteback(t *testing.T) {
	d := diskAfter(t, false, "write old new; wait 1h")
	d.NoWriteback = true
	d.orderBeforeCommit(d.root.names["old"])
	if err := d.Writeback(); err != nil || len(d.journal) != 1 || d.journal[0].ordered {
		t.Errorf("%v; the journal is %+v", err, d.journal)
	}
}
