package openziti_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

// TestCheckOrdinary: what people paste from ordinary logs gets an answer with a cause, and no accusation beyond what it
// proves.
func TestCheckOrdinary(t *testing.T) {
	longtest.BeforeMerge(t, "it checks many logs")
	t.Parallel()
	var router string
	for i := range 8 {
		for _, step := range []struct{ after, text string }{
			{"1.000", "{routerId=[r1] service=[web] terminatorId=[t%d]} sending create tunnel terminator v2 request"},
			{"1.020", "{lifetime=[20ms] terminatorId=[t%d] routerId=[r1]} terminator established"},
			{"1.900", "{ctrlId=[ctl1] terminatorId=[t%d]} remove terminator succeeded"},
		} {
			router += fmt.Sprintf("[%4d%s]    INFO ziti/router/xgress_edge_tunnel.x: "+step.text+"\n", i, step.after[1:], i)
		}
	}
	var updates string // of a service that ten programs host, each replaced in its turn
	for i := range 100 {
		updates += fmt.Sprintf("[%8.3f]    INFO ziti/controller.x: {routerId=[r1] terminatorIds=[[t%d]]} removed terminators\n"+
			"[%8.3f]    INFO ziti/controller.x: {routerId=[r1] terminatorId=[t%d] serviceId=[web]} created terminator\n",
			float64(i)/2, i-10, float64(i)/2+0.1, i)
	}
	both := "" // the same beside a program that has run for longer
	for i, line := range strings.SplitAfter(strings.TrimSpace(router), "\n") {
		both += "ziti-router-1  | " + line + fmt.Sprintf("ziti-controller-1  | [%8.3f] WARNING ziti/x: no controller available\n",
			900+float64(i)/4)
	}
	const refused = `[  12.%s]   ERROR ziti/controller/handler_edge_ctrl.(*baseRequestHandler).returnError [ch{r1}]: ` +
		`{operation=[create.circuit] error=[service s7 has no terminators] routerId=[r1]} responded with error` + "\n"
	for _, c := range []struct {
		name, log, want string
		code            int
	}{
		{"a client is refused, as the controller and the router write", strings.Replace(refused, "%s", "100", 1) +
			strings.Replace(refused, "%s", "104", 1), `s7: no terminator since 00:00:12; clients were told once`, command.ExitViolated},
		{"a router's terminator spins", router, "web at r1: created and deleted 7 times in 6 s since 00:00:00", command.ExitViolated},
		{"ten programs are updated again and again", updates, "does not show who edits services and policies, when routers " +
			"connect, when the application stops and starts to listen and which programs host it", command.ExitInconclusive},
		{"two programs in one log", both, "web at r1: created and deleted 7 times in 6 s since 00:15:00", command.ExitViolated},
		{"it was long ago", strings.Replace(refused, "%s", "100", 1) +
			"[4000.000] WARNING ziti/controller/raft.x: cluster running without leader for longer\n",
			`(NO_TERMINATORS); the log does not show whether it has got one since then`, command.ExitInconclusive},
		{"it has come since", strings.Replace(refused, "%s", "100", 1) +
			"[  13.000]    INFO ziti/controller.x: {routerId=[r1] terminatorId=[t1] serviceId=[s7]} created terminator\n",
			`No terminator oscillates in these text logs`, command.ExitInconclusive},
		{"a tunneler says when it started", "(7)[    0.010]    INFO ziti-sdk:utils.c:165 ziti_log_init() Ziti C SDK version 1.9.1 " +
			"starting at (2025-10-17T17:38:33.123)\n(7)[   60.010]   ERROR ziti-sdk:connect.c:1 reason=service s7 has no terminators\n",
			"s7: no terminator since 17:39:33;", command.ExitViolated},
		{"another instance", "[ 7.100] ERROR ziti-sdk:connect.c:941 connect_reply_cb() reason=service s7 has no terminators for " +
			"instanceId web-3\n", `none of the instance that the client asked for`, command.ExitInconclusive},
		{"a part of a line", `"msg":"updated state","newState":3,"reason":"post-create inspect timed out"`, `Fixed in v2.0.1`, command.ExitInconclusive},
		{"a crash", "panic: timelineId initialization attempted after startup\n\ngoroutine 57 [running]:\nmain.main()\n",
			`gyre check --print-config`, command.ExitInconclusive},
		{"another program", `{"level":"error","msg":"login refused: invalid session"}` + "\n",
			"The text does not name OpenZiti. If one of its programs wrote it:", command.ExitInconclusive},
		{"the long log of another program", strings.Repeat("listening\n", 60) + `{"level":"error","msg":"invalid session"}` + "\n",
			"no event", command.ExitBadUsage},
		{"other things", "[ 1.200] INFO ziti/router.(*xlinkAccepter).Accept: accepted new link [l/x]\n",
			`does not mention terminators`, command.ExitBadUsage},
		{"enrollment", "(7)[ 0.178] ERROR ziti-sdk:ziti_enroll.c:66 verify_controller_jwt() failed to verify JWT signature\n",
			`may or may not matter: failed to verify JWT signature`, command.ExitInconclusive},
		{"a tunneler under journald", "Nov 10 11:22:50 host ziti-edge-tunnel[28]: (28)[ 0.000] ERROR ziti-edge-tunnel:x.c:61 load() no " +
			"permission\n", `matter: no permission`, command.ExitInconclusive},
		{"a program that uses OpenZiti", "[449248.524]   ERROR zrok/controller.(*enableHandler).Handle: Post \"https://c\" failed\n",
			`matter: Post "https://c" failed`, command.ExitInconclusive},
		{"another SDK", "[ 0.566] ERROR sdk-golang/edge-apis.(*BaseClient[...]).x: {error=[[GET /controllers][401] Unauthorized {}]} " +
			"could not list ziti controllers\n", `matter: could not list ziti controllers: [GET /controllers][401] Unauthorized {}`, command.ExitInconclusive},
		{"a controller that ends", `{"level":"info","msg":"starting ziti-controller","version":"v1.7.2"}` + "\n" +
			`{"error":"address in use","func":"ziti.x","level":"fatal","msg":"cannot listen"}` + "\n",
			`so the cause is not known. These lines are unknown to Gyre, and may or may not matter: cannot listen: address in use`, command.ExitInconclusive},
		{"a router that crashes", "panic: runtime error: invalid memory address\n\ngoroutine 7 [running]:\n" +
			"ziti/router/state.(*ManagerImpl).Handle(0xc0, 0xc1)\n\tmanager.go:628 +0x240\n",
			`A program of OpenZiti has crashed`, command.ExitInconclusive},
		{"another program that crashes", "panic: runtime error: invalid memory address\n\ngoroutine 7 [running]:\nmain.main()\n",
			`there is no event of a controller`, command.ExitBadUsage},
		{"the application is down", "(7)[ 1.100] ERROR tunnel-cbs:ziti_hosting.c:259 x() hosted_service[web], client[ann]: connect to " +
			"tcp:10.0.0.1:80 failed: connection refused\n", `does not reach the application`, command.ExitInconclusive},
		{"a certificate", "[2024-12-17T13:20:08.199Z] WARN ziti-sdk:ziti_ctrl.c:323 internal_version_cb() ctrl[c:8441] " +
			"CONTROLLER_UNAVAILABLE(software caused connection abort)\n", `does not trust the certificate`, command.ExitInconclusive},
		{"a renewed certificate, or two authorities", `{"level":"error","msg":"failed to accept connection","error":"invalid client ` +
			`certificate for api session","time":"2026-12-01T10:00:00Z"}` + "\n", `(ziti#2813). likely if`, command.ExitInconclusive},
		{"a left-over terminator", `{"level":"error","msg":"failure while handling route update","error":"error creating route for ` +
			`[c/a]: host for terminator address '5U' not found"}` + "\n", `A terminator is left over`, command.ExitInconclusive},
		{"a router that a program does not reach", "[ 15.000] ERROR sdk-golang/ziti.(*ContextImpl).connectEdgeRouter: {router=[r1]} " +
			"dial tcp 192.0.2.7:3022: i/o timeout\n", `did not reach one of its routers`, command.ExitInconclusive},
		{"no memory", "Jul 28 06:20:43 r1 kernel: Out of memory: Killed process 1411 (ziti) total-vm:9183012kB\n",
			`killed a program of OpenZiti for lack of memory`, command.ExitInconclusive},
		{"no memory for another program", "Jul 28 06:20:43 ziti1 kernel: Out of memory: Killed process 14 (postgres) total-vm:9kB\n",
			`does not mention terminators`, command.ExitBadUsage},
		{"a user that is missing", "Jul 28 06:20:43 r1 systemd[1]: ziti-router.service: Main process exited, code=exited, " +
			"status=217/USER\n", `names a user who does not exist`, command.ExitInconclusive},
		{"a controller that cannot join", `{"error":"local cluster id a doesn't match peer cluster id b","level":"error",` +
			`"msg":"unable to get or connect raft peer channel","file":"ziti/controller/raft/mesh/mesh.go:460"}` + "\n",
			`it belongs to another cluster`, command.ExitInconclusive},
		{"a refusal with its reason", "[ 9.000] ERROR sdk-golang/ziti/edge/network.(*edgeHostConn).AcceptMessage: {connId=[1]} " +
			"router reported hosting error: no way\n", `The log says "router reported hosting error: no way"`, command.ExitInconclusive},
	} {
		t.Run(c.name, func(t *testing.T) {
			stdout, stderr, code := cmdtest.PipedRun(t, c.log, "check", "-")
			text := strings.Join(strings.Fields(stdout+stderr), " ")
			if code != c.code || !strings.Contains(text, c.want) {
				t.Errorf("exit code %d, want %d and %q\n%s%s", code, c.code, c.want, stdout, stderr)
			}
		})
	}
}

