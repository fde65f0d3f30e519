package main

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/gosim/program/scenario"
)

// verbs are the commands that take every subject.
var verbs = []string{"run", "fuzz", "replay", "shrink", "trace", "report", "debug"}

// A subject is a kind of system under test. The verbs parse their flags, find the subject of their arguments in the
// table subjects, and hand over to it. So they know no subject.
type subject struct {
	name string // as help and errors call it

	// flags has, for each verb, the flags that this subject takes and some other does not. A flag that no subject lists is
	// general: all take it, and help shows it first.
	flags map[string]string
	// ignored has the flags of other subjects that this one accepts without effect, as earlier releases did.
	ignored map[string]string

	// owns reports whether a regular file, which may be damaged, is one of the subject's for the given verb.
	owns func(verb, path string) bool
	// findSaved returns the subject's saved files below a directory. It may include those of an earlier subject.
	findSaved func(dir string) ([]string, error)
	// batchOf, if set, returns what the saved files or packages that one process runs must have in common.
	batchOf func(path string) batchKey

	// open returns the scenario or saved file with this name. file has its text, unless owns has recognized it.
	open func(name string, file scenarioFile) (target, error)
	// openPackages is nil unless the subject consists of tests, whose binaries also take the arguments after --.
	openPackages func(b batch) searcher
	replay       func(cmd *cobra.Command, f *replayFlags, b batch) error
}

// subjects is the table of all subjects. The first that recognizes a file gets it.
var subjects = []*subject{goTestsSubject, simtestSubject, programsSubject, modelSubject}

// A searcher is something to run. Each method carries out the verb of the same name.
type searcher interface {
	run(cmd *cobra.Command, f *runFlags) error
	fuzz(cmd *cobra.Command, f *fuzzFlags) error
}

// A target is one scenario or saved file. Each method carries out the verb of the same name.
type target interface {
	searcher
	shrink(cmd *cobra.Command, f *shrinkFlags) error
	trace(cmd *cobra.Command, f *traceFlags) error
	report(cmd *cobra.Command, f *reportFlags) error
	debug(cmd *cobra.Command, f *debugFlags) error
}

// identify returns the subject of a name, which is that of a built-in scenario, a path, or - for standard input. It
// also returns the text of a scenario, since a pipe can be read only once.
func identify(verb, name string) (*subject, scenarioFile, error) {
	if !isBuiltinScenario(name) {
		if s := ownerOf(verb, name); s != nil && s.openPackages != nil {
			return s, scenarioFile{}, nil
		}
	}
	isCorpusFile := hasCorpusExtension(name)
	if isCorpusFile && (verb == "shrink" || verb == "report") { // These read its record, and not only its scenario.
		return modelSubject, scenarioFile{}, nil
	}
	file, err := findScenario(name)
	if scenario.Real(file.Text) && !isCorpusFile {
		return programsSubject, file, err
	}
	return modelSubject, file, err
}

// ownerOf returns the subject of the regular file at path, or nil.
func ownerOf(verb, path string) *subject {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	for _, s := range subjects {
		if s.owns(verb, path) {
			return s
		}
	}
	return nil
}

// openTarget returns the scenario or saved file with this name, once it has checked that its subject takes the flags. A
// directory stands for the only saved file below it.
func openTarget(cmd *cobra.Command, name string) (target, error) {
	name, err := fileOfDirectory(cmd, name)
	if err != nil {
		return nil, err
	}
	if err := checkNotMistaken(cmd, name); err != nil {
		return nil, err
	}
	s, file, err := identify(cmd.Name(), name)
	if err != nil {
		return nil, err
	}
	if err := checkFlags(cmd, name, s); err != nil {
		return nil, err
	}
	return s.open(name, file)
}

// owners returns the subjects that take a flag of a verb. It returns none if the flag is general.
func owners(verb, flag string) (all []*subject) {
	for _, s := range subjects {
		if slices.Contains(strings.Fields(s.flags[verb]), flag) {
			all = append(all, s)
		}
	}
	return all
}

// takes reports whether a flag of a verb has an effect on the subject.
func (s *subject) takes(verb, flag string) bool {
	all := owners(verb, flag)
	return len(all) == 0 || slices.Contains(all, s)
}

// namesOf lists subjects in a sentence.
func namesOf(all []*subject) string {
	var names []string
	for _, s := range all {
		names = append(names, s.name)
	}
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}

// checkFlags refuses the flags that none of the present subjects takes. what is how the user has named them.
func checkFlags(cmd *cobra.Command, what string, present ...*subject) error {
	verb := cmd.Name()
	accepted := func(flag string) bool {
		return slices.ContainsFunc(present, func(s *subject) bool {
			return s.takes(verb, flag) || slices.Contains(strings.Fields(s.ignored[verb]), flag)
		})
	}
	refused := ""
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !accepted(f.Name) {
			refused = cmp.Or(refused, f.Name)
		}
	})
	names, testArgs := command.Operands(cmd)
	hasTests := slices.ContainsFunc(present, func(s *subject) bool { return s.openPackages != nil })
	switch {
	case len(testArgs) > 0 && !hasTests:
		return command.Refuse(fmt.Sprintf("the arguments after -- are for tests, and %s has none", what),
			command.Line([]string{verb}, names, command.GivenFlags(cmd, accepted)))
	case refused == "":
		return nil
	}
	why := fmt.Sprintf("in gyre %s, --%s is for %s, not for %s", verb, refused, namesOf(owners(verb, refused)),
		namesOf(present))
	if len(names) == 0 && verb != "replay" && takesAll(cmd, verb, goTestsSubject) {
		return command.Refuse(why, command.Line([]string{verb, "./..."}, command.GivenFlags(cmd, command.AnyFlag)))
	}
	for _, other := range []string{"run", "fuzz"} {
		if len(names) == 1 && len(present) == 1 && takesAll(cmd, other, present[0]) {
			return command.Refuse(why, command.Rewritten(cmd, other, command.AnyFlag))
		}
	}
	return command.Refuse(why, command.Rewritten(cmd, verb, accepted))
}

// takesAll reports whether another verb takes all flags that were given to cmd, for the subject s.
func takesAll(cmd *cobra.Command, verb string, s *subject) bool {
	if verb == "run" && cmd.Flags().Changed("for") && !cmd.Flags().Changed("all") { // That limits only --all.
		return false
	}
	other := findVerb(cmd, verb)
	return len(command.GivenFlags(cmd, func(flag string) bool {
		meansAnotherThing := cmd.Name() == "trace" && flag == "all"
		return other.Flags().Lookup(flag) == nil || !s.takes(verb, flag) || meansAnotherThing
	})) == 0
}

// findVerb returns a sibling of cmd.
func findVerb(cmd *cobra.Command, verb string) *cobra.Command {
	i := slices.IndexFunc(cmd.Root().Commands(), func(c *cobra.Command) bool { return c.Name() == verb })
	return cmd.Root().Commands()[i]
}
