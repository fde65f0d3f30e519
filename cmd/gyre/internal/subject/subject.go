// Package subject says what the verbs of gyre ask of a subject, and has what the subjects share to carry them out.
package subject

import (
	"github.com/spf13/cobra"

	"gyre/internal/finding"
)

// A Subject is a kind of system under test. The verbs parse their flags, find the subject of their arguments in the
// table subjects, and hand over to it. So they know no subject.
type Subject struct {
	Name string // as help and errors call it

	// Flags has, for each verb, the flags that this subject takes and some other does not. A flag that no subject lists is
	// general: all take it, and help shows it first.
	Flags map[string]string

	// Kinds are the headers of its saved files.
	Kinds []finding.Kind
	// Owns reports whether a regular file that the user has named is one of the subject's for the given verb. The file
	// has one of Kinds, or no header.
	Owns func(verb, path string) bool
	// IsSaved reports whether a file in a directory is one that the subject has saved. It may be damaged.
	IsSaved func(f finding.Listed) bool
	// BatchOf, if set, returns what the saved files or packages that one process runs must have in common.
	BatchOf func(path string) BatchKey

	// Open returns the scenario or saved file with this name. file has its text, unless Owns has recognized it.
	Open func(name string, file ScenarioFile) (Target, error)
	// OpenPackages is nil unless the subject consists of tests, whose binaries also take the arguments after --.
	OpenPackages func(b Batch) Searcher
	Replay       func(cmd *cobra.Command, f *ReplayFlags, b Batch) error
}

// A Searcher is something to run. Each method carries out the verb of the same name.
type Searcher interface {
	Run(cmd *cobra.Command, f *RunFlags) error
	Fuzz(cmd *cobra.Command, f *FuzzFlags) error
}

// A Target is one scenario or saved file. Each method carries out the verb of the same name.
type Target interface {
	Searcher
	Shrink(cmd *cobra.Command, f *ShrinkFlags) error
	Trace(cmd *cobra.Command, f *TraceFlags) error
	Report(cmd *cobra.Command, f *ReportFlags) error
	Debug(cmd *cobra.Command, f *DebugFlags) error
}

// A ScenarioFile is the name and the text of a scenario.
type ScenarioFile struct{ Name, Text string }

// A Batch is saved files or packages that one process can run.
type Batch struct {
	Subject *Subject
	BatchKey
	Args []string
}

// A BatchKey is what the members of a batch have in common, besides their subject.
type BatchKey struct {
	Module  string // the directory in which the go command must run; empty for the working directory
	Race    bool   // they need the race detector
	Tags    string // the build tags with which they were saved
	Damaged string // a file that cannot be run, and must not keep the others from it
	Types   bool   // the schedules are those of gyre test --types
}
