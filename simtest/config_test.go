package simtest

import (
	"reflect"
	"testing"
	"time"

	"gyre/sim"
)

func TestConfigHasTheDocumentedDefaults(t *testing.T) {
	want := Config{
		First: 1, Seeds: 100, Faults: []string{}, Directives: 12, Span: sim.Minute, Longest: 30 * sim.Second,
		Settle: 2 * sim.Minute, Relapses: 10, Link: sim.Link{Latency: 5 * sim.Millisecond}, Events: 1_000_000, Patience: time.Minute,
		Tail: 24, Budget: 500,
	}
	if got := (Config{Faults: []string{}}).withDefaults(); !reflect.DeepEqual(got, want) {
		t.Errorf("have %+v\nwant %+v", got, want)
	}
}
