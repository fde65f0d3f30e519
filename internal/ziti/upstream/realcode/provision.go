package realcode

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/sim"
)

// A scenario's cluster is provisioned with ziti's own commands, which are simulated on the days before the scenario
// begins. The hosts' directories are cached, and every run starts from a copy of them.

// startTime is the simulated date on which scenarios begin.
var startTime = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// A provisioner sets up a cluster: keys, raft membership, initial entities and enrolled routers.
type provisioner struct {
	ziti, operator string
	dir            string // has a directory for each host
	controllers    []string
	spares         []string // controllers that join later; until then they run and wait
	routers        []string
	ha             bool      // routers have ha.enabled
	setup          []Request // the requests that create the initial entities
	daysBefore     int       // the current step runs this many days before startTime
}

// provision returns a directory with the initial files of each host. Clusters are cached under a hash of the
// binaries and the configuration. A new one is built in a temporary directory and then renamed, so concurrent runs
// never see a partial cluster.
func (p *provisioner) provision() (string, error) {
	key, err := p.cacheKey()
	if err != nil {
		return "", err
	}
	root, err := cacheDir("clusters")
	if err != nil {
		return "", err
	}
	cached := filepath.Join(root, key)
	// Touching the directory both tests for a cache hit and marks the cluster as recently used.
	if now := time.Now(); os.Chtimes(cached, now, now) == nil {
		return cached, nil
	}
	if p.dir, err = os.MkdirTemp(root, "new"); err != nil {
		return "", err
	}
	defer os.RemoveAll(p.dir)
	steps := []func() error{p.createPKI, p.formCluster, p.enrollRouters, p.finish}
	for i, step := range steps {
		// Each step runs on a simulated day of its own, and all of them before the scenario starts.
		p.daysBefore = len(steps) - i
		if err := step(); err != nil {
			return "", fmt.Errorf("provisioning the cluster: %w", err)
		}
	}
	if err := os.Rename(p.dir, cached); err != nil && !errors.Is(err, os.ErrExist) {
		return "", err
	}
	pruneClusters(root)
	return cached, nil
}

// cacheKey hashes everything that a provisioned cluster depends on: the binaries and the configuration.
func (p *provisioner) cacheKey() (string, error) {
	hash := sha256.New()
	for _, file := range []string{p.ziti, p.operator} {
		f, err := os.Open(file)
		if err != nil {
			return "", err
		}
		_, err = io.Copy(hash, f)
		f.Close()
		if err != nil {
			return "", err
		}
	}
	fmt.Fprintln(hash, p.enrollCommand())
	// Sample configurations without names stand for the templates, so that a change of these changes the key.
	const noName, bootstrapsCluster = "", true
	controllerTemplate := withLogCompaction(controllerConfig(noName, bootstrapsCluster))
	routerTemplate := routerConfig(noName, nil, p.ha)
	fmt.Fprintln(hash, p.controllers, p.spares, p.routers, p.setup, controllerTemplate, routerTemplate)
	return fmt.Sprintf("%x", hash.Sum(nil)[:8]), nil
}

// clustersMax is the number of clusters that are cached. Each takes about 4 MB.
const clustersMax = 100

// pruneClusters deletes all but the clustersMax most recently used clusters. Runs in progress are unaffected,
// because each copies its cluster when it starts.
func pruneClusters(dir string) {
	clusters, _ := os.ReadDir(dir)
	used := map[string]time.Time{}
	for _, c := range clusters {
		if info, err := c.Info(); err == nil {
			used[c.Name()] = info.ModTime()
		}
	}
	names := slices.SortedFunc(maps.Keys(used), func(a, b string) int { return used[b].Compare(used[a]) })
	for _, name := range names[min(clustersMax, len(names)):] {
		old := filepath.Join(dir, "old-"+name) // rename first, so that an interruption leaves no partial cluster
		if os.Rename(filepath.Join(dir, name), old) == nil {
			_ = os.RemoveAll(old)
		}
	}
}

// simulate runs the commands in groups in the simulator, as one step of provisioning a cluster, and lets length of
// virtual time pass. Each step has a simulated date of its own before scenarios begin. Hosts keep their files from one
// step to the next. If a program fails, the error includes its last output.
func (p *provisioner) simulate(length sim.Duration, groups ...scenario.Group) error {
	plan := scenario.Plan{
		Name: "prepare", Dir: p.dir, Groups: groups, Files: p.dir, Keep: p.dir, Seed: 1,
		Date: startTime.AddDate(0, 0, -p.daysBefore), Settle: length,
	}
	output := outputTail{plan: &plan, lines: map[sim.NodeID][]string{}}
	outcome, err := program.Run(&plan, &output)
	if err != nil {
		return err
	}
	if outcome.Violation != nil {
		return fmt.Errorf("%s\n%s\n%s", outcome.Violation, strings.Join(output.last(outcome.Violation.Host), "\n"),
			strings.Join(outcome.Missing, "\n"))
	}
	return nil
}

