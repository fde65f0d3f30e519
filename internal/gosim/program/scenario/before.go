package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/harness"
)

const beforeUsage = "before NODES [once] runs COMMAND"

// A Preparation is a program that must succeed on some hosts before their own program starts, such as a migration.
type Preparation struct {
	Hosts   []string
	IsOnce  bool // it is not repeated once it has succeeded, unless the disk is wiped
	Command string
}

func (b Preparation) String() string {
	if b.IsOnce {
		return "before " + harness.Join(b.Hosts) + " once runs " + b.Command
	}
	return "before " + harness.Join(b.Hosts) + " runs " + b.Command
}

// parseBefore parses the rest of a line of the form beforeUsage.
func (p *Plan) parseBefore(rest string) (err error) {
	parts := runsWord.Split(rest, 2)
	words := strings.Fields(parts[0])
	if len(parts) < 2 || len(words) != 1 && !slices.Equal(words[min(1, len(words)):], []string{"once"}) {
		return errors.New("before: write " + beforeUsage)
	}
	b := Preparation{IsOnce: len(words) > 1, Command: strings.TrimSpace(parts[1])}
	if b.Hosts, err = harness.Names("NODES", words[0], p.Hosts()); err != nil {
		return err
	}
	_, args, err := SplitCommand(b.Command)
	if err != nil {
		return err
	}
	if p.ServerKind(args[0]) != nil {
		return fmt.Errorf("before: %s does not end, so it needs a host of its own", args[0])
	}
	for _, host := range b.Hosts {
		if g := p.GroupOf(host); g.Client || g.Cluster != nil || g.Operator || p.GroupServer(g) != nil {
			return fmt.Errorf("before: %s is no server that is written in Go", host)
		}
	}
	p.Preparations = append(p.Preparations, b)
	return nil
}

// PreparationsOf returns those of a host, in the order in which they run.
func (p *Plan) PreparationsOf(host string) []Preparation {
	isOfOthers := func(b Preparation) bool { return !slices.Contains(b.Hosts, host) }
	return slices.DeleteFunc(slices.Clone(p.Preparations), isOfOthers)
}
