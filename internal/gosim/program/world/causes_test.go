package world

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/internal/trace"
	"gyre/sim"
)

var relaySeeds = flag.Int("gyre.relays", 0, "the `number` of scenarios in which the causes are checked")

// The protocols and styles of testdata/relay. In the exact styles the runtime sees which job a goroutine takes.
var (
	relayProtocols = strings.Fields("lines udp rpc http http-once https h2c h2")
	exactStyles    = strings.Fields("direct counter workers buffered lazy-workers select semaphore waitgroup afterfunc " +
		"coroutine")
	relayStyles = slices.Concat(exactStyles, strings.Fields("batch lock-free broadcast limiter cond trigger ticker poll debounce"))
)

// relayScenario returns a scenario in which clients that have nothing to do with each other use the relay at once.
// It is exact if each goroutine can be seen to work for one client.
func relayScenario(seed uint64) (text string, exact bool) {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(from []string) string { return from[random.IntN(len(from))] }
	front, back, style := pick(relayProtocols), pick(relayProtocols), relayStyles[seed%uint64(len(relayStyles))]
	text = fmt.Sprintf("seed %d\nhost back runs ./relay back %s\nhost front runs ./relay front %s %s %s\n",
		seed, back, front, style, back)
	// One read of a shared connection may bring several requests, which only a known protocol tells apart.
	exact = slices.Contains(exactStyles, style) && back != "rpc"
	for i := range 2 + random.IntN(3) {
		text += fmt.Sprintf("client user%d at %dms runs ./relay client %s\n", i, 100+random.IntN(12), front)
	}
	for i := range random.IntN(3) { // A program that resumes finds many messages at once.
		at, host := 100+20*i+random.IntN(20), pick([]string{"front", "back"})
		text += fmt.Sprintf("%dms pause %s for=%dms\n", at, host, 1+random.IntN(30))
		exact = false
	}
	return text + "settle 20s\n", exact
}

// runLogged runs a scenario in a directory, and returns its events.
func runLogged(t *testing.T, dir, text string, observers ...sim.Observer[Message]) (*expect.Outcome, []*flow.Event) {
	t.Helper()
	log := new(EventLog)
	outcome, err := Run(t.Context(), planIn(t, dir, text), nil, append(observers, log)...)
	if err != nil {
		t.Fatal(err)
	}
	return outcome, log.Events
}