// allControllers returns the initial controllers followed by the spares.
func (p *provisioner) allControllers() []string { return slices.Concat(p.controllers, p.spares) }

// createPKI creates a root CA, and an intermediate CA and server certificate per controller, and copies them to
// every controller.
func (p *provisioner) createPKI() error {
	create := func(what string) error {
		const host = "keys"
		return p.simulate(sim.Second, scenario.Group{Names: []string{host}, Command: p.ziti + " pki create " + what +
			" --pki-root pki --curve P256"})
	}
	if err := create("ca --trust-domain gyre --ca-file ca --ca-name root"); err != nil {
		return err
	}
	for _, c := range p.allControllers() {
		err := create(fmt.Sprintf("intermediate --ca-name ca --intermediate-file %[1]s --intermediate-name %[1]s", c))
		if err != nil {
			return err
		}
		err = create(fmt.Sprintf("server --ca-name %[1]s --server-file server --dns %[1]s --server-name %[1]s "+
			"--spiffe-id controller/%[1]s", c))
		if err != nil {
			return err
		}
	}
	for _, c := range p.allControllers() {
		if err := os.CopyFS(filepath.Join(p.dir, c, "pki"), os.DirFS(filepath.Join(p.dir, "keys", "pki"))); err != nil {
			return err
		}
	}
	return nil
}

// Times at which the steps of a new cluster begin.
const (
	initAt        = 10 * sim.Second
	joinAt        = 20 * sim.Second
	operatorDelay = 60 * sim.Second // after the last one has joined
)

// formCluster starts the controllers, initializes the first, adds the others one at a time, and then has the
// operator create the initial entities.
func (p *provisioner) formCluster() error {
	for i, c := range p.allControllers() {
		bootstrapsCluster := i == 0
		if err := p.writeFile(c, "controller.yml", controllerConfig(c, bootstrapsCluster)); err != nil {
			return err
		}
	}
	// The operator is a program that sends the requests in its file "orders" to the first controller.
	if err := p.writeFile("operator", "orders", encodeRequests(p.setup)); err != nil {
		return err
	}

	membershipCommands, formedAt := p.membershipCommands()
	operator := scenario.Group{
		Names: []string{"operator"}, At: formedAt.Add(operatorDelay), Command: p.operatorCommand(p.controllers[:1]),
	}
	groups := slices.Concat(p.controllerGroups(), membershipCommands, []scenario.Group{operator})

	// Run until the operator has had time for all its requests, and a margin.
	const timePerRequest, margin = 200 * sim.Millisecond, operatorDelay
	length := sim.Duration(operator.At) + sim.Duration(len(p.setup))*timePerRequest + margin
	return p.simulate(length, groups...)
}

// membershipCommands returns the processes that tell the first controller to initialize the cluster, and then to add
// the other controllers one at a time. formedAt is when the last one has had its time to join.
func (p *provisioner) membershipCommands() (groups []scenario.Group, formedAt sim.Time) {
	toFirstController := fmt.Sprintf(" --tcp-addr %s:%d", p.controllers[0], portAgent)
	// Run both spellings of the init command, since each release knows only one.
	for i, command := range []string{"controller", "cluster"} { // in older releases, and in newer ones
		groups = append(groups, scenario.Group{
			Names: []string{fmt.Sprint("init", i)}, Client: true, At: sim.Time(initAt),
			Command: p.ziti + " agent " + command + " init admin admin admin" + toFirstController,
		})
	}
	const joinInterval = joinAt
	at := sim.Time(joinAt)
	for _, c := range p.controllers[1:] {
		groups = append(groups, scenario.Group{
			Names: []string{"join-" + c}, At: at,
			Command: fmt.Sprintf("%s agent cluster add tls:%s:%d%s", p.ziti, c, portControl, toFirstController),
		})
		at = at.Add(joinInterval)
	}
	return groups, at
}

// operatorCommand returns the command line of an operator that talks to the given controllers.
func (p *provisioner) operatorCommand(controllers []string) string {
	words := []string{p.operator}
	for _, c := range controllers {
		words = append(words, fmt.Sprintf("%s:%d", c, portWeb))
	}
	return strings.Join(words, " ")
}

// What ziti does at each host. Its agent has the port portAgent.
const (
	runController = "controller run --cli-agent-addr tcp:0.0.0.0:10001 controller.yml"
	runRouter     = "router run --cli-agent-addr tcp:0.0.0.0:10001 router.yml"
)