// TestCheckOrdinaryJSON: the last object has the messages that were explained, with all causes.
func TestCheckOrdinaryJSON(t *testing.T) {
	t.Parallel()
	stdout, _, code := cmdtest.PipedRun(t, "[ 1.000] ERROR ziti/x: {error=[invalid session]} failed to establish listener\n", "check", "-", "--json")
	var sums struct {
		Clues []struct {
			Text, Until string
			Causes      []struct{ Why, If string }
		}
	}
	if err := json.Unmarshal([]byte(stdout), &sums); err != nil || code != command.ExitInconclusive {
		t.Fatal(err, code, stdout)
	}
	if len(sums.Clues) != 1 || sums.Clues[0].Text != "invalid session" || sums.Clues[0].Until == "" ||
		len(sums.Clues[0].Causes) < 2 || sums.Clues[0].Causes[0].If == "" {
		t.Errorf("%+v", sums.Clues)
	}
}

// TestCheckOrdinaryAnonymous: no name of an ordinary log gets out, and the verdict stays.
func TestCheckOrdinaryAnonymous(t *testing.T) {
	t.Parallel()
	log := ""
	for i := range 8 {
		log += fmt.Sprintf("[%8.3f] INFO ziti/x: {routerId=[secret1] terminatorId=[t%d] serviceId=[secret2] service=[secret3]} "+
			"created terminator\n[%8.3f] INFO ziti/x: {routerId=[secret1] terminatorIds=[[t%d]]} removed terminators\n",
			float64(i), i, float64(i)+0.5, i)
	}
	failed := "[ 1.000] ERROR ziti/x: {error=[no route to secret4]} failed to dial\n"
	if _, stderr, _ := cmdtest.PipedRun(t, failed, "check", "-", "--anonymous"); strings.Contains(stderr, "secret") {
		t.Error(stderr)
	}
	plain, _, code := cmdtest.PipedRun(t, log, "check", "-")
	hidden, _, same := cmdtest.PipedRun(t, log, "check", "-", "--anonymous")
	if !strings.HasPrefix(plain, "secret3 of a program at secret1: ") || code != command.ExitInconclusive {
		t.Errorf("exit code %d\n%s", code, plain)
	}
	if !strings.HasPrefix(hidden, "service-1 of a program at router-1: ") || strings.Contains(hidden, "secret") || same != code {
		t.Errorf("exit code %d\n%s", same, hidden)
	}
}

// TestCheckAnswersFirst: the first line says what is wrong, if it is known.
func TestCheckAnswersFirst(t *testing.T) {
	t.Parallel()
	for log, want := range map[string]string{
		"[ 7.100] ERROR ziti-sdk:connect.c:941 connect_reply_cb() reason=service s7 has no terminators\n":   "s7: no terminator since",
		"[ 7.100] ERROR ziti-sdk:channel.c:853 x() ch[0] failed to connect to ER[er1@tls://er1:443] [-1]\n": "The program did not reach",
	} {
		if stdout, _, _ := cmdtest.PipedRun(t, log, "check", "-"); !strings.HasPrefix(stdout, want) {
			t.Errorf("want %q first\n%s", want, stdout)
		}
	}
}
