package explanation

import (
	"strings"
	"testing"

	"gyre/scenarios/plan"
)

func TestTooManyDeletesAreExplainedByTheirReasons(t *testing.T) {
	p, err := plan.Parse("deletes", `cluster controllers=1 routers=1
service web on rtr1 terminators=2
sdk app via routers x=5 client=sdk-golang
1m unbind app on sdk1
2m restart rtr1
4m delete web on rtr1
5m host db on rtr1
settle 1m`)
	if err != nil {
		t.Fatal(err)
	}
	text := reportOf(&Failure{Algorithm: "ziti-2.1.0", Sign: "keeps-terminators", Plan: p}, 200)
	for _, want := range []string{
		"(denied), the first of 5\n", "finds that the router does not host", "commits the operator's delete",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from\n%s", want, text)
		}
	}
	if strings.Contains(text, "the create") {
		t.Errorf("creates are no reason for a delete:\n%s", text)
	}
}
