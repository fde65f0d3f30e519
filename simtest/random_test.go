package simtest_test

import (
	"crypto/rand"
	"fmt"
	mathrand "math/rand"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

func TestCryptoRandIsSeededOnlyInsideRuns(t *testing.T) {
	inside, outside, builds := map[string]bool{}, map[string]bool{}, 0
	r := simtest.Run(simtest.Config{Seeds: 3, Faults: []string{}}, func(b *simtest.Bed[word]) {
		b.AddProcess("a", func(*simtest.Process[word]) { inside[rand.Text()] = true })
		other := make(chan string)
		go func() { other <- rand.Text() }()
		outside[<-other] = true
		builds++
	})
	if r.Finding != nil || len(inside) != 3 || len(outside) != builds {
		t.Errorf("%d texts in the runs of 3 seeds, and %d beside %d runs (%v)", len(inside), len(outside), builds, r.Finding)
	}
}

func TestUnseededMathRandIsReportedWithItsCure(t *testing.T) {
	expectFinding(t, "math/rand", replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
		host(b, "a", every(sim.Hour, func(_ sim.Time, out *sim.Outbox[word]) { out.Note(word(fmt.Sprint(mathrand.Int63()))) }))
	}), "//go:debug randseednop=0")
}
