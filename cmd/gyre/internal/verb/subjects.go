// Package verb has the commands that take every subject: run, fuzz, replay, shrink, trace, report and debug. Each
// parses its flags, finds the subject of its arguments, and hands over to that.
package verb

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/programs"
	"gyre/cmd/gyre/internal/simtests"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/scenario"
)

// Names are the commands that take every subject.
var Names = []string{"run", "fuzz", "replay", "shrink", "trace", "report", "debug"}

// Subjects is the table of all subjects. The first that recognizes a file gets it.
var Subjects = []*subject.Subject{gotests.Subject, simtests.Subject, programs.Subject, openziti.Subject}

// Identify returns the subject of a name, which is that of a built-in scenario, a path, or - for standard input. It
// also returns the text of a scenario, since a pipe can be read only once.
func Identify(verb, name string) (*subject.Subject, subject.ScenarioFile, error) {
	if !openziti.IsBuiltinScenario(name) {
		if s := OwnerOf(verb, name); s != nil && s.OpenPackages != nil {
			return s, subject.ScenarioFile{}, nil
		}
	}
	isCorpusFile := openziti.IsCorpusFile(name)
	if isCorpusFile && (verb == "shrink" || verb == "report") { // These read its record, and not only its scenario.
		return openziti.Subject, subject.ScenarioFile{}, nil
	}
	file, err := openziti.FindScenario(name)
	if scenario.Real(file.Text) && !isCorpusFile {
		return programs.Subject, subject.ScenarioFile(file), err
	}
	return openziti.Subject, subject.ScenarioFile(file), err
}

// OwnerOf returns the subject of the regular file at path, or nil.
func OwnerOf(verb, path string) *subject.Subject {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	kind := finding.ReadHeader(path).Kind
	for _, s := range Subjects {
		if (kind == finding.NoKind || slices.Contains(s.Kinds, kind)) && s.Owns(verb, path) {
			return s
		}
	}
	return nil
}

// saverOf returns the subject that has saved a file in a directory, or nil if the file is something else.
func saverOf(f finding.Listed) *subject.Subject {
	for _, s := range Subjects {
		if s.IsSaved(f) {
			return s
		}
	}
	return nil
}

// openTarget returns the scenario or saved file with this name, once it has checked that its subject takes the flags. A
// directory stands for the only saved file below it.
func openTarget(cmd *cobra.Command, name string) (subject.Target, error) {
	name, err := fileOfDirectory(cmd, name)
	if err != nil {
		return nil, err
	}
	if err := checkNotMistaken(cmd, name); err != nil {
		return nil, err
	}
	s, file, err := Identify(cmd.Name(), name)
	if err != nil {
		return nil, err
	}
	if s == simtests.Subject && asksForModel(cmd) {
		if saved, ok := openziti.SavedByTest(name); ok {
			s, file = openziti.Subject, subject.ScenarioFile(saved)
		}
	}
	if err := CheckFlags(cmd, name, s); err != nil {
		return nil, err
	}
	return s.Open(name, file)
}

// asksForModel reports whether the user has named a version of OpenZiti. A test would run its own.
func asksForModel(cmd *cobra.Command) bool { return cmd.Flags().Changed("algorithm") }

// owners returns the subjects that take a flag of a verb. It returns none if the flag is general.
func owners(verb, flag string) (all []*subject.Subject) {
	for _, s := range Subjects {
		if slices.Contains(strings.Fields(s.Flags[verb]), flag) {
			all = append(all, s)
		}
	}
	return all
}

// takes reports whether a flag of a verb has an effect on a subject.
func takes(s *subject.Subject, verb, flag string) bool {
	all := owners(verb, flag)
	return len(all) == 0 || slices.Contains(all, s)
}

// namesOf lists subjects in a sentence.
func namesOf(all []*subject.Subject) string {
	var names []string
	for _, s := range all {
		names = append(names, s.Name)
	}
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}

// CheckFlags refuses the flags that none of the present subjects takes. what is how the user has named them.
func CheckFlags(cmd *cobra.Command, what string, present ...*subject.Subject) error {
	verb := cmd.Name()
	accepted := func(flag string) bool {
		return slices.ContainsFunc(present, func(s *subject.Subject) bool { return takes(s, verb, flag) })
	}
	refused := ""
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !accepted(f.Name) {
			refused = cmp.Or(refused, f.Name)
		}
	})
	names, testArgs := command.Operands(cmd)
	hasTests := slices.ContainsFunc(present, func(s *subject.Subject) bool { return s.OpenPackages != nil })
	switch {
	case len(testArgs) > 0 && !hasTests:
		return command.Refuse(fmt.Sprintf("the arguments after -- are for tests, and %s has none", what),
			command.Line([]string{verb}, names, command.GivenFlags(cmd, accepted)))
	case refused == "":
		return nil
	}
	why := fmt.Sprintf("in gyre %s, --%s is for %s, not for %s", verb, refused, namesOf(owners(verb, refused)),
		namesOf(present))
	if len(names) == 0 && verb != "replay" && TakesAll(cmd, verb, gotests.Subject) {
		return command.Refuse(why, command.Line([]string{verb, "./..."}, command.GivenFlags(cmd, command.AnyFlag)))
	}
	for _, other := range []string{"run", "fuzz"} {
		if len(names) == 1 && len(present) == 1 && TakesAll(cmd, other, present[0]) {
			return command.Refuse(why, command.Rewritten(cmd, other, command.AnyFlag))
		}
	}
	return command.Refuse(why, command.Rewritten(cmd, verb, accepted))
}

// TakesAll reports whether another verb takes all flags that were given to cmd, for the subject s.
func TakesAll(cmd *cobra.Command, verb string, s *subject.Subject) bool {
	if verb == "run" && cmd.Flags().Changed("for") && !cmd.Flags().Changed("all") { // That limits only --all.
		return false
	}
	other := command.FindVerb(cmd, verb)
	return len(command.GivenFlags(cmd, func(flag string) bool {
		meansAnotherThing := cmd.Name() == "trace" && flag == "all"
		return other.Flags().Lookup(flag) == nil || !takes(s, verb, flag) || meansAnotherThing
	})) == 0
}
