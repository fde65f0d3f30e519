package scaffold

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/gosim/program/scenario"
)

// This file gives a host to each container of a compose file that runs the service's program.

// A node is a service of the compose file that runs that program, or else the program alone.
type node struct {
	name      string   // in the compose file
	hosts     []string // one for each replica
	container *container
	args      []string
	isAsked   bool // clients send it requests
}

// findNodes finds the nodes. The first is the service that the rest of the scenario follows, which has these arguments.
func (s *serviceProject) findNodes(commands []*command, args []string) {
	s.nodes = []*node{
		{name: s.composeName, hosts: []string{serviceHost}, container: s.container, args: args, isAsked: true},
	}
	own := s.compose.services[s.composeName]
	if own == nil {
		return
	}
	program, _, _ := s.findProgram(commands)
	jobs, count := s.compose.jobsBefore(s.composeName), min(max(own.replicas, 1), scenario.MaxNodes)
	for _, name := range s.compose.names() {
		service := s.compose.services[name]
		isAlike := service.runsModule(s.module.path) || service.image != "" && service.image == own.image
		if name == s.composeName || !isAlike || !service.isActive || service.replicas == 0 || slices.Contains(jobs, name) ||
			count+service.replicas > scenario.MaxNodes {
			continue
		}
		if service.build == nil {
			service.build = own.build
		}
		other := *s
		other.container = s.containerOf(service)
		found, its, isKnown := other.findProgram(commands)
		isAsked := len(service.ports)+len(service.exposed) > 0 || subcommandIn(its) == subcommandIn(args)
		if found == program && (isKnown || args == nil) && (isAsked || !service.runsOnce) {
			s.nodes = append(s.nodes, &node{name: name, container: other.container, args: its, isAsked: isAsked})
			count += service.replicas
		}
	}
	if count > 1 {
		for _, n := range s.nodes {
			n.hosts = s.hostsFor(n.name)
		}
	}
}

func subcommandIn(args []string) string {
	if len(args) == 0 || strings.HasPrefix(args[0], "-") {
		return ""
	}
	return args[0]
}

// hostsFor names the hosts of a service. It prefers the alias by which the nodes know it, since not every list of peers
// has a form in which names can be replaced.
func (s *serviceProject) hostsFor(name string) (hosts []string) {
	service := s.compose.services[name]
	if service.replicas > 1 {
		for i := range min(service.replicas, scenario.MaxNodes) {
			hosts = append(hosts, fmt.Sprint(hostName(name), "-", i+1))
		}
		return hosts
	}
	for _, alias := range slices.Backward(service.aliases) {
		if isHostName(alias) && s.compose.serviceCalled(alias) == name && s.nodesMention(alias+":") {
			return []string{alias}
		}
	}
	return []string{hostName(name)}
}

func (s *serviceProject) nodesMention(text string) bool {
	return slices.ContainsFunc(s.nodes, func(n *node) bool {
		return strings.Contains(strings.Join(n.args, " "), text) ||
			slices.ContainsFunc(n.container.variables, func(v variable) bool { return strings.Contains(v.value, text) })
	})
}

// nodeCalled returns the node with a name of the compose file, or nil.
func (s *serviceProject) nodeCalled(name string) *node {
	if i := slices.IndexFunc(s.nodes, func(n *node) bool { return n.name == name }); i >= 0 && name != "" {
		return s.nodes[i]
	}
	return nil
}

// followNodes returns a copy of the project for each further node, with the settings, files and steps of its container.
// The project must have no settings yet.
func (s *serviceProject) followNodes() (others []*serviceProject) {
	for _, n := range s.nodes[1:] {
		other := *s
		other.container, other.unset, other.ownFiles = n.container, slices.Clone(s.unset), slices.Clone(s.ownFiles)
		other.addMounts()
		other.adoptVariables()
		other.adoptArguments(n.args)
		other.findOwnSteps()
		s.Notes, s.withheld, s.named, s.skipped = other.Notes, other.withheld, other.named, other.skipped
		others = append(others, &other)
	}
	return others
}

// inherit adds the settings that were made up for the first node, unless the container of this one has them.
func (in *invocation) inherit(first invocation) {
	isGiven := func(word string) bool {
		name, _, _ := strings.Cut(strings.TrimLeft(word, "-"), "=")
		return slices.ContainsFunc(slices.Concat(in.given, first.given), func(s setting) bool { return s.name == name })
	}
	in.variables = append(in.variables, slices.DeleteFunc(slices.Clone(first.variables), isGiven)...)
	in.flags = slices.DeleteFunc(slices.Clone(first.flags), isGiven)
}

// addNodes adds the hosts of all nodes. It returns their URLs, and the files that they need.
func (s *serviceProject) addNodes(others []*serviceProject) (urls []string, files []File) {
	for _, other := range others {
		other.inherit(s.invocation)
	}
	for i, one := range append([]*serviceProject{s}, others...) {
		n := s.nodes[i]
		one.Proposal = s.Proposal
		port, isLoopback := one.choosePort()
		if empty := one.addEmptyDotEnv(); empty != nil {
			files = empty
		}
		if i == 0 {
			s.describeService()
		}
		one.addService(strings.Join(n.hosts, ","))
		s.Proposal = one.Proposal
		if len(n.hosts) > 1 && s.nodesMention(n.name) {
			s.todo("no name stands for all replicas of %s. If they find each other by it, list their hosts.", n.name)
		}
		for _, host := range n.hosts {
			if isLoopback && host == serviceHost { // Another host reaches it as localhost, and in no other way.
				host = "localhost"
			}
			if url := "http://" + host + ":" + port; n.isAsked {
				urls = append(urls, url)
			} else {
				s.todo("if %s serves the same requests, add %s to the clients.", host, url)
			}
		}
	}
	return urls, files
}

// todo marks in the scenario what the user must decide.
func (s *serviceProject) todo(format string, args ...any) { s.comment("TODO: "+format, args...) }
