package gotests

import (
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
)

// A flagUse says what gyre test does with a flag of go test.
type flagUse int

const (
	implemented flagUse = iota // testCommand defines it
	buildValue                 // it goes to the go command, with its value
	buildSwitch                // it goes to the go command, and needs no value
	refused
)

// A goFlag is a row of goFlags.
type goFlag struct {
	names string // separated by spaces; name=value stands for the flag with only that value
	use   flagUse
	note  string // what the flags do here, or why they are refused
}

// goFlags has every flag of go test and go build. A test compares it with the help of the go command, and keeps the
// tables of docs/go-test.md equal to it.
var goFlags = []goFlag{
	{"run skip short race", implemented, "as in go test"},
	{"v", implemented, "also prints the trace of each failure"},
	{"json", implemented, "as in go test, with one more event for each finding"},
	{"list", implemented, "lists tests, fuzz tests and examples, and builds nothing"},
	{"count", implemented, "runs each seed so many times, and turns the cache off"},
	{"failfast", implemented, "stops at the first finding that fails the run"},
	{"timeout", implemented, "limits one run of one test, by default to a minute; 0 means no limit"},
	{"parallel", implemented, "limits the parallel tests in a process, by default to 8; -j sets the processes"},
	{"cpu", implemented, "simulated tests see the greatest value as GOMAXPROCS, and runs in real time get each"},
	{"shuffle", implemented, "sets the order of the tests that run together in one process"},
	{"cover covermode coverpkg coverprofile outputdir", implemented, "coverage of all schedules together"},
	{"fullpath", implemented, "prints absolute paths"},
	{"C", implemented, "changes to the directory first, and implies -fullpath"},
	{"p", implemented, "limits the compilers and, unless -j is given, the test processes that run at a time"},
	{"args", implemented, "passes the rest of the command line to the test binaries"},
	{"vet", implemented, "as in go test"},
	{"gcflags", implemented, "as in go test, but the standard library stays optimized"},
	{"asmflags installsuffix ldflags mod modfile pgo tags toolexec", buildValue, "passed to the go command"},
	{"buildvcs modcacherw trimpath", buildSwitch, "passed to the go command"},

	{"bench benchmem benchtime", refused, "computing takes no virtual time, so use go test for benchmarks"},
	{"fuzz fuzzminimizetime fuzztime", refused, "Gyre runs only the seed corpus, so use go test to fuzz"},
	{"blockprofile blockprofilerate cpuprofile memprofile memprofilerate mutexprofile mutexprofilefraction trace", refused,
		"a profile would describe one simulated process of thousands, so use go test"},
	{"artifacts", refused, "each of thousands of runs would leave its artifacts"},
	{"c o", refused, "the binary is deterministic only when Gyre gives it a schedule"},
	{"exec", refused, "Gyre must start the binary itself, to share memory with it"},
	{"overlay", refused, "Gyre needs this flag for its patched standard library"},
	{"asan msan", refused, "Gyre uses the hooks of the sanitizers to preempt goroutines"},
	{"buildmode compiler gccgoflags linkshared pkgdir", refused,
		"Gyre needs an ordinary executable with the patched runtime of the gc compiler"},
	{"a n work x", refused, "Gyre runs several go commands in a temporary directory, and shows only their errors"},
}

// lookupGoFlag returns the row of a flag with this value.
func lookupGoFlag(name, value string) (goFlag, bool) {
	for _, wanted := range []string{name + "=" + value, name} {
		for _, row := range goFlags {
			if slices.Contains(strings.Fields(row.names), wanted) {
				return row, true
			}
		}
	}
	return goFlag{}, false
}

// goFlagNames returns the names of the flags that have one of these uses.
func goFlagNames(uses ...flagUse) (names []string) {
	for _, row := range goFlags {
		if slices.Contains(uses, row.use) {
			names = append(names, strings.Fields(row.names)...)
		}
	}
	return names
}

