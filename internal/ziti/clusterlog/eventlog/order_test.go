package eventlog

import (
	"testing"
	"time"
)

func TestOrderIsJudgedByIndexIfBothChangesHaveOne(t *testing.T) {
	for _, c := range []struct {
		first, second uint64 // indexes
		later         time.Duration
		backwards     uint64
	}{
		{2, 1, 1, 1}, {1, 2, -1, 0}, {1, 1, -1, 0}, {0, 1, -1, 1}, {1, 0, -1, 1}, {1, 0, 1, 0}, {0, 0, 0, 0},
	} {
		var o orderStats
		at := time.Unix(1000, 0)
		o.add(&Event{Kind: Created, ID: "a", Index: c.first, Time: at})
		o.add(&Event{Kind: RouterOnline})
		o.add(&Event{Kind: Created, ID: "b", Index: c.second, Time: at.Add(c.later)})
		if o.changes != 2 || o.backwards != c.backwards {
			t.Errorf("%+v: got %+v", c, o)
		}
	}
}

func TestFileIsSortedIfOverAQuarterOfItGoesBackwards(t *testing.T) {
	reversed := orderStats{changes: 7, backwards: 2}
	for i, c := range []struct {
		file                *File
		disordered, jumbled bool
	}{
		{&File{order: orderStats{changes: 2, backwards: 1}}, false, false},
		{&File{order: orderStats{changes: 8, backwards: 2}}, false, false},
		{&File{order: reversed, Events: sortMax}, true, true},
		{&File{order: reversed, Events: sortMax + 1}, true, false},
		{&File{order: reversed, Name: "-", readOnce: true}, true, false},
		{&File{Bad: []Bad{{Reason: ErrBackwards}}}, false, true},
		{&File{Bad: []Bad{{Reason: ErrForeign}}}, false, false},
	} {
		if d, j := c.file.Disordered(), c.file.Jumbled(); d != c.disordered || j != c.jumbled {
			t.Errorf("case %d: disordered %t, jumbled %t", i, d, j)
		}
	}
}
