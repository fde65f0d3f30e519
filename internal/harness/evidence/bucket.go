package evidence

import (
	"fmt"
	"strings"
)

// Bucket identifies a kind of finding. As far as Gyre can tell, two findings in one bucket are the same problem. A
// bucket does not depend on names, times or seeds.
type Bucket struct {
	Property  string // the violated property, or Fault
	Rung      string // of the proof: none if one event is the whole proof, empty for a fault
	Class     string // the causal class, empty if unknown
	Algorithm string
}

// Fault stands for the property if a run ended with a failed assertion.
const Fault = "fault"

// String renders a bucket in one line: ziti-1.0.0 no-spin closure learned>dropped>deleted.
func (b Bucket) String() string {
	return strings.Join(strings.Fields(b.Algorithm+" "+b.Property+" "+b.Rung+" "+b.Class), " ")
}

// ListBuckets lists buckets for an error message.
func ListBuckets(found []Bucket) string {
	if len(found) == 0 {
		return "it violates nothing"
	}
	list := make([]string, len(found))
	for i, b := range found {
		list[i] = fmt.Sprintf("%q", b)
	}
	return "it violates " + strings.Join(list, ", ")
}
