package overlay

import (
	"bytes"
	"io"
	"strings"
)

// inputEdits make a test process report what it reads through package os; see _std/runtime/gyre_inputs.go.
var inputEdits = []edit{
	{"runtime/proc.go", "main", "", "gyreInitInputs();"},
	{"internal/testlog/log.go", "Getenv", "", `gyreNoteInput("getenv", name);`},
	{"internal/testlog/log.go", "Open", "", `gyreNoteInput("open", name);`},
	{"internal/testlog/log.go", "Stat", "", `gyreNoteInput("stat", name);`},
	{"os/env.go", "Environ", "", `gyreNoteInput("environ", "");`},
	{"os/exec.go", "StartProcess", "", `gyreNoteInput("unknown", name);`},
	{"os/file.go", "Chdir", "", `gyreNoteInput("chdir", dir);`},
	{"os/file.go", "Readlink", "", `gyreNoteInput("stat", name);`},
	{"os/file.go", "Rename", "", `gyreNoteInput("open", oldpath);`},
	{"os/file_posix.go", "File.Chdir", "return nil", `gyreNoteInput("chdir", f.name);`},
	{"os/file_unix.go", "Link", "", noteLink},
	{"os/file_unix.go", "Symlink", "", noteSymlink},
	{"os/root.go", "Root.Symlink", "", noteSymlink},
	{"os/root.go", "Root.logOpen", "", `gyreNoteInput("open", joinPath(r.Name(), name));`},
	{"os/root.go", "Root.logStat", "", `gyreNoteInput("stat", joinPath(r.Name(), name));`},
}

// A test that links a file into a temporary directory reads it there under a name that is no input.
const (
	noteLink    = `gyreNoteInput("open", oldname);`
	noteSymlink = `gyreNoteInput("symlink", oldname);`
)

// ReportInputsEnv is the setting of the environment with which a simulated test process reports its inputs. Its
// standard error must go through an InputFilter.
const ReportInputsEnv = "GYRE_INPUTS=1"

// An InputKind says how a process has used an Input.
type InputKind string

// The kinds of inputs.
const (
	InputGetenv  InputKind = "getenv"  // it has read this environment variable
	InputEnviron InputKind = "environ" // it has read the whole environment
	InputOpen    InputKind = "open"    // it has tried to open this file or directory
	InputStat    InputKind = "stat"    // it has asked for the metadata of this file
	InputChdir   InputKind = "chdir"   // it has tried to make this its working directory
	InputSymlink InputKind = "symlink" // it has tried to create a symbolic link with this target
	InputUnknown InputKind = "unknown" // it may have read anything, for example through a child process
)

// An Input is something outside a test binary on which the result of a test may depend.
type Input struct {
	Kind InputKind
	Name string // as the test wrote it; a path may be relative
}

// A record is inputPrefix, the kind, a space, the name and a zero byte. It has at most inputRecordMax bytes.
const (
	inputPrefix    = "\x00gyre: input "
	inputRecordMax = 4096
)

// ProbeRecord returns what instrumented code prints so that an InputFilter finds text as the name of an input.
func ProbeRecord(text string) string { return inputPrefix + "probe " + text + "\x00" }

// An InputFilter is a writer that separates the reports of inputs from the other output of a test process. If the
// output ends with what could be the beginning of a report, such as a zero byte, those bytes are dropped.
type InputFilter struct {
	Output io.Writer   // receives the other output
	Found  func(Input) // is called for each report

	pending []byte // what may be the beginning of a record
}

// Write passes the ordinary output in p on to f.Output, and calls f.Found for each record in it that reports an input
// of the test. A record is inputPrefix, a kind, a space, a name and a zero byte. An incomplete one at the end is held
// back until the next call.
func (f *InputFilter) Write(p []byte) (int, error) {
	rest := append(f.pending, p...)
	for len(rest) > 0 {
		ordinaryLen := indexOfRecord(rest)
		if _, err := f.Output.Write(rest[:ordinaryLen]); err != nil {
			return 0, err
		}
		rest = rest[ordinaryLen:]
		// What remains is empty or begins with a record, of which even the prefix may be incomplete.
		record, after, complete := bytes.Cut(rest[min(len(rest), len(inputPrefix)):], []byte{0})
		// Wait for the rest of the record, unless it is already too long.
		if !complete && len(rest) < inputRecordMax {
			break
		}
		kind, name, _ := strings.Cut(string(record), " ")
		f.Found(Input{InputKind(kind), name})
		rest = after
	}
	f.pending = append(f.pending[:0], rest...)
	return len(p), nil
}

// indexOfRecord returns the length of the ordinary output with which text begins. What follows is a record, or is too
// short to tell.
func indexOfRecord(text []byte) int {
	if i := bytes.Index(text, []byte(inputPrefix)); i >= 0 {
		return i
	}
	if i := bytes.LastIndexByte(text, 0); i >= 0 && bytes.HasPrefix([]byte(inputPrefix), text[i:]) {
		return i
	}
	return len(text)
}
