package assertion

import (
	"go/parser"
	"testing"
)

func TestCallsOfTheSDKDeclareAssertions(t *testing.T) {
	for source, want := range map[string]string{
		`sdk.Always(ok, "m", nil)`:              "Always: m",
		`sdk.AlwaysOrUnreachable(ok, "m", nil)`: "AlwaysOrUnreachable: m",
		`sdk.SometimesLessThan(n, 3, "m", nil)`: "Sometimes: m",
		`sdk.Reachable(message, nil)`:           "",
		`sdk.AssertRaw(ok, "m")`:                "",
		`assert.Always(ok, "m", nil)`:           "",
		`s.sdk.Always(ok, "m", nil)`:            "",
		`Always(ok, "m", nil)`:                  "",
		`sdk.Always`:                            "",
	} {
		expr, err := parser.ParseExpr(source)
		if a, ok := parseAssertCall(expr, "sdk"); err != nil || ok != (want != "") || ok && a.String() != want {
			t.Errorf("%s: %v, %t, %v; want %q", source, a, ok, err, want)
		}
	}
}
