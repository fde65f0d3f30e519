package program

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/harness"
	"gyre/sim"
)

// Role is an alias for the host whose program last printed a matching line, such as the leader of a cluster. The
// role is vacant once that program has ended.
type Role struct {
	Name string
	Says *regexp.Regexp
}

func (r Role) String() string { return fmt.Sprintf("role %s says %s", r.Name, r.Says) }

// parseRole parses the rest of a role line, "NAME says REGEXP", and adds the role to p.
func (p *Plan) parseRole(rest string) error {
	name, text, ok := strings.Cut(rest, " says ")
	if !ok {
		return fmt.Errorf("role: write role leader says REGEXP")
	}
	if why := whyMalformedOrTaken(name, p.Hosts()); why != "" {
		return fmt.Errorf("role: %s", why)
	}
	says, err := regexp.Compile(strings.TrimSpace(text))
	p.Roles = append(p.Roles, Role{name, says})
	return err
}

// nouns are the names that directives use: those of hosts, and roles.
type nouns struct {
	harness.Cast
	roles []Role
}

func (n nouns) Wrong(noun, word string) string {
	if slices.ContainsFunc(n.roles, func(r Role) bool { return r.Name == word }) {
		return ""
	}
	return n.Cast.Wrong(noun, word)
}

// resolver finds the hosts that directives name at present.
type resolver struct {
	harness.Cast
	holders map[string]sim.NodeID // of roles
}

// Hosts implements harness.Resolver. A role stands for its current holder, or for no host if it is vacant.
func (r resolver) Hosts(names []string) []sim.NodeID {
	var ids []sim.NodeID
	for _, name := range names {
		if id, role := r.holders[name]; !role {
			ids = append(ids, r.Cast.Hosts([]string{name})...)
		} else if id != 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// assignRoles gives host id every role whose pattern matches a line of its output.
func (w *world) assignRoles(id sim.NodeID, line string) {
	for _, r := range w.plan.Roles {
		if r.Says.MatchString(line) {
			w.roles[r.Name] = id
		}
	}
}

// clearRoles takes all roles from a program that has ended.
func (w *world) clearRoles(id sim.NodeID) {
	for _, r := range w.plan.Roles {
		if w.roles[r.Name] == id {
			w.roles[r.Name] = 0
		}
	}
}
