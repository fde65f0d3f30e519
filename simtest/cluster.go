package simtest

import (
	"bufio"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"gyre/internal/harness/evidence"
	"gyre/sim"
)

// Cluster is a test's handle on a cluster of real programs. The functions registered with it are called
// sequentially, so they may share variables. They may block and take virtual time.
type Cluster struct {
	ops                []op
	always, eventually []check
	reported           map[checkFailure]bool
	hasHeld            map[string]bool // the Eventually checks that have held at the deadline or later
}

// A checkFailure is one way in which a check fails.
type checkFailure struct {
	name    string
	rung    evidence.Rung
	message string // without the words that have digits
}

var wordWithDigit = regexp.MustCompile(`\S*\d\S*`)

func newCheckFailure(name string, rung evidence.Rung, err error) checkFailure {
	return checkFailure{name, rung, wordWithDigit.ReplaceAllString(err.Error(), "N")}
}

// Op adds a user operation, such as "put". The plan decides when do is called, and with which n in [0, below).
// Op panics unless name is one word other than "settle" and below is positive.
func (k *Cluster) Op(name string, below int, do func(n int)) {
	oneWord := name != "" && !strings.ContainsFunc(name, unicode.IsSpace)
	sim.Assert(oneWord, "operation %q: a name must be one non-empty word", name)
	sim.Assert(name != "settle", "operation settle: that name is reserved for the end of the faults")
	sim.Assert(below > 0, "operation %s: below must be positive, not %d", name, below)
	k.ops = append(k.ops, op{name, below, do})
	fmt.Println("op", name, below)
}

// Always adds an invariant that must hold even during faults. It is checked every second and after each operation.
func (k *Cluster) Always(name string, holds func() error) {
	k.always = append(k.always, check{name, holds})
}

// Eventually adds a liveness check that must become true within Config.Settle after the last fault has ended, and
// then stay true. It is called every second from the end of the faults, so it may fail at first, for example while
// it reconnects. Config.Relapses can limit how often it fails again before its deadline.
func (k *Cluster) Eventually(name string, holds func() error) {
	k.eventually = append(k.eventually, check{name, holds})
}

// Fault injects a fault now. The syntax is that of a scenario line without its time: "crash n1 for=4s". The
// command "gyre list faults" lists them.
func (k *Cluster) Fault(directive string) {
	fmt.Println("fault", directive)
	time.Sleep(time.Microsecond) // it happens when the program waits
}

// run is the main loop of the test host. It executes the operations that the simulator sends on standard input,
// checking the invariants in between, until it is told that the faults have ended.
func (k *Cluster) run(c *Config) {
	if len(k.ops)+len(k.always)+len(k.eventually) == 0 {
		return // The test has registered nothing, so it is complete.
	}
	k.reported = map[checkFailure]bool{}
	commands := make(chan string)
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			commands <- lines.Text()
		}
	}()
	ticker := time.NewTicker(time.Second)
	k.executeUntilSettle(commands, ticker.C)
	k.checkLiveness(c.Settle, c.Relapses, ticker.C)
}

// checkLiveness gives the liveness checks one settle period to become true, with at most the allowed number of
// relapses, unless that is 0. They must hold throughout a second one.
func (k *Cluster) checkLiveness(settle sim.Duration, allowed int, ticks <-chan time.Time) {
	k.hasHeld = map[string]bool{}
	// checkForPeriod checks the invariants and calls checkLiveness once a second, for one settle period.
	checkForPeriod := func(checkLiveness func()) {
		end := time.Now().Add(time.Duration(settle) * time.Microsecond)
		for time.Now().Before(end) {
			k.checkInvariants()
			checkLiveness()
			<-ticks
		}
	}
	afterPeriod := settle.String() + " after the last fault had ended"

	// In the first period the liveness checks run, but need not pass before its end.
	held, relapses := make([]bool, len(k.eventually)), make([][]error, len(k.eventually))
	checkForPeriod(func() {
		for i, liveness := range k.eventually {
			err := liveness.holds()
			if err != nil && held[i] {
				relapses[i] = append(relapses[i], err)
			}
			held[i] = err == nil
		}
	})
	k.requireConverged(afterPeriod, afterPeriod)

	// In the second they must keep passing. Closure is the evidence of a check that has passed and then failed again.
	checkForPeriod(func() {
		k.requireConverged(afterPeriod, "the check had passed, then failed again without a fault")
	})
	k.requireConverged(afterPeriod, afterPeriod)

	for i, errs := range relapses {
		switch name := k.eventually[i].name; {
		case allowed != 0 && len(errs) > max(allowed, 0):
			k.reportOscillation(name, errs, allowed)
		case allowed == 0 && len(errs) > defaultRelapsesOfPrograms:
			fmt.Printf("caveat %q\n", fmt.Sprintf("%q passed and failed again more than %d times, which may be a workload "+
				"or an oscillation; to limit that, set Config.Relapses", name, defaultRelapsesOfPrograms))
		}
	}
}

// oscillationMark follows the error of a check in the cause of an oscillation. Saved files have it.
const oscillationMark = ", oscillation:"

// reportOscillation reports the errors of a check's relapses, except those that have outlasted the deadline and are
// reported already.
func (k *Cluster) reportOscillation(name string, relapses []error, allowed int) {
	remark := fmt.Sprintf(oscillationMark+" the check passed and failed again %d times, and Config.Relapses allows %d",
		len(relapses), allowed)
	for _, err := range relapses[max(allowed, 0):] {
		if !k.reported[newCheckFailure(name, evidence.Deadline, err)] {
			k.reportViolation(name, evidence.Closure, err, remark)
		}
	}
}

// executeUntilSettle executes commands, each the name of an operation and its numeric argument, until it receives the
// command "settle". It checks the invariants after each command and each tick.
func (k *Cluster) executeUntilSettle(commands <-chan string, ticks <-chan time.Time) {
	for settling := false; !settling; {
		select {
		case <-ticks:
		case line := <-commands:
			name, number, _ := strings.Cut(line, " ")
			settling = name == "settle"
			for _, o := range k.ops {
				if n, err := strconv.Atoi(number); o.name == name && err == nil {
					o.do(n)
				}
			}
		}
		k.checkInvariants()
	}
}

// checkInvariants evaluates each Always.
func (k *Cluster) checkInvariants() {
	for _, a := range k.always {
		if err := a.holds(); err != nil {
			k.reportViolation(a.name, evidence.Witness, err, "")
		}
	}
}

// requireConverged reports each Eventually check that fails. The remark late is for one that has not held since the
// deadline, and relapsed for one that has.
func (k *Cluster) requireConverged(late, relapsed string) {
	for _, s := range k.eventually {
		switch err := s.holds(); {
		case err == nil:
			k.hasHeld[s.name] = true
		case k.hasHeld[s.name]:
			k.reportViolation(s.name, evidence.Closure, err, ", "+relapsed)
		default:
			k.reportViolation(s.name, evidence.Deadline, err, ", "+late)
		}
	}
}

// reportViolation prints a new way in which a check fails, in the form that the simulator parses. The simulator may end
// the run there. Otherwise the test continues, so that this failure does not hide another.
func (k *Cluster) reportViolation(name string, rung evidence.Rung, err error, remark string) {
	failure := newCheckFailure(name, rung, err)
	if k.reported[failure] {
		return
	}
	k.reported[failure] = true
	fmt.Printf("violated %q %s: %s\n", name, rung, strings.ReplaceAll(err.Error()+remark, "\n", " "))
	time.Sleep(time.Microsecond) // the simulator reads the line when the program waits
}
