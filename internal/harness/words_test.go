package harness_test

import (
	"strings"
	"testing"

	"gyre/internal/harness"
)

func TestWordsToleratesSpacingAndTypography(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{"5s crash n1 for=3s", "5s|crash|n1|for=3s"},
		{"5s crash n1 # a power cut", "5s|crash|n1"},
		{"5s crash n1#2", "5s|crash|n1#2"},
		{"90 s  crash n1", "90s|crash|n1"},
		{"1.5 min crash n1", "1.5min|crash|n1"},
		{"5s crash n1 for=1 min after=3", "5s|crash|n1|for=1min|after=3"},
		{"5s crash n1 for= s", "5s|crash|n1|for=|s"},
		{"settle 20 minutes", "settle|20minutes"},
		{"5s grow n1 3", "5s|grow|n1|3"},
		{"5s cut n1 <-> n2 for=3s", "5s|cut|n1<->n2|for=3s"},
		{"5s cut n1 -> n2, n2-> n3", "5s|cut|n1->n2,|n2->n3"},
		{"5s cut n1→n2,n2 ↔ n3,n3<→n4,n4<–>n5", "5s|cut|n1->n2,n2<->n3,n3<->n4,n4<->n5"},
		{"5s\u00a0read–only n1", "5s|read-only|n1"},
		{"5s crash n1 ->", "5s|crash|n1->"},
		{"# nothing", ""},
		{"", ""},
	} {
		if have := strings.Join(harness.Words(c.line), "|"); have != c.want {
			t.Errorf("%q is %s, want %s", c.line, have, c.want)
		}
	}
}
