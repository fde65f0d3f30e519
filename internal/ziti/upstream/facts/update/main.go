// Update reads clones of OpenZiti's repositories, and writes in which versions the commits of
// internal/ziti/upstream/facts/facts.table are. It fails if a commit does not change the function that its row names,
// if no version has a command, setting or message that Gyre names, or if gyre check does not explain a message of the
// functions in logged.table:
//
//	git clone --bare https://github.com/openziti/ziti ...
//	go run ./internal/ziti/upstream/facts/update ziti=DIR sdk-golang=DIR ...
//
// Repositories that are not named keep what was read of them. Then it writes everything that follows from the tables,
// and names the open bugs whose cited functions have changed, apart from comments, since they were read. Read those
// again, and then correct their lines and the commit in internal/ziti/study/catalogue/open.yaml.
package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"gyre/internal/ziti/study/catalogue"
	"gyre/internal/ziti/upstream/facts"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "update:", err)
		os.Exit(1)
	}
}

// run parses arguments of the form NAME=DIR, updates the tables from those clones, and prints the notes for the
// maintainer.
func run(args []string) error {
	if len(args) == 0 {
		return fmt.Errorf("name clones, as in ziti=../ziti (repositories: %s)", strings.Join(facts.Repositories(), ", "))
	}
	var clones []facts.Clone
	for _, arg := range args {
		name, dir, ok := strings.Cut(arg, "=")
		if !ok {
			return fmt.Errorf("%q: write NAME=DIR", arg)
		}
		clones = append(clones, facts.Clone{Name: name, Dir: dir})
	}
	open := catalogue.OpenBugs()
	isOnlyCited := func(c facts.Clone) bool {
		return open.Commits[c.Name] != "" && !slices.Contains(facts.Repositories(), c.Name)
	}
	notes, updateErr := facts.Update(slices.DeleteFunc(slices.Clone(clones), isOnlyCited))
	changed, err := facts.ChangedBugs(clones, open)
	for _, note := range append(notes, changed...) {
		fmt.Println(note)
	}
	return errors.Join(updateErr, err)
}
