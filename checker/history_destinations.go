package checker

import (
	"runtime" //tidy:ok frees the entries of destinationsOf
	"slices"
	"sync" //tidy:ok for destinationsOf
	"weak" //tidy:ok the keys of destinationsOf
)

// Destinations returns the controller that a request was sent to, whether or not it has answered. There are several if
// equal requests went to several controllers at the same instant, as with gossip.
//
// Only the History that a check was given knows where an unanswered request went. A copy of it returns nil.
func (h *History) Destinations(r Request) []string {
	if r.Controller != "" {
		return []string{r.Controller}
	}
	if d, ok := destinationsOf.Load(weak.Make(h)); ok {
		return slices.Clone(d.(destinations)[r])
	}
	return nil
}

// destinations has the controllers that unanswered requests were sent to.
type destinations map[Request][]string

// destinationsOf maps a weak pointer to a History to its destinations. They cannot be a field: any new field would
// break unkeyed literals, and go-cmp panics on an unexported one.
var destinationsOf sync.Map //tidy:ok an entry belongs to one history, so no run sees that of another

// attachTo keeps d for as long as h is reachable.
func (d destinations) attachTo(h *History) {
	key := weak.Make(h)
	destinationsOf.Store(key, d)
	runtime.AddCleanup(h, destinationsOf.Delete, any(key))
}
