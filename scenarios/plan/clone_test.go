package plan_test

import (
	"testing"

	"gyre/internal/ziti/testkit/plantest"
)

func TestCloneSharesNoRoutersOfAProgram(t *testing.T) {
	p := plantest.Parse(t, "# test: a program\ncluster controllers=1 routers=2\nsdk web via rtr1\nsettle 1m\n")
	p.Clone().SDKs[0].Via[0] = "rtr2"
	if via := p.SDKs[0].Via[0]; via != "rtr1" {
		t.Errorf("changing the clone moved the original's program to %s", via)
	}
}
