package facts

import (
	_ "embed"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/message"
	"gyre/internal/zitibase/facts"
)

//go:embed names.table
var namesTable string

// Name is a command, a setting or a message of OpenZiti that Gyre names.
type Name struct {
	Name  string
	Files []string // of openziti/ziti; none: it is a message, and may be in any source file of any repository
	Text  string   // in the sources
}

// key is how upstream.table knows it.
func (n Name) key() string { return strings.ReplaceAll(n.Name, " ", "_") }

// Names returns the OpenZiti commands, settings and log messages that Gyre mentions: the entries of names.table
// and the messages that gyre check recognizes. A two-column entry gives the text that a message has in the
// sources, or, in parentheses, exempts it from the search.
func Names() ([]Name, error) {
	var list []Name
	sourceTexts := map[string]string{}
	for i, line := range strings.Split(namesTable, "\n") {
		columns := strings.Split(strings.TrimSpace(line), " | ")
		switch {
		case columns[0] == "" || columns[0][0] == '#': // a blank line or a comment
		case len(columns) == 3:
			list = append(list, Name{Name: columns[0], Files: strings.Fields(columns[1]), Text: columns[2]})
		case len(columns) == 2:
			sourceTexts[columns[0]] = columns[1]
		default:
			return nil, fmt.Errorf("names.table, line %d: %s, want 2 or 3", i+1, cli.Plural(len(columns), "column"))
		}
	}
	for _, text := range message.Texts() {
		source, listed := sourceTexts[strings.TrimSpace(text)]
		switch {
		case !listed:
			list = append(list, Name{Name: text, Text: text})
		case source[0] != '(':
			list = append(list, Name{Name: text, Text: source})
		}
	}
	return list, nil
}

// inCode reports whether a line that is no comment has a text.
func inCode(source, text string) bool {
	for line := range strings.Lines(source) {
		if strings.Contains(line, text) && !strings.HasPrefix(strings.TrimSpace(line), "//") {
			return true
		}
	}
	return false
}

// Find returns, by the key of each name, the tags at which the source code contains it. Commands and settings are
// looked up in their files at every tag. For a log message it finds only one tag.
func (c Clone) Find(names []Name, tags []string) (map[string]Tags, error) {
	found := map[string]Tags{}
	var messages []Name
	for _, n := range names {
		isMessage, hasCommands := n.Files == nil, c.Name == "ziti"
		switch {
		case isMessage:
			messages = append(messages, n)
		case hasCommands:
			if err := c.findInFiles(n, tags, found); err != nil {
				return nil, err
			}
		}
	}
	if err := c.findMessages(messages, tags, found); err != nil {
		return nil, err
	}
	return found, nil
}

// findInFiles marks in found each of the tags at which one of n's files contains its text.
func (c Clone) findInFiles(n Name, tags []string, found map[string]Tags) error {
	for _, file := range n.Files {
		sources, err := c.fileAtTags(tags, file)
		if err != nil {
			return err
		}
		for i, source := range sources {
			if inCode(source, n.Text) {
				markTag(found, n, i, len(tags))
			}
		}
	}
	return nil
}

// findMessages marks in found one tag at which the source code contains each log message. That takes a search of the
// whole tree, so it tries only the last version of each release line, newest first.
func (c Clone) findMessages(messages []Name, tags []string, found map[string]Tags) error {
	isFound := func(n Name) bool { return found[n.key()] != nil }
	for i, tag := range slices.Backward(tags) {
		messages = slices.DeleteFunc(messages, isFound)
		if len(messages) == 0 || !c.endsReleaseLine(tags, i) {
			continue
		}
		lines, err := c.grep(messages, tag)
		if err != nil {
			return err
		}
		for _, n := range messages {
			if inCode(lines, n.Text) {
				markTag(found, n, i, len(tags))
			}
		}
	}
	return nil
}

// markTag records in found that the name n occurs at the i-th of numTags tags.
func markTag(found map[string]Tags, n Name, i, numTags int) {
	if found[n.key()] == nil {
		found[n.key()] = make(Tags, numTags)
	}
	found[n.key()][i] = true
}

// endsReleaseLine reports whether tags[i] is the last of its release line. A release line is a minor version or, in the
// two large repositories, a major version.
func (c Clone) endsReleaseLine(tags []string, i int) bool {
	if i+1 == len(tags) {
		return true
	}
	parts := 2 // major and minor
	if c.Name == "ziti" || c.Name == "edge" {
		parts = 1
	}
	return !slices.Equal(facts.Numbers(tags[i+1])[:parts], facts.Numbers(tags[i])[:parts])
}

// grep returns the lines of non-test source files at a tag that contain the text of any of the names. Finding
// nothing is not an error.
func (c Clone) grep(names []Name, tag string) (string, error) {
	args := []string{"grep", "-hIF"}
	for _, n := range names {
		args = append(args, "-e", n.Text)
	}
	lines, err := c.git(append(args, tag, "--", "*.go", "*.c", "*.h", "*.kt", ":!*_test.go", ":!zititest", ":!tests")...)
	if failed, ok := errors.AsType[*exec.ExitError](err); ok && failed.ExitCode() == 1 { // there is none
		return "", nil
	}
	return lines, err
}

// Unfound returns an error for each name that was found in no version of any repository, which usually means that
// it is misspelled.
func (u *Upstream) Unfound(names []Name) error {
	var all []error
	for _, n := range names {
		if !slices.ContainsFunc(Repositories(), func(name string) bool {
			return u.Repositories[name] != nil && u.Repositories[name].Names[n.key()] != nil
		}) {
			all = append(all, fmt.Errorf("%q is in no version that was read: correct it or names.table, and run "+
				"go run ./internal/ziti/upstream/facts/update", n.Name))
		}
	}
	return errors.Join(all...)
}

// nameFacts returns a fact for each OpenZiti command and setting that Gyre mentions and that is missing from at least
// one version that the model covers, from oldest on. The fact lists the versions that have it.
func (d *deriver) nameFacts(names []Name, oldest string) (list []facts.Fact) {
	r := d.up.Repositories["ziti"]
	firstCovered := max(slices.Index(r.Tags, oldest), 0)
	for _, n := range names {
		present := slices.Clone(r.Names[n.key()])
		isMessage := n.Files == nil
		if isMessage || present == nil || !slices.Contains(present[firstCovered:], false) {
			continue
		}
		clear(present[:firstCovered]) // In older versions the files had other paths.
		list = append(list, facts.Fact{
			ID: n.Name, In: "ziti", Issue: "none", Evidence: "text", Ranges: r.ranges(present), Open: present[len(present)-1],
			Source: n.Files[0],
		})
	}
	return list
}
