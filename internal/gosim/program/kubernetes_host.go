package program

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/safefile"
)

// joinCluster gives a host that is about to start the files with which it runs or reaches the cluster, and returns the
// variables that point to them. It does nothing in a scenario without a cluster.
func (w *world) joinCluster(h *host) (env []string) {
	c := w.cluster
	if c == nil {
		return nil
	}
	writeHome := func(files map[string][]byte) {
		if err := w.writeFiles(h.home(), files); err != nil {
			abortRun("preparing the files of "+h.name, err)
		}
	}
	if isControlPlane := h.group.cluster != nil; isControlPlane {
		c.ready, c.busy = false, false // it starts afresh
		files := kube.ServerFiles()
		files[protocol.SetupFile] = c.setup
		writeHome(files)
		return nil
	}

	// Any other host is a client. It gets a kubeconfig, and the files that it would find in a pod.
	writeHome(c.account.HomeFiles())
	if h.group.operator { // it also gets the files of its container image
		if err := w.writeFiles(h.fs.Path, c.imageFiles); err != nil {
			abortRun("copy: preparing the files of "+h.name, err)
		}
	}
	const noPodFiles = "hosts cannot write to /var/run here, so they have a kubeconfig but no in-cluster configuration"
	if err := w.writeFiles(h.fs.Path, followLinks(c.account.PodFiles())); err != nil {
		w.addCaveat(noPodFiles)
	}
	return c.account.Environment(h.name, hostfs.Home)
}

// followLinks returns the same files, keyed by their paths after resolving this machine's symbolic links, such as
// /var/run. A simulated host has the same links. The files need not exist: only the longest existing prefix of each
// directory is resolved.
func followLinks(files map[string][]byte) map[string][]byte {
	resolved := map[string][]byte{}
	for name, content := range files {
		existing, missing := filepath.Dir(name), filepath.Base(name)
		for !exists(existing) {
			existing, missing = filepath.Dir(existing), filepath.Join(filepath.Base(existing), missing)
		}
		if target, err := filepath.EvalSymlinks(existing); err == nil {
			existing = target
		}
		resolved[filepath.Join(existing, missing)] = content
	}
	return resolved
}

// writeFiles writes files below a directory, out of which no symbolic link can lead. Their times are the same in each
// run.
func (w *world) writeFiles(dir string, files map[string][]byte) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(".", name)
		err := cmp.Or(root.MkdirAll(filepath.Dir(path), 0o777), root.WriteFile(path, files[name], 0o666),
			root.Chtimes(path, w.plan.Date, w.plan.Date))
		if err != nil {
			return err
		}
	}
	return nil
}

// maxImageSize limits the files of all copy lines, which each replica holds in memory.
const maxImageSize = 64 << 20

// readImageFiles reads the files that the operator would find in its container image, which the scenario lists in lines
// of the form "copy SOURCE TARGET". It returns their contents by their absolute paths on the operator's host.
func (p *Plan) readImageFiles() (map[string][]byte, error) {
	files, totalSize := map[string][]byte{}, int64(0)
	readTree := func(source, target string) error {
		root, err := filepath.EvalSymlinks(source) // Walk would not follow a root that is a link
		if err != nil {
			return err
		}
		return filepath.Walk(root, func(name string, info fs.FileInfo, err error) error {
			if err != nil || !info.Mode().IsRegular() {
				return err
			}
			totalSize += info.Size()
			if totalSize > maxImageSize {
				return fmt.Errorf("the files have more than %d MB", maxImageSize>>20)
			}
			belowRoot := name[len(root):]
			files[filepath.Join(target, belowRoot)], err = os.ReadFile(name)
			return err
		})
	}
	for _, line := range p.cluster().copies {
		if err := readTree(p.path(line.source), line.target); err != nil {
			return nil, fmt.Errorf("copy %s: %w", line.source, safefile.Bare(err))
		}
	}
	return followLinks(files), nil
}

// prepare loads the manifests and files that a run of a Kubernetes scenario needs, and encodes the configuration of its
// control plane in c.setup.
func (c *clusterRun) prepare() error {
	p := c.world.plan
	install, err := c.load(p.Dir, c.install...)
	if err != nil {
		return err
	}
	if c.imageFiles, err = p.readImageFiles(); err != nil {
		return err
	}
	install = kube.WithoutAddOns(install)
	c.account, c.allManifests = kube.AccountOf(install), install
	setup := protocol.Setup{
		Full: c.full, Install: kube.Encode(install, c.account.Namespace), OperatorUser: c.account.User,
		Clients: p.clusterClients(), Sources: map[string][]protocol.Manifest{},
	}
	// Reference runs have no faults, and what they all end with is expected of every other run. A resource version must
	// not be expected, so each of them installs a different number of extra objects, which shifts all versions. Seed 1
	// installs none, and so matches the runs with a single fault, which have that seed.
	if p.isReferenceRun {
		const versionsPerSeed = 3
		setup.Install = append(setup.Install, kube.Padding(versionsPerSeed*int(p.Seed-1))...)
	}

	// Include the manifests that the timeline applies or deletes.
	for _, d := range p.Steps {
		if !isClusterWorkload(d.Verb) {
			continue
		}
		manifests, err := c.load(p.Dir, d.Word)
		if err != nil {
			return err
		}
		setup.Sources[d.Word] = kube.Encode(manifests, "default")
		c.allManifests = append(c.allManifests, manifests...)
	}

	if c.setup, err = json.Marshal(setup); err != nil {
		return fmt.Errorf("configuring the control plane: %w", err)
	}
	return nil
}

// clusterClients returns the name and role of each host by its IP address, by which the control plane recognizes its
// clients. Hosts are numbered from 10.0.0.1 on.
func (p *Plan) clusterClients() map[string]protocol.Writer {
	clients := map[string]protocol.Writer{}
	address := netip.AddrFrom4([4]byte{10, 0, 0, 0})
	for _, name := range p.Cast() {
		address = address.Next()
		writer := protocol.Writer{Name: name, Role: protocol.User}
		if slices.Contains(p.operators(), name) {
			writer.Role = protocol.Operator
		}
		clients[address.String()] = writer
	}
	return clients
}
