package desk

import "testing"

func ConcurrentOven(*testing.T) *Oven   { return NewOven() }
func ConcurrentMeter(*testing.T) *Meter { return new(Meter) }

func ConcurrentGoodCalendar(*testing.T) *GoodCalendar { return NewGoodCalendar() }

//gyre:skip Bake
func ConcurrentSafe(*testing.T) (*Safe, string) { return &Safe{Oven{alarm: make(chan bool)}}, "4711" }
