package model

import (
	"strings"
	"testing"
)

func TestParseSwitchesTakesCuresAndSuspects(t *testing.T) {
	for text, want := range map[string]string{
		"":                   "",
		"order, sync":        "sync,order",
		"s11,idempotency,S1": "idempotency,S01,S11",
	} {
		set, err := ParseSwitches(text, MissingCure, SuspectFix)
		if got := set.String(); got != want || err != nil {
			t.Errorf("%q: got %s, %v; want %s", text, got, err, want)
		}
	}
	for _, text := range []string{"sync,", "S07", "11", "haste"} {
		if _, err := ParseSwitches(text, MissingCure, SuspectFix); err == nil || !strings.Contains(err.Error(), "idempotency, S01") {
			t.Errorf("%q: error %v, want one that lists the choices", text, err)
		}
	}
}

func TestVariantNeedsCanonicalNameAndMatchingRelease(t *testing.T) {
	for name, want := range map[string]bool{
		"reference-sync-order": true,
		"ziti-2.1.0+B24-S11":   true,
		"reference-order-sync": false,
		"ziti-2.1.0-sync":      false,
		"reference-S11":        false,
		"ziti-1.0.0+B24":       false,
		"ziti-2.1.0+B99":       false,
		"ziti-2.1.0-haste":     false,
	} {
		if a, ok := LookupAlgorithm(name); ok != want || ok && a.Name != name {
			t.Errorf("%s: found %v as %q, want %v", name, ok, a.Name, want)
		}
	}
}
