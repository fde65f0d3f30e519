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
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/sim"
)

// The cluster of a scenario is made by the program's own commands, which are played on the days before the scenario
// begins. The folders of the hosts are kept, and every run begins with copies of them.

// zero is when scenarios begin.
var zero = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// preparation makes a cluster.
type preparation struct {
	ziti, operator string
	dir            string // has a folder for each host
	controllers    []string
	spares         []string // controllers that join later; until then they run and wait
	routers        []string
	ha             bool // routers have ha.enabled
	rows           []Order
	day            int // the present step is played so many days before zero
}

// prepared returns a folder with a folder for each host of a cluster. It makes them unless it has done so before.
func (p *preparation) prepared() (string, error) {
	sum := sha256.New()
	for _, file := range []string{p.ziti, p.operator} {
		f, err := os.Open(file)
		if err != nil {
			return "", err
		}
		_, err = io.Copy(sum, f)
		f.Close()
		if err != nil {
			return "", err
		}
	}
	fmt.Fprintln(sum, p.enrolment())
	fmt.Fprintln(sum, p.controllers, p.spares, p.routers, p.rows, compacting(controllerConfig("", true)),
		routerConfig("", nil, p.ha))
	all, err := cache("clusters")
	if err != nil {
		return "", err
	}
	done := filepath.Join(all, fmt.Sprintf("%x", sum.Sum(nil)[:8]))
	if now := time.Now(); os.Chtimes(done, now, now) == nil {
		return done, nil
	}
	if p.dir, err = os.MkdirTemp(all, "new"); err != nil {
		return "", err
	}
	defer os.RemoveAll(p.dir)
	steps := []func() error{p.keys, p.form, p.enrol, p.tidy}
	for i, step := range steps {
		p.day = len(steps) - i
		if err := step(); err != nil {
			return "", fmt.Errorf("making the cluster: %w", err)
		}
	}
	if err := os.Rename(p.dir, done); err != nil && !errors.Is(err, os.ErrExist) {
		return "", err
	}
	prune(all)
	return done, nil
}

// clustersMax is how many clusters are kept, each of which has about 4 MB.
const clustersMax = 100

// prune deletes all clusters but those that were used last. Runs in progress do not need theirs, since each has copied
// it at its start.
func prune(dir string) {
	clusters, _ := os.ReadDir(dir)
	used := map[string]time.Time{}
	for _, c := range clusters {
		if info, err := c.Info(); err == nil {
			used[c.Name()] = info.ModTime()
		}
	}
	names := slices.SortedFunc(maps.Keys(used), func(a, b string) int { return used[b].Compare(used[a]) })
	for _, name := range names[min(clustersMax, len(names)):] {
		old := filepath.Join(dir, "old-"+name) // nobody finds half a cluster if this is interrupted
		if os.Rename(filepath.Join(dir, name), old) == nil {
			_ = os.RemoveAll(old)
		}
	}
}

// play plays commands on the day of the present step. The hosts go on with their files.
func (p *preparation) play(length sim.Duration, groups ...program.Group) error {
	plan := program.Plan{
		Name: "prepare", Dir: p.dir, Groups: groups, Files: p.dir, Keep: p.dir, Seed: 1,
		Date: zero.AddDate(0, 0, -p.day), Settle: length,
	}
	said := said{plan: &plan, lines: map[sim.NodeID][]string{}}
	o, err := program.Run(&plan, &said)
	if err != nil {
		return err
	}
	if o.Violation != nil {
		return fmt.Errorf("%s\n%s\n%s", o.Violation, strings.Join(said.last(o.Violation.Host), "\n"),
			strings.Join(o.Missing, "\n"))
	}
	return nil
}

// all returns all controllers.
func (p *preparation) all() []string { return slices.Concat(p.controllers, p.spares) }