// controllerGroups returns the process group that runs the initial controllers.
func (p *provisioner) controllerGroups() []scenario.Group {
	return []scenario.Group{{Names: p.controllers, Command: p.ziti + " " + runController}}
}

// enrollCommand returns the command that enrolls a router. It uses EC keys, because generating other keys takes
// many seconds.
func (p *provisioner) enrollCommand() string {
	return p.ziti + " router enroll router.yml --jwt token --keyAlg EC"
}

// enrollRouters gives each router its token and configuration, and enrolls it with the running controllers to obtain
// its certificates. If there are no spare controllers, the running ones use this time to compact their raft logs.
func (p *provisioner) enrollRouters() error {
	if err := p.enableLogCompaction(); err != nil {
		return err
	}
	for _, r := range p.routers {
		token, err := os.ReadFile(filepath.Join(p.dir, "operator", r)) // The operator saved it when it created the router.
		err = errors.Join(err, p.writeFile(r, "token", string(token)),
			p.writeFile(r, "router.yml", routerConfig(r, p.controllers, p.ha)))
		if err != nil {
			return err
		}
	}
	const enrollAt, length = initAt + joinAt, 2 * operatorDelay // The controllers get time to start first.
	enroll := scenario.Group{Names: p.routers, At: sim.Time(enrollAt), Command: p.enrollCommand()}
	return p.simulate(length, append(p.controllerGroups(), enroll)...)
}

// enableLogCompaction configures the controllers to compact their raft logs early. It does nothing if a spare
// controller may join later: that would be sent a snapshot, on which v1.0.0 panics and v2.1.0 loops.
func (p *provisioner) enableLogCompaction() error {
	if len(p.spares) > 0 {
		return nil
	}
	for i, c := range p.controllers {
		bootstrapsCluster := i == 0
		if err := p.writeFile(c, "controller.yml", withLogCompaction(controllerConfig(c, bootstrapsCluster))); err != nil {
			return err
		}
	}
	return nil
}

// namesFile has the names of services and routers, by id.
const namesFile = "names.json"

// finish is the last step of provisioning a cluster. It saves the ids and names of the entities created during
// setup, then deletes the setup's event logs so that a run starts with empty ones. It also restores the
// controllers' normal log compaction and deletes the CA's directory.
func (p *provisioner) finish() error {
	type named struct {
		ID   string `json:"id"`
		Name string `json:"name"`
	}
	var all []named
	for _, c := range p.controllers {
		log := filepath.Join(p.dir, c, eventsFile)
		for e := range eventlog.Open([]string{log}, nil).Events() {
			if e.Kind == eventlog.Created && e.Name != "" {
				all = append(all, named{e.ID, e.Name})
			}
		}
		if err := os.Remove(log); err != nil {
			return err
		}
	}

	// Rewriting the plain configuration restores the normal log compaction.
	for i, c := range p.controllers {
		bootstrapsCluster := i == 0
		if err := p.writeFile(c, "controller.yml", controllerConfig(c, bootstrapsCluster)); err != nil {
			return err
		}
	}

	text, err := json.Marshal(all)
	writeErr := os.WriteFile(filepath.Join(p.dir, namesFile), text, 0o666)
	caDir := filepath.Join(p.dir, "keys")
	return errors.Join(err, writeErr, os.RemoveAll(caDir))
}

func (p *provisioner) writeFile(host, file, text string) error {
	dir := filepath.Join(p.dir, host)
	return errors.Join(os.MkdirAll(dir, 0o777), os.WriteFile(filepath.Join(dir, file), []byte(text), 0o666))
}

// An outputTail is an observer that keeps the last lines that each host printed.
type outputTail struct {
	plan  *scenario.Plan
	lines map[sim.NodeID][]string
}

// tailLines is how many lines of a host are kept.
const tailLines = 20

// Input implements sim.Observer.
func (s *outputTail) Input(sim.Stamp, *sim.Input[world.Message]) {}

// Event implements sim.Observer.
func (s *outputTail) Event(sim.Time, sim.Outside) {}

// Effect implements sim.Observer.
func (s *outputTail) Effect(at sim.Stamp, e *sim.Effect[world.Message]) {
	if e.Kind != sim.Note {
		return
	}
	lines := append(s.lines[at.Node], e.Msg.Text)
	s.lines[at.Node] = lines[max(0, len(lines)-tailLines):]
}

func (s *outputTail) last(host string) []string {
	return s.lines[sim.NodeID(slices.Index(s.plan.Hosts(), host)+1)]
}
