package world

import (
	"os"
	"strconv"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/programtest"
)

func TestRunDoesNotDependOnTheProtocolsOfTheKernel(t *testing.T) {
	// The arguments are those of the toy's part lacking, and all have the same length.
	const unrelated, multipathTCP, ipv6 = "2 132 93", "2 262 93", "0 010 97"
	run := func(lacks, machine string) string {
		_, lines := runScenario(t, programtest.Toy(t),
			"client c runs ./toy lacking "+lacks+"\nmachine "+machine+"\nseed 1\nsettle 1s")
		return strings.Join(lines, "\n")
	}
	want := run(unrelated, "fixed")
	if !strings.Contains(want, "[::]:7000") || !strings.Contains(want, "127.0.0.1:7002") {
		t.Fatalf("the program has not listened on all addresses:\n%s", want)
	}
	check.Equal(t, "without Multipath TCP", run(multipathTCP, "fixed"), want)
	check.Equal(t, "without IPv6", run(ipv6, "fixed"), want)
	if got := run(ipv6, "real"); !strings.Contains(got, "address family not supported") {
		t.Errorf("a finding of an earlier release does not see the real kernel:\n%s", got)
	}
}

func TestHostsSeeFixedTables(t *testing.T) {
	_, lines := runScenario(t, programtest.Toy(t), "client c runs ./toy tables\nsettle 1s")
	check.Equal(t, "the output", strings.Join(lines, "\n"), `1 types "image/png" ""
1 no roots true
1 users 65534 user: unknown user daemon
1 ports 5432 true
1 resolver "nameserver 127.0.0.1\n" 21
1 CPUs 1
1 exit status 0`)
}

func TestFindingsOfEarlierReleasesSeeTheMachinesTables(t *testing.T) {
	users, err := os.ReadFile("/etc/passwd")
	check.Must(t, err)
	const header = "# toy: 1s c: it fails\n\nclient c runs ./toy size /etc/passwd\nclock moves\nseed 1\nsettle 1s\n"
	for line, isReal := range map[string]bool{"": true, "machine real\n": true, "machine fixed\n": false} {
		_, lines := runScenario(t, programtest.Toy(t), header+line)
		check.Equal(t, line+"has the machine's users", lines[0] == "1 "+strconv.Itoa(len(users)), isReal)
	}
}
