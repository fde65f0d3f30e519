package simtest

import (
	"fmt"
	"strings"
	"testing"
)

func TestClusterRefusesUnusableOperations(t *testing.T) {
	for _, c := range []struct {
		name  string
		below int
		want  string
	}{
		{"put", 0, "below must be positive"},
		{"scale up", 2, "one non-empty word"},
		{"settle", 2, "reserved"},
	} {
		t.Run(c.name, func(t *testing.T) {
			defer func() {
				if have := fmt.Sprint(recover()); !strings.Contains(have, c.want) {
					t.Errorf("Op panics with %s, want %q", have, c.want)
				}
			}()
			new(Cluster).Op(c.name, c.below, func(int) {})
		})
	}
}
