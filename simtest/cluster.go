package simtest

import (
	"bufio"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"gyre/harness/evidence"
	"gyre/sim"
)

// Cluster is a cluster of programs under test, as its test sees it. All functions that the test gives it are called one
// after the other, so they may share variables. They may take time.
type Cluster struct {
	ops          []op
	always, soon []check
}

// Op adds an operation of a user, such as "put". The plan decides when it happens, and with which n from 0 to below-1.
func (k *Cluster) Op(name string, below int, do func(n int)) {
	k.ops = append(k.ops, op{name, below, do})
	fmt.Println("op", name, below)
}

// Always adds a check that must hold at all times, also during faults. It is made each second, and after operations.
func (k *Cluster) Always(name string, holds func() error) {
	k.always = append(k.always, check{name, holds})
}

// Eventually adds a check that must become true within Config.Settle after the last fault has ended, and then stay
// true. It is made each second from then on, so it may fail at first, because a connection has to be opened anew.
func (k *Cluster) Eventually(name string, holds func() error) {
	k.soon = append(k.soon, check{name, holds})
}

// Fault causes a fault now, as a line of a scenario does: "crash n1 for=4s". gyre list faults has them.
func (k *Cluster) Fault(directive string) {
	fmt.Println("fault", directive)
	time.Sleep(time.Microsecond) // it happens when the program waits
}

// run carries out the operations of the plan, and checks what there is to check.
func (k *Cluster) run(settle sim.Duration) {
	if len(k.ops)+len(k.always)+len(k.soon) == 0 {
		return // body was the whole test
	}
	typed := make(chan string)
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			typed <- lines.Text()
		}
	}()
	each := time.NewTicker(time.Second)
	for quiet := false; !quiet; k.safe() {
		select {
		case <-each.C:
		case line := <-typed:
			name, number, _ := strings.Cut(line, " ")
			quiet = name == "settle"
			for _, o := range k.ops {
				if n, err := strconv.Atoi(number); o.name == name && err == nil {
					o.do(n)
				}
			}
		}
	}
	for _, rung := range []evidence.Rung{evidence.Deadline, evidence.Closure} {
		for end := time.Now().Add(time.Duration(settle) * time.Microsecond); time.Now().Before(end); <-each.C {
			k.safe()
			if rung == evidence.Closure {
				k.settled(rung, "it was right, and went wrong by itself")
				continue
			}
			for _, s := range k.soon {
				_ = s.holds() // there is still time
			}
		}
		k.settled(rung, settle.String()+" after the last fault had ended")
	}
}

// safe evaluates each Always.
func (k *Cluster) safe() {
	for _, a := range k.always {
		if err := a.holds(); err != nil {
			violated(a.name, evidence.Witness, err.Error())
		}
	}
}

// settled evaluates each Eventually.
func (k *Cluster) settled(rung evidence.Rung, text string) {
	for _, s := range k.soon {
		if err := s.holds(); err != nil {
			violated(s.name, rung, fmt.Sprintf("%v, %s", err, text))
		}
	}
}

// violated ends the run.
func violated(name string, rung evidence.Rung, text string) {
	fmt.Printf("violated %q %s: %s\n", name, rung, strings.ReplaceAll(text, "\n", " "))
	select {}
}
