package desk

import "testing"

func ConcurrentDrawers(*testing.T) *Drawers   { return NewDrawers() }
func ConcurrentLamp(*testing.T) *Lamp[string] { return NewLamp[string]() }
func ConcurrentBell(*testing.T) *Bell         { return NewBell() }
func ConcurrentGoodTray(*testing.T) *GoodTray { return NewGoodTray(1) }

func ConcurrentFan(t *testing.T) *Fan {
	f := NewFan()
	t.Cleanup(f.stopMotor)
	return f
}

//gyre:weak Claim
func ConcurrentWeakDrawers(*testing.T) *Drawers { return NewDrawers() }

//gyre:atomic
//gyre:skip Reading
func ConcurrentAtomicClock(*testing.T) *Clock { return new(Clock) }

func ConcurrentClock(*testing.T) *Clock { return new(Clock) }

//gyre:skip Put Len Close Crash
func ConcurrentEmptyTray(*testing.T) *GoodTray { return NewGoodTray(1) }
