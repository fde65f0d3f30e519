package explained

import (
	"sync"
	"testing"
)

func twice(f func()) {
	var all sync.WaitGroup
	all.Go(f)
	all.Go(f)
	all.Wait()
}

func TestRaceCounts(t *testing.T) {
	var r Registry
	twice(func() { r.Enter("a") })
	if r.Users("a") != 2 {
		t.Error("a user is missing")
	}
}

func TestRacePanics(t *testing.T) {
	var r Registry
	twice(func() { r.Enter("a"); r.Leave("a") })
}

func TestRaceHangs(t *testing.T) {
	var r Registry
	go r.Post("a", "hello")
	r.Next("a")
}

func TestRaceOfDeposit(t *testing.T) {
	var a Account
	twice(func() { a.Deposit(1) })
	if a.Balance() != 2 {
		t.Error("a deposit is lost")
	}
}

func TestRaceOfDouble(t *testing.T) {
	a := Account{balance: 1}
	twice(a.Double)
	if a.Balance() != 4 {
		t.Error("the balance was doubled once")
	}
}

func TestInbox(t *testing.T) {
	var i Inbox
	go i.Put()
	i.Take()
}