// keys makes the keys and certificates of the controllers.
func (p *preparation) keys() error {
	create := func(what string) error {
		const host = "keys"
		return p.play(sim.Second, program.Group{Names: []string{host}, Command: p.ziti + " pki create " + what +
			" --pki-root pki --curve P256"})
	}
	if err := create("ca --trust-domain gyre --ca-file ca --ca-name root"); err != nil {
		return err
	}
	for _, c := range p.all() {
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
	for _, c := range p.all() {
		if err := os.CopyFS(filepath.Join(p.dir, c, "pki"), os.DirFS(filepath.Join(p.dir, "keys", "pki"))); err != nil {
			return err
		}
	}
	return nil
}

// Times at which the steps of a new cluster begin.
const (
	initAt  = 10 * sim.Second
	joinAt  = 20 * sim.Second
	orderAt = 60 * sim.Second // after the last one has joined
)

// form starts the controllers, makes them a cluster, and lets the operator write the first rows.
func (p *preparation) form() error {
	groups, joined := p.running(), sim.Time(joinAt)
	agent := fmt.Sprintf(" --tcp-addr %s:%d", p.controllers[0], portAgent)
	for i, command := range []string{"controller", "cluster"} { // its name in older releases, and in newer ones
		groups = append(groups, program.Group{
			Names: []string{fmt.Sprint("init", i)}, Client: true, At: sim.Time(initAt),
			Command: p.ziti + " agent " + command + " init admin admin admin" + agent,
		})
	}
	for _, c := range p.controllers[1:] {
		groups = append(groups, program.Group{
			Names: []string{"join-" + c}, At: joined,
			Command: fmt.Sprintf("%s agent cluster add tls:%s:%d%s", p.ziti, c, portControl, agent),
		})
		joined = joined.Add(joinAt)
	}
	for i, c := range p.all() {
		if err := p.write(c, "controller.yml", controllerConfig(c, i == 0)); err != nil {
			return err
		}
	}
	if err := p.write("operator", "orders", orders(p.rows)); err != nil {
		return err
	}
	groups = append(groups, program.Group{
		Names: []string{"operator"}, At: joined.Add(orderAt), Command: p.command(p.controllers[:1]),
	})
	return p.play(joined.Sub(0)+2*orderAt+sim.Duration(len(p.rows))*200*sim.Millisecond, groups...)
}

// command returns the command of the operator.
func (p *preparation) command(controllers []string) string {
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

// running returns the controllers.
func (p *preparation) running() []program.Group {
	return []program.Group{{Names: p.controllers, Command: p.ziti + " " + runController}}
}

// enrolment is what a router does first. Its keys are small, because to make others takes many seconds.
func (p *preparation) enrolment() string {
	return p.ziti + " router enroll router.yml --jwt token --keyAlg EC"
}

// enrol gives the routers their certificates.
func (p *preparation) enrol() error {
	if len(p.spares) == 0 { // one that joins would be sent a snapshot, with which v1.0.0 panics and v2.1.0 loops
		for i, c := range p.controllers {
			if err := p.write(c, "controller.yml", compacting(controllerConfig(c, i == 0))); err != nil {
				return err
			}
		}
	}
	groups := p.running()
	for _, r := range p.routers {
		token, err := os.ReadFile(filepath.Join(p.dir, "operator", r))
		err = errors.Join(err, p.write(r, "token", string(token)),
			p.write(r, "router.yml", routerConfig(r, p.controllers, p.ha)))
		if err != nil {
			return err
		}
	}
	groups = append(groups, program.Group{
		Names: p.routers, At: sim.Time(initAt + joinAt), Command: p.enrolment(),
	})
	return p.play(2*orderAt, groups...)
}

// namesFile has the names of services and routers, by id.
const namesFile = "names.json"

// tidy keeps the names of services and routers, and begins new event logs. From now on logs are compacted as usual.
func (p *preparation) tidy() error {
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
	for i, c := range p.controllers {
		if err := p.write(c, "controller.yml", controllerConfig(c, i == 0)); err != nil {
			return err
		}
	}
	text, err := json.Marshal(all)
	return errors.Join(err, os.WriteFile(filepath.Join(p.dir, namesFile), text, 0o666),
		os.RemoveAll(filepath.Join(p.dir, "keys")))
}

func (p *preparation) write(host, file, text string) error {
	dir := filepath.Join(p.dir, host)
	return errors.Join(os.MkdirAll(dir, 0o777), os.WriteFile(filepath.Join(dir, file), []byte(text), 0o666))
}

// said keeps what the hosts of a plan printed last.
type said struct {
	plan  *program.Plan
	lines map[sim.NodeID][]string
}

// saidMax is how many lines of a host are kept.
const saidMax = 20

// Input implements sim.Observer.
func (s *said) Input(sim.Stamp, *sim.Input[program.Message]) {}

// Event implements sim.Observer.
func (s *said) Event(sim.Time, sim.Outside) {}

// Effect implements sim.Observer.
func (s *said) Effect(at sim.Stamp, e *sim.Effect[program.Message]) {
	if e.Kind != sim.Note {
		return
	}
	lines := append(s.lines[at.Node], e.Msg.Text)
	s.lines[at.Node] = lines[max(0, len(lines)-saidMax):]
}

func (s *said) last(host string) []string {
	return s.lines[sim.NodeID(slices.Index(s.plan.Hosts(), host)+1)]
}