// splitFlag takes apart a flag as package flag does. Like go test, it accepts -test.run for -run.
func splitFlag(arg string) (name, value string, hasValue bool) {
	name, value, hasValue = strings.Cut(strings.TrimPrefix(arg[1:], "-"), "=")
	if short, found := strings.CutPrefix(name, "test."); found {
		if _, known := lookupGoFlag(short, value); known {
			name = short
		}
	}
	return name, value, hasValue
}

// lookupFlag finds a flag of a command by its long or its short name.
func lookupFlag(cmd *cobra.Command, name string) *pflag.Flag {
	if len(name) == 1 && cmd.Flags().ShorthandLookup(name) != nil {
		return cmd.Flags().ShorthandLookup(name)
	}
	return cmd.Flags().Lookup(name)
}

// IsFlag reports whether an argument has the form of a flag.
func IsFlag(arg string) bool { return len(arg) > 1 && arg[0] == '-' }

// OwnFlagOfTests is the hidden flag that carries a word of the command line to the test binaries.
const OwnFlagOfTests = "flag-of-tests"

var attachedWorkers = regexp.MustCompile(`^-j\d+$`)

// TranslateGoTestFlags rewrites the arguments of gyre test, which follow the rules of go test, into a form that cobra
// can parse. A known flag becomes --name or --name=value, and -args becomes --.
//
// As under go test, an unknown flag is meant for the test binaries, and so are all plain words after it. Each of these
// is wrapped in the hidden flag ownFlagOfTests. An unknown flag before the packages is an error if it could swallow
// them.
func TranslateGoTestFlags(cmd *cobra.Command, args []string) (out []string, err error) {
	cmd.InitDefaultHelpFlag()
	var sawPackage, sawFlagOfTests bool
	for len(args) > 0 {
		arg := args[0]
		args = args[1:]
		switch {
		case arg == "-args" || arg == "--args" || arg == "--":
			return slices.Concat(out, []string{"--"}, args), nil
		case !IsFlag(arg) && sawFlagOfTests:
			out = append(out, "--"+OwnFlagOfTests+"="+arg)
			continue
		case !IsFlag(arg):
			out, sawPackage = append(out, arg), true
			continue
		case attachedWorkers.MatchString(arg): // cobra understands -j4 as it is
			out = append(out, arg)
			continue
		}
		name, value, hasValue := splitFlag(arg)
		flag := lookupFlag(cmd, name)
		// Many tests have a flag -seed of their own, and keep it wherever go test would pass it to them.
		if name == "seed" && (sawPackage || !strings.HasPrefix(arg, "--")) {
			flag = nil
		}
		needsValue := flag != nil && flag.NoOptDefVal == "" // Boolean flags have a default for a missing value.
		if needsValue && !hasValue && len(args) > 0 {
			value, hasValue, args = args[0], true, args[1:]
		}
		// Gyre cannot support some flags of go test, and says why.
		if row, _ := lookupGoFlag(name, value); row.use == refused {
			return nil, cli.Usage("gyre test has no -%s: %s", name, row.note)
		}
		// Before the packages, an unknown flag goes to the tests only if it has one dash and no plain word follows it,
		// which could be either its value or a package.
		hasOneDash, noWordFollows := !strings.HasPrefix(arg, "--"), len(args) == 0 || IsFlag(args[0])
		mayBelongToTests := sawPackage || hasOneDash && noWordFollows
		switch {
		case flag == nil && mayBelongToTests:
			out, sawFlagOfTests = append(out, "--"+OwnFlagOfTests+"="+arg), true
		case flag == nil:
			return nil, cli.Usage("unknown flag %q for gyre test%s", "--"+name,
				suggestTestFlag(cmd, name, "flags of your tests go after the packages"))
		case hasValue:
			out = append(out, "--"+flag.Name+"="+value)
		default:
			out = append(out, "--"+flag.Name)
		}
	}
	return out, nil
}

// suggestTestFlag returns a parenthesis with the flag that the user may have meant by name, or else with advice.
func suggestTestFlag(cmd *cobra.Command, name, advice string) string {
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
	return cli.Near("--"+name, names, advice)
}
