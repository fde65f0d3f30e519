package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/mermaid"
	"gyre/model"
	"gyre/sim"
)

// What package explain adds to a verdict.

// Link is one step of a causal chain.
type Link struct {
	Step   uint64 // 0: an outside event that is no step of a node
	Cause  uint64 // the previous step in the chain; 0 if that is an outside event
	At     sim.Time
	Node   sim.NodeID
	What   string
	Action string // what was done about the subject, in a word: created, asked, dropped, ...; else empty
}

// Dispute is one cycle of a spin, as a cycle of decisions: who wrote what, because of which message, at which log
// index.
type Dispute struct {
	Class  string // stale revert, echo, retry storm, two writers, resonance, starvation, or unfollowed if it is not known
	Why    string // how the class shows in this run
	Closed bool   // every turn leads to the next, and the last to the first
	Turns  []Turn // oldest first; the first follows the last

	// Stale is the answer from before the cycle that its router goes on believing, or nil.
	Stale *StaleAnswer
}

// StaleAnswer is the answer of a controller that a router's session has ended, although another controller has it.
type StaleAnswer struct {
	At     sim.Time
	From   sim.NodeID // the controller that did not know the session
	To     sim.NodeID // the router
	Issuer sim.NodeID // the controller that knew it
}

// Words describes the answer in a sentence that follows the name of the controller that gave it.
func (a *StaleAnswer) Words(names *model.Names) string {
	return fmt.Sprintf("did not know %s's session (%s did), said it had ended",
		names.Name(sim.Nodes, uint64(a.To)), names.Name(sim.Nodes, uint64(a.Issuer)))
}

// Turn is what one node read and then wrote.
type Turn struct {
	At      sim.Time
	Node    sim.NodeID
	Party   string     // name of the node
	From    sim.NodeID // who sent what it read; 0: nobody, the cause was inside the node
	Read    string     // create-reply rtr1#1 ok
	Version uint64     // newest log index that a controller had applied when it read; 0 for a router
	Did     []Deed
	Wrote   []string // Did in words: asked to remove rtr1#1, applied the create of rtr1#1 at index 9
}

// Add adds what the node did, each thing once.
func (t *Turn) Add(did []Deed) {
	for _, d := range did {
		if !slices.Contains(t.Did, d) {
			t.Did, t.Wrote = append(t.Did, d), append(t.Wrote, d.String())
		}
	}
}

// Deed is something that a node did in a turn. What, Term and Rest make a sentence after the name of the node.
type Deed struct {
	What  string // applied the create of
	Term  string // the terminator, if the sentence names it
	Rest  string
	Index uint64 // where in the log; 0: nowhere
	Plain string // What for those who do not know the code; empty: the same
	Aside bool   // an answer, or an entry in a registry: another deed shows it as well
}

// String returns all that is known.
func (d Deed) String() string {
	at := ""
	if d.Index != 0 {
		at = fmt.Sprintf(" at index %d", d.Index)
	}
	return d.words(d.What, d.Term, at)
}

// Brief is String without the log, for people who do not know the code. It calls the terminator as the caller does.
func (d Deed) Brief(term string) string { return d.words(cmp.Or(d.Plain, d.What), term, "") }

func (d Deed) words(what, term, at string) string {
	if d.Term != "" {
		what += " " + term
	}
	return what + at + d.Rest
}

// Words describes the dispute in sentences, one for each turn, oldest first.
func (d *Dispute) Words(names *model.Names) []string {
	lines := []string{}
	for i := range d.Turns {
		lines = append(lines, d.Turns[i].At.Clock()+"  "+d.Turns[i].Words(names))
	}
	return lines
}

// Words describes a turn (one node's step in a chain of causes) in one sentence: what the node received and from
// whom, how far it had applied the log, and what it did. Parts that are not known are omitted.
func (t *Turn) Words(names *model.Names) string {
	text := t.Party
	if t.Read != "" {
		text += " got " + t.Read
		if t.From != 0 {
			text += " from " + names.Name(sim.Nodes, uint64(t.From))
		}
	}
	if t.Version != 0 {
		text += fmt.Sprintf(" with the log at index %d", t.Version)
	}
	if len(t.Wrote) > 0 {
		text += ": " + strings.Join(t.Wrote, ", ")
	}
	return text
}

// Mermaid returns the source of a Mermaid sequence diagram of d. A Dispute is one cycle of a terminator that is
// created and deleted over and over, as a list of turns in which nodes read and write. The diagram has one loop,
// labelled with the kind of feedback (d.Class).
func (d *Dispute) Mermaid() string {
	var diagram mermaid.Sequence
	seen := map[sim.NodeID]bool{}
	for i := range d.Turns {
		if t := &d.Turns[i]; !seen[t.Node] {
			seen[t.Node] = true
			diagram.Participant(t.Party, "")
		}
	}
	diagram.Loop(d.Class, func() {
		d.Each(func(party, text string) { diagram.Note(party, party, text) }, diagram.Message)
	})
	return diagram.Source()
}

// Each walks one create-and-delete cycle of a terminator in the order of a sequence diagram. It calls onAction for
// what a node did in its turn, and onMessage for the message that leads to the next turn. If the cycle is closed,
// the last turn leads back to the first.
func (d *Dispute) Each(onAction func(party, text string), onMessage func(from, to, text string)) {
	for i := range d.Turns {
		t := &d.Turns[i]
		if len(t.Wrote) > 0 {
			onAction(t.Party, strings.Join(t.Wrote, ", "))
		}
		if i == len(d.Turns)-1 && !d.Closed {
			break
		}
		next := &d.Turns[(i+1)%len(d.Turns)]
		onMessage(t.Party, next.Party, cmp.Or(next.Read, "the log")) // A turn without a message has read the raft log.
	}
}
