package alias

import (
	"reflect"
	"testing"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// The events are hidden one after the other, so later ones see the aliases of earlier ones.
func TestHideReplacesEveryNameConsistently(t *testing.T) {
	type event = eventlog.Event
	names := New()
	for i, c := range [][2]event{
		{
			{Controller: "c", File: "f", Quote: "secret", Entity: "terminators", ID: "t", Address: "h:80", Version: "v1",
				Terminator: eventlog.Terminator{Service: "s", Router: "r", Host: "app", Instance: "i", Called: "web"},
				Author:     eventlog.Author{Type: "router", ID: "r2", Name: "east"}},
			{Controller: "controller-1", File: "file-1", Entity: "terminators", ID: "terminator-1", Address: "machine-1:80",
				Version: "v1", Terminator: eventlog.Terminator{
					Service: "service-1", Router: "router-1", Host: "identity-1", Instance: "instance-1", Called: "service-1",
				},
				Author: eventlog.Author{Type: "router", ID: "router-2", Name: "router-2"}},
		},
		{
			{Entity: "peer", ID: "c2", Address: "h", Terminator: eventlog.Terminator{Service: "s", Host: eventlog.AnyProgram}},
			{Entity: "peer", ID: "controller-2", Address: "machine-1",
				Terminator: eventlog.Terminator{Service: "service-1", Host: eventlog.AnyProgram}},
		},
		{
			{Entity: "identities", Name: "ann", Author: eventlog.Author{ID: "bob"}},
			{Entity: "identities", Name: "identity-2", Author: eventlog.Author{ID: "identity-3"}},
		},
	} {
		got := c[0]
		(*Names)(nil).Hide(&got)
		if !reflect.DeepEqual(got, c[0]) {
			t.Errorf("event %d: nil names changed it to %+v", i, got)
		}
		names.Hide(&got)
		if !reflect.DeepEqual(got, c[1]) {
			t.Errorf("event %d:\ngot  %+v\nwant %+v", i, got, c[1])
		}
	}
}
