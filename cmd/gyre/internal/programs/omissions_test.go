package programs_test

import (
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
)

// printer prints its arguments as lines, once a second.
const printer = `package main

import (
	"os"
	"time"
)

func main() {
	for ; ; time.Sleep(time.Second) {
		for _, line := range os.Args[1:] {
			println(line)
		}
	}
}
`

func projectWithPrinter(t *testing.T) userProject {
	longtest.BeforeMerge(t, "it builds a program")
	programtest.NeedSandbox(t)
	p := userProject{t, t.TempDir()}
	p.write("go.mod", "module example.com/printer\n\ngo 1.22\n")
	p.write("main.go", printer)
	p.gyre("build -ldflags=-w -o printer .", command.ExitOK, "")
	return p
}

func TestNoCommandRunsAProgramThatDiffersFromItsSource(t *testing.T) {
	p := projectWithPrinter(t)
	p.write("s.txt", "host a runs ./printer broken\nexpect never broken\nsettle 5s\n")
	p.gyre("fuzz s.txt --seeds 1..1 --no-explain", command.ExitViolated, "s-found.txt")
	p.write("main.go", printer+"// An edit.\n")
	for _, line := range []string{
		"run s.txt", "fuzz s.txt --seeds 1..1", "trace s.txt", "shrink s.txt", "report s.txt", "replay s-found.txt",
	} {
		p.gyre(line, command.ExitInconclusive, "printer differs from its source main.go")
	}
	p.write("main.go", printer) // It is newer than the program, but the same.
	p.gyre("run s.txt --no-explain", command.ExitViolated, "violated")
}

func TestScenarioThatIsNotCarriedOutHasNoVerdict(t *testing.T) {
	p := projectWithPrinter(t)
	const hosts = "host a,b runs ./printer fine\nexpect never broken\nsettle 5s\n"
	for _, c := range []struct{ lines, kind, why string }{
		{"role leader says elected\n1s crash leader\n", "skipped-line", "1s crash leader: it names nobody"},
		{"1s unplug a state=9 for=1s\n", "skipped-line", "a has only disk states 0 to"},
		{"expect progress within 5m while 2 of a,b says fine\n", "short-run", "the run is shorter than that"},
		{"client c runs ./printer 'call put x 1' return\nexpect linearizable\n", "partial-check", "only writes completed"},
	} {
		p.write("s.txt", hosts+"outages up to 10s\n"+c.lines)
		p.write("s.waivers", "gyre.waivers/1\n")
		p.gyre("run s.txt", command.ExitInconclusive, c.why)
		p.gyre("fuzz s.txt --seeds 1..1", command.ExitInconclusive, "the scenario as written ("+c.kind+")")
		p.write("s.waivers", "gyre.waivers/1\ns "+c.kind+": it is meant\n")
		p.gyre("fuzz s.txt --seeds 1..1", command.ExitOK, "waived")

		p.write("saved/s-found.txt", "cause: lost write [no faults]\n"+strings.ReplaceAll(hosts+c.lines, "./", "../"))
		p.gyre("run saved/s-found.txt", command.ExitOK, c.why)
	}

	p.write("s.txt", hosts+"1s crash a\n2s crash a\n")
	p.gyre("run s.txt", command.ExitOK, "note: 2s crash a")
	for _, within := range []string{"30s", "2m"} { // The runs of a search, or its long outages, are long enough.
		p.write("s.txt", hosts+"1s pause a for=1s\nexpect progress within "+within+" while 1 of a,b says fine\n")
		p.gyre("fuzz s.txt --seeds 1..8", command.ExitOK, "holds")
	}
}

func TestHistoryOfWritesAloneHasNoVerdict(t *testing.T) {
	p := userProject{t, t.TempDir()}
	p.write("h.edn", "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n")
	p.gyre("history h.edn", command.ExitInconclusive, "only writes completed")
}
