package operator

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/pod"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/sim"
)

// deployed is the part of a clusterRun that says as whom the operator's programs run.
type deployed struct {
	replicas map[string]*replica // those that name a Deployment, by host

	// These are for all other hosts.
	account      kube.Account
	webhookFiles map[string][]byte
}

// A replica is a host that runs as the pod of a Deployment.
type replica struct {
	*pod.Replica
	deployment *pod.Deployment
	root       string // the real path of the host's root directory, once it has booted
	waitsFor   error  // why its program has not been started, or nil
	isSyncDue  bool
}

// syncDelay is how long a change of a ConfigMap or a Secret takes to reach a pod. A kubelet may take a minute or more.
const syncDelay = sim.Second

// addReplicas describes the operator's replicas to the control plane. Each that names a Deployment gets a pod, which is
// added to c.allManifests.
func (c *clusterRun) addReplicas(in *kube.Installation, setup *protocol.Setup) error {
	c.replicas = map[string]*replica{}
	for _, host := range c.plan.Operators() {
		described := protocol.Replica{Name: host, Address: addressOf(c.plan, host), User: in.Account.User}
		if g := c.plan.GroupOf(host); g.Deployment != "" {
			d, err := c.plan.DeploymentOf(g, in)
			if err != nil {
				return err
			}
			described.IsPod, described.User, described.Namespace = true, d.Account.User, d.Account.Namespace
			described.Labels, described.Ports = d.Labels(), d.Ports()
			c.replicas[host] = &replica{Replica: d.NewReplica(host, described.Address), deployment: d}
			c.allManifests = append(c.allManifests, d.Pod(host))
			for _, caveat := range d.Caveats() {
				c.world.Judge.AddCaveat(cli.Limit, caveat)
			}
		}
		setup.Replicas = append(setup.Replicas, described)
	}
	return nil
}

// Launch implements world.Extension. It starts a replica as its Deployment says, once all that this names exists.
func (c *clusterRun) Launch(h world.Machine, program string) (world.Launch, error) {
	r := c.replicas[h.Name]
	if r == nil {
		return world.Launch{}, nil
	}
	r.root, r.waitsFor = h.Root, nil
	p, err := r.Process(program)
	if err == nil {
		err = c.withDisk(r, r.Mount)
	}
	if isMissing(err) {
		r.waitsFor = err
		c.soon(func() { c.world.Trace("the program does not start: "+err.Error(), c.hostID(h.Name)) })
		return world.Launch{Wait: true}, nil
	}
	if err != nil {
		return world.Launch{}, fmt.Errorf("starting %s as %s: %w", h.Name, r.deployment.Name, err)
	}
	// Other hosts have these three in their working directory. A pod expects its certificate below /tmp.
	env := append([]string{"TMPDIR=/tmp", "HOME=" + hostfs.Home, "PWD=" + p.Dir, "HOSTNAME=" + h.Name}, p.Env...)
	return world.Launch{Args: p.Args, Env: env, Dir: p.Dir}, nil
}

func isMissing(err error) bool { return errors.As(err, new(*pod.MissingError)) }

// WritableDirs implements world.Extension. A volume may lie below a directory of root, such as /etc/ssl/certs.
func (c *clusterRun) WritableDirs() (dirs []string) {
	for _, r := range c.replicas {
		for _, dir := range r.deployment.MountPaths() {
			for ; dir != "/"; dir = filepath.Dir(dir) {
				if info, err := os.Stat(dir); err == nil && info.IsDir() {
					dirs = append(dirs, dir)
					break
				}
			}
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// withDisk calls use with the file system of a replica.
func (c *clusterRun) withDisk(r *replica, use func(pod.Disk) error) error {
	root, err := os.OpenRoot(r.root)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	resolve := func(path string) string { return filepath.Join(".", scenario.FollowLink(path)) }
	now := c.plan.Date.Add(time.Duration(c.world.Now()) * time.Microsecond)
	return use(pod.Disk{Root: root, Resolve: resolve, Now: now})
}

// informReplicas passes a write to the replicas, and schedules a sync for those that it may concern.
func (c *clusterRun) informReplicas(stored *protocol.Stored) error {
	if len(c.replicas) == 0 {
		return nil
	}
	for _, host := range c.plan.Operators() {
		r := c.replicas[host]
		if r == nil {
			continue
		}
		isConcerned, err := r.Observe(stored)
		if err != nil {
			return fmt.Errorf("%s: %w", stored.Object, err)
		}
		if hasBooted := r.root != ""; isConcerned && hasBooted && !r.isSyncDue {
			r.isSyncDue = true
			c.world.Timeline.Add(c.world.Now().Add(syncDelay), func() { c.sync(host, r) })
		}
	}
	return nil
}

// sync starts a replica that need not wait any longer, or else updates its mounted files.
func (c *clusterRun) sync(host string, r *replica) {
	r.isSyncDue = false
	if r.waitsFor != nil {
		_, r.waitsFor = r.Process("")
		if !isMissing(r.waitsFor) { // Launch reports any other error.
			c.world.Start(c.hostID(host))
		}
		return
	}
	var changed []string
	err := c.withDisk(r, func(disk pod.Disk) (err error) {
		changed, err = r.Update(disk)
		return err
	})
	if err != nil {
		c.world.Abort(fmt.Errorf("%s: %w", host, err))
	}
	for _, path := range changed {
		c.world.Trace("the volume at "+path+" is updated", c.hostID(host))
		c.world.Wake(c.hostID(host))
	}
}

// hasFailedToStart reports whether, at the end of a run, a program is down after a failure, keeps failing, or still
// waits for an object. The final checks report a failure. A wait leaves the run without a verdict.
func (c *clusterRun) hasFailedToStart() bool {
	judge := c.world.Judge
	if !c.plan.HasFaults() {
		judge.FailCrashLoops()
	}
	if judge.HasFailedServer() {
		return true
	}
	why := c.whoWaits()
	judge.Outcome.Undecided = cmp.Or(why, judge.Outcome.Undecided)
	return why != ""
}

// whoWaits says which replica waits for an object, and for which. It returns "" if none does.
func (c *clusterRun) whoWaits() string {
	for _, host := range c.plan.Operators() {
		if r := c.replicas[host]; r != nil && r.waitsFor != nil {
			return fmt.Sprintf("%s does not start as %s: %v", host, r.deployment.Name, r.waitsFor)
		}
	}
	return ""
}
