package plan

import (
	"cmp"
	"slices"
	"strconv"
)

// Clone returns a copy that shares no memory with the scenario.
func (p *Plan) Clone() *Plan {
	c := *p
	c.Story = slices.Clone(p.Story)
	c.Settings = slices.Clone(p.Settings)
	c.Links = slices.Clone(p.Links)
	c.Services = slices.Clone(p.Services)
	c.Steps = slices.Clone(p.Steps)
	c.Versions = slices.Clone(p.Versions)
	c.Twins = slices.Clone(p.Twins)
	c.SDKs = slices.Clone(p.SDKs)
	for i := range c.SDKs {
		c.SDKs[i].Via = slices.Clone(c.SDKs[i].Via)
	}
	for i := range c.Versions {
		c.Versions[i].Nodes = slices.Clone(c.Versions[i].Nodes)
	}
	for i := range c.Services {
		c.Services[i].On = slices.Clone(c.Services[i].On)
	}
	for i := range c.Steps {
		d := &c.Steps[i]
		d.Nodes, d.Pairs, d.Groups = slices.Clone(d.Nodes), slices.Clone(d.Pairs), slices.Clone(d.Groups)
		for k := range d.Groups {
			d.Groups[k] = slices.Clone(d.Groups[k])
		}
	}
	c.Broken, c.Expect = slices.Clone(p.Broken), slices.Clone(p.Expect)
	for i := range c.Expect {
		c.Expect[i].Lines = slices.Clone(c.Expect[i].Lines)
	}
	return &c
}

// DropRouters removes the routers numbered from+1 to to. The routers after them get lower numbers.
func (p *Plan) DropRouters(from, to int) {
	p.Routers -= to - from
	p.renameNodes(func(name string) string { return renumber(name, "rtr", from, to) })
}

// DropControllers removes controllers in the same way; members come before spares.
func (p *Plan) DropControllers(from, to int) {
	members := max(0, min(to, p.Controllers)-from)
	p.Controllers -= members
	p.Spares -= to - from - members
	p.Voters = max(1, min(p.Voters, p.Controllers))
	p.renameNodes(func(name string) string { return renumber(name, "ctl", from, to) })
}

// DropSDKs removes the sdk lines p.SDKs[from:to], and every mention of their processes. Later processes are renumbered
// to close the gap.
func (p *Plan) DropSDKs(from, to int) {
	// A line can declare several processes, which are named sdk1, sdk2 and so on across all lines.
	countProcesses := func(lines []SDKs) (n int) {
		for i := range lines {
			n += lines[i].Number()
		}
		return n
	}
	lastKept, lastRemoved := countProcesses(p.SDKs[:from]), countProcesses(p.SDKs[:to])
	p.SDKs = slices.Delete(slices.Clone(p.SDKs), from, to)
	p.renameNodes(func(name string) string { return renumber(name, "sdk", lastKept, lastRemoved) })
}

// renumber returns the new name of a node after the nodes from+1 to to were removed; empty if it is one of them.
func renumber(name, stem string, from, to int) string {
	n := Serial(name, stem)
	switch {
	case n == 0 || n <= from:
		return name
	case n <= to:
		return ""
	}
	return stem + strconv.Itoa(n-(to-from))
}

// renameNodes applies a renaming function to every node that the scenario mentions. An empty result means that the node
// was removed, and lines that are left without nodes are deleted. filterMap keeps the lines for which it gets true.
func (p *Plan) renameNodes(rename func(string) string) {
	p.Services = filterMap(p.Services, func(s *Service) bool {
		s.On = renameAll(s.On, rename)
		return len(s.On) > 0
	})
	p.Versions = filterMap(p.Versions, func(v *Version) bool {
		v.Nodes = renameAll(v.Nodes, rename)
		return len(v.Nodes) > 0
	})
	p.Twins = filterMap(p.Twins, func(t *[2]string) bool {
		t[0], t[1] = rename(t[0]), rename(t[1])
		return t[0] != "" && t[1] != ""
	})
	p.renameVia(rename)
	p.Broken = renameAll(p.Broken, rename)
	p.Links = filterMap(p.Links, func(l *LinkSetting) bool {
		l.From, l.To = rename(l.From), rename(l.To)
		return l.From != "" && l.To != ""
	})
	p.Steps = filterMap(p.Steps, func(d *Directive) bool { return renameOperands(d, rename) })
}

// renameOperands renames the nodes in a directive, and drops those whose new name is empty. It reports whether the
// directive still makes sense: a partition needs two sides, and a directive that named nodes needs at least one.
func renameOperands(d *Directive, rename func(string) string) (keep bool) {
	namesNodes := func() bool { return len(d.Nodes)+len(d.Pairs)+len(d.Groups) > 0 }
	namedNodes, isPartition := namesNodes(), len(d.Groups) > 0
	d.Nodes = renameAll(d.Nodes, rename)
	d.Pairs = filterMap(d.Pairs, func(pair *Pair) bool {
		pair.From, pair.To = rename(pair.From), rename(pair.To)
		return pair.From != "" && pair.To != ""
	})
	d.Groups = filterMap(d.Groups, func(side *[]string) bool {
		*side = renameAll(*side, rename)
		return len(*side) > 0
	})
	if isPartition {
		return len(d.Groups) >= 2
	}
	return !namedNodes || namesNodes()
}

// renameVia renames the routers of SDKs. It drops the lines without any routers left.
func (p *Plan) renameVia(name func(string) string) {
	p.SDKs = slices.Clone(p.SDKs)
	for i := len(p.SDKs) - 1; i >= 0; i-- {
		p.SDKs[i].Via = renameAll(p.SDKs[i].Via, name)
		p.SDKs[i].Legacy = name(p.SDKs[i].Legacy)
		if len(p.SDKs[i].Via) == 0 {
			p.DropSDKs(i, i+1)
		}
	}
}

// renameAll maps a list of node names through name, and drops empty results and duplicates.
func renameAll(list []string, name func(string) string) []string {
	var out []string
	for _, old := range list {
		if n := name(old); n != "" && !slices.Contains(out, n) {
			out = append(out, n)
		}
	}
	return out
}

// filterMap returns copies of the items for which good returns true. good may modify the copy that it is given.
func filterMap[T any](list []T, good func(*T) bool) []T {
	var out []T
	for i := range list {
		if item := list[i]; good(&item) {
			out = append(out, item)
		}
	}
	return out
}

// Sort sorts the directives by time and keeps the order of those with the same time.
func (p *Plan) Sort() {
	slices.SortStableFunc(p.Steps, func(a, b Directive) int { return cmp.Compare(a.At, b.At) })
}
