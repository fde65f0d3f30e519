package world

import (
	"slices"
	"testing"

	"gyre/internal/gosim/program/assertion"
	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
)

func TestCommandLineFillsInPlaceholders(t *testing.T) {
	w := newStubWorld(t, "host a runs ID={host}-{n} ./kv {dir} {history}\n1s upgrade a ./kv2\nsettle 1s")
	w.plan.Dir = "/scenarios"
	argv, env := w.commandLine(w.host("a"), 3, []string{"CLUSTER=x"})
	programtest.WantList(t, "arguments", argv, "./kv; /scenarios; history.jsonl")
	programtest.WantList(t, "end of the environment", env[len(env)-4:], "GYRE_HOST=a; GYRE_HOSTS=a; CLUSTER=x; ID=a-3")

	w.plan.Programs.HasSDK = true
	w.play("")
	programtest.WantList(t, "trace", w.trace, "1s a crash; 2s a start")
	if argv, env = w.commandLine(w.host("a"), 3, nil); argv[0] != "./kv2" || !slices.Contains(env, assertion.OutputEnv) {
		t.Errorf("after an upgrade, with the SDK: %q in %q", argv, env)
	}
}

func TestNewProcessAwaitsNoPowerLoss(t *testing.T) {
	h := newStubWorld(t, programtest.TwoServers).host("a")
	h.pendingPowerLoss = &harness.Directive{}
	if h.forgetPreviousProcess(); h.pendingPowerLoss != nil {
		t.Error("the power loss is still pending")
	}
}
