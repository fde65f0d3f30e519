package program

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/harness"
	"gyre/sim"
)

// Role is a name for the host whose program was the last to say something, such as the leader of a cluster. Nobody has
// the role when that program has ended.
type Role struct {
	Name string
	Says *regexp.Regexp
}

func (r Role) String() string { return fmt.Sprintf("role %s says %s", r.Name, r.Says) }

// role reads: NAME says REGEXP.
func (p *Plan) role(rest string) error {
	name, text, ok := strings.Cut(rest, " says ")
	if !ok {
		return fmt.Errorf("role: write role leader says REGEXP")
	}
	if why := newNames(p.Hosts()).Wrong("NODE", name); why != "" {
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

// Hosts implements harness.Resolver.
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

// assume gives a program the roles that a line of its output stands for.
func (w *world) assume(id sim.NodeID, line string) {
	for _, r := range w.plan.Roles {
		if r.Says.MatchString(line) {
			w.roles[r.Name] = id
		}
	}
}

// resign takes all roles from a program that has ended.
func (w *world) resign(id sim.NodeID) {
	for _, r := range w.plan.Roles {
		if w.roles[r.Name] == id {
			w.roles[r.Name] = 0
		}
	}
}