func planIn(t *testing.T, dir, text string) *scenario.Plan {
	t.Helper()
	p, err := scenario.Parse(filepath.Join(dir, "test.txt"), text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// buildRelay builds testdata/relay next to the toy, once, and returns that directory.
func buildRelay(t *testing.T) string {
	t.Helper()
	dir := programtest.Toy(t)
	_, _ = os.ReadDir("testdata/relay") // so that editing it invalidates cached test results
	if _, err := os.Stat(filepath.Join(dir, "relay")); err != nil {
		if err := scenario.Go(".", "build", "-o", dir, "./testdata/relay"); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// chain returns an event and its causes, from the latest to the earliest.
func chain(e *flow.Event) (events []*flow.Event) {
	for ; e != nil; e = e.Cause {
		events = append(events, e)
	}
	return events
}

func describeChain(e *flow.Event) string {
	var b strings.Builder
	for _, c := range chain(e) {
		fmt.Fprintf(&b, "\n  %d %s %s>%s %s", c.Index, c.At, c.Host, c.Peer, c.Text)
		if len(c.Stack) > 0 {
			fmt.Fprintf(&b, " (%s:%d)", filepath.Base(c.Stack[0].File), c.Stack[0].Line)
		}
	}
	return b.String()
}

var userName = regexp.MustCompile(`user\d`)

// userOf returns the client that an event belongs to, or "".
func userOf(e *flow.Event) string { return userName.FindString(e.Host + e.Peer + e.Text) }

func TestCausesIncludeTheSenderAndNoBystander(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	dir := buildRelay(t)
	seeds := *relaySeeds
	if seeds == 0 {
		seeds = longtest.OrAtNight(len(relayStyles), 500)
	}
	lines, traced := 0, 0 // of the back, and those of them whose causes lead to their client
	for seed := range uint64(seeds) {
		text, exact := relayScenario(seed)
		outcome, events := runLogged(t, dir, text)
		answers := 0
		for _, e := range events {
			user, causes := userOf(e), chain(e)
			if user == "" {
				continue
			}
			isRequest := func(c *flow.Event) bool {
				return c.Kind == flow.Message && c.Host == user && !c.Noise
			}
			hasSender, problem := slices.ContainsFunc(causes, isRequest), ""
			isAnswer, isAtBack := e.Kind == flow.Output && e.Host == user, e.Host == "back" && e.Peer == ""
			switch {
			case slices.ContainsFunc(causes, func(c *flow.Event) bool { return userOf(c) != "" && userOf(c) != user }):
				problem = "a bystander is among the causes"
			case e.Cause != nil && (e.Cause.Index >= e.Index || e.Cause.Host != e.Host && e.Cause.ArrivedAt > e.At):
				problem = "the cause comes later"
			case e.Kind == flow.Message && e.FromDialer && !e.Noise && e.Stack == nil:
				problem = "the request has no stack"
			case !hasSender && (isAnswer || isAtBack && exact):
				problem = "the request is not among the causes"
			}
			if problem != "" {
				t.Errorf("%s:%s\n%s", problem, describeChain(e), text)
				break
			}
			if isAnswer {
				answers++
			} else if isAtBack && e.Kind == flow.Output {
				lines++
				if hasSender {
					traced++
				}
			}
		}
		if want := 3 * strings.Count(text, "\nclient "); answers != want && !t.Failed() {
			t.Errorf("the clients have printed %d answers, want %d\n%s", answers, want, text)
		}
		if seed%4 == 1 { // A sample will do.
			if plain, err := Run(t.Context(), planIn(t, dir, text), nil); err != nil || plain.Digest != outcome.Digest {
				t.Errorf("following the causes changes the run (%v)\n%s", err, text)
			}
		}
	}
	t.Logf("%d of %d lines of the back lead to their client", traced, lines)
}

// lastEvent returns the last event of a host whose text contains the given one.
func lastEvent(t *testing.T, events []*flow.Event, host, text string) *flow.Event {
	t.Helper()
	for _, e := range slices.Backward(events) {
		if e.Host == host && strings.Contains(e.Text, text) {
			return e
		}
	}
	t.Fatalf("%s has no event %q", host, text)
	return nil
}

func TestCausesOtherThanRequests(t *testing.T) {
	longtest.BeforeMerge(t, "it builds a program of its own")
	_, events := runLogged(t, buildRelay(t), "host back runs ./relay back lines\n"+
		"host front runs ./relay front lines direct lines\nclient c at 100ms runs ./relay react lines\n"+
		"1s tell c put 7\n1500ms crash back for=1s\n2s stop c for=1h\nsettle 1s")
	for text, want := range map[string]string{
		"write new, 5 bytes":  "c: typed put 7",
		"rename new to typed": "c: typed put 7",
		"the back is gone":    "back: crash",
		"panic: stopped":      "c: signal 15",
		"exit status 2":       "c: signal 15",
		"answer for-c":        `front: 6 bytes "for-c\n" in main.serveLines.func1`, // of a child process
		"tick":                "",
	} {
		got := ""
		if cause := lastEvent(t, events, "c", text).Cause; cause != nil {
			got = cause.Host + ": " + cause.Text
		}
		if got != want {
			t.Errorf("the cause of %q is %q, want %q", text, got, want)
		}
	}
}

func TestMessagesAreReadableAndHaveTheStackOfTheirSender(t *testing.T) {
	dir := buildRelay(t)
	for protocol, want := range map[string][2]string{
		"lines": {`2 bytes "c\n" in main.connectLines.func1`, `6 bytes "for-c\n" in main.serveLines.func1`},
		"https": {"GET /c", `200 OK, 5 bytes "for-c"`},
		"h2c":   {"GET /c", `200 OK, 5 bytes "for-c"`},
		"h2":    {"GET /c", `200 OK, 5 bytes "for-c"`},
	} {
		var text strings.Builder
		names := harness.Cast{"front", "c"}
		tracer := trace.Trace(&text, trace.Options{Names: names}, Words())
		_, events := runLogged(t, dir,
			fmt.Sprintf("host front runs ./relay back %s\nclient c runs ./relay client %[1]s\nsettle 1s", protocol), tracer)
		_ = tracer.Flush()
		for _, line := range []string{"c  > " + want[0], "front  < " + want[0], "c  < " + want[1]} {
			if n := strings.Count(text.String(), line); n != 3 {
				t.Errorf("%s: the trace has %q %d times, want 3\n%s", protocol, line, n, &text)
			}
		}
		request := lastEvent(t, events, "c", want[0])
		if got := request.Stack; len(got) != 2 || !strings.HasSuffix(got[0].File, "protocols.go") ||
			!strings.Contains(sourceLine(t, got[1]), "// the request") {
			t.Errorf("%s: the request has the stack %v", protocol, got)
		}
		if response := lastEvent(t, events, "front", want[1]); protocol != "lines" && response.Request != request {
			t.Errorf("%s: the response answers %v", protocol, response.Request)
		}
	}
}

func sourceLine(t *testing.T, f flow.Frame) string {
	t.Helper()
	text, err := os.ReadFile(f.File)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(string(text), "\n")[f.Line-1]
}

func TestResponseOfARealServerIsCausedByItsRequest(t *testing.T) {
	dir := programtest.NeedServer(t, "redis-server")
	_, events := runLogged(t, dir, "host r runs redis-server\n"+
		"client a runs ./toy redis r:6379 1s 'SET k LARGE'\nclient b runs ./toy redis r:6379 1s 'ECHO b'\n"+
		"500ms pause r for=1s\nsettle 2s")
	for host, want := range map[string]string{"a": `SET k "` + strings.Repeat("x", 40) + `"...`, "b": "ECHO b"} {
		answer := lastEvent(t, events, host, "1s: ")
		if causes := chain(answer); len(causes) < 3 || causes[2].Text != want || causes[2].Host != host {
			t.Errorf("want the request %s:%s", want, describeChain(answer))
		}
	}
}

// The log of observations fills up many times in these runs, and their programs use all that is simulated.
func TestFollowingCausesDoesNotChangeARun(t *testing.T) {
	longtest.BeforeMerge(t, "it runs programs many times")
	dir := programtest.Toy(t)
	text := "host s runs ./toy stress\nclient o runs ./toy ondisk\nclient f runs ./toy family talks\nsettle 1s"
	if longtest.On() {
		everything, err := os.ReadFile("../../overlay/testdata/everything.txt")
		if err != nil {
			t.Fatal(err)
		}
		text = string(everything)
	}
	followed, _ := runLogged(t, dir, text)
	if plain, _ := runScenario(t, dir, text); plain.Digest != followed.Digest {
		t.Errorf("the digest is %x, and %x with causes", plain.Digest, followed.Digest)
	}
}

// The garbage collector of Kubernetes, for one, deletes objects in the order of a map whose keys are pointers.
func TestFollowingCausesDoesNotMoveTheHeap(t *testing.T) {
	const text = "client h runs ./toy heap\nsettle 1s"
	dir := programtest.Toy(t)
	followed, _ := runLogged(t, dir, text)
	if plain, _ := runScenario(t, dir, text); plain.Digest != followed.Digest {
		t.Errorf("the digest is %x, and %x with causes", plain.Digest, followed.Digest)
	}
}

// The clients of gRPC leave their requests in a queue for one goroutine, which writes all that it finds.
func TestCausesThroughGRPCIncludeNoBystander(t *testing.T) {
	longtest.Weekly(t, "it compiles gRPC and etcd")
	programtest.NeedSandbox(t)
	dir := t.TempDir()
	if exec.Command("go", "-C", "../testdata/clusters", "list", "-deps").Run() != nil {
		t.Skip("the sandbox has no network: first run go mod download in ../testdata/clusters")
	}
	if err := scenario.Go("../testdata/clusters", "build", "-o", dir); err != nil {
		t.Fatal(err)
	}
	value := regexp.MustCompile(`"=?([a-z]\d)-\d+"`)
	copies, traced := 0, 0
	for seed := range 20 {
		_, events := runLogged(t, dir, fmt.Sprintf("seed %d\nhost n1,n2,n3 runs ./clusters grpc\n"+
			"client c1,d1,e1,c2,d2 at 1s runs ./clusters grpc\n1200ms pause n1 for=70ms\n1400ms pause n2 for=70ms\n"+
			"settle 300ms", seed))
		for _, e := range events {
			m := value.FindStringSubmatch(e.Text)
			if m == nil {
				continue
			}
			causes := chain(e)
			if slices.ContainsFunc(causes, func(c *flow.Event) bool { return c.Host[0] != 'n' && c.Host != m[1] }) {
				t.Fatalf("seed %d: a bystander is among the causes:%s", seed, describeChain(e))
			}
			if e.Host[0] == 'n' {
				copies++
				if slices.ContainsFunc(causes, func(c *flow.Event) bool { return c.Host == m[1] }) {
					traced++
				}
			}
		}
	}
	t.Logf("%d of %d copies lead to their client", traced, copies)
	if 2*traced <= copies {
		t.Error("most causes are not known")
	}
}
