package p

import "sync/atomic"

type Account struct{ balance atomic.Int32 }

func (a *Account) Deposit() {
	a.balance.Store(a.balance.Load() + 1)
}

func (a *Account) Withdraw() {
	a.balance.Add(-1)
}
