package gotest

import (
	"fmt"
	"sync"
	"time"
)

// voice lets several goroutines talk to the user, one at a time.
type voice struct {
	sync.Mutex
	show func(Progress)
}

func (v *voice) say(p Progress) {
	if v != nil && v.show != nil {
		v.Lock()
		defer v.Unlock()
		v.show(p)
	}
}

// during says each second what is being done and for how long, until the result is called.
func (v *voice) during(doing string) (done func()) {
	start, over := time.Now(), make(chan bool)
	go func() {
		for tick := time.Tick(time.Second); ; {
			select {
			case <-over:
				return
			case <-tick:
				v.say(Progress{Doing: fmt.Sprintf("%s  %s", doing, time.Since(start).Round(time.Second))})
			}
		}
	}()
	return func() { over <- true }
}
