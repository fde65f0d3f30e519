package gotest

import (
	"fmt"
	"sync"
	"time"
)

// A progressReporter serializes the calls of Config.Show. Its mutex is also held while a failure is printed.
type progressReporter struct {
	sync.Mutex
	show func(Progress)
}

func (r *progressReporter) report(p Progress) {
	if r != nil && r.show != nil {
		r.Lock()
		defer r.Unlock()
		r.show(p)
	}
}

// startActivity reports an activity and its elapsed time once a second, until the returned function is called.
func (r *progressReporter) startActivity(activity string) (done func()) {
	start, stop := time.Now(), make(chan bool)
	go func() {
		for tick := time.Tick(time.Second); ; {
			select {
			case <-stop:
				return
			case <-tick:
				r.report(Progress{Activity: fmt.Sprintf("%s  %s", activity, time.Since(start).Round(time.Second))})
			}
		}
	}()
	return func() { stop <- true }
}
