package program

import (
	"fmt"
	"slices"

	"gyre/harness"
	"gyre/sim"
)

// strict is the disk of which nothing is left but what a sync has promised.
const strict = "strict"

// Loss is a loss of power.
type Loss struct {
	Step   int // of the plan; -1 if a test has caused it
	Host   string
	States int  // in which the disk could have been afterwards, up to StatesMax
	Late   bool // it waited for an operation in vain
}

// unplug returns the directive that takes the power from hosts.
func unplug() harness.Row[*world] {
	return harness.Row[*world]{
		Usage: "TIME unplug NODES [after=N] [state=N] [for=SPAN]",
		Text: "The hosts lose power, with all that they have not synced to disk: at once, or in the middle of their Nth " +
			"operation on the disk. With state=N, part of it is on the disk, see gyre run --disk-states.",
		On: func(w *world, d *harness.Directive, t harness.Target) string {
			h := w.hosts[t.Host-1]
			switch {
			case h.dark:
				return "has no power"
			case d.Count > 0 && w.Up(t.Host):
				h.fuse = d
				h.life.wire.Fuse(d.Count)
			default:
				w.unplug(t.Host, d, false)
			}
			return ""
		},
		End: func(w *world, t harness.Target) {
			if d := w.hosts[t.Host-1].fuse; d != nil { // there was no such operation
				w.unplug(t.Host, d, true)
			}
		},
		Starts: true,
	}
}

// unplug takes the power from a host. late says that it has waited for an operation on the disk in vain.
func (w *world) unplug(id sim.NodeID, d *harness.Directive, late bool) {
	const most = 20 // lines about what is lost
	h := w.hosts[id-1]
	h.fuse = nil
	w.happens("unplug", id)
	w.darken(id)
	if err := h.disk.writeback(); err != nil {
		fail("writing what is old", err)
	}
	parts := make([]part, len(h.disk.journal))
	if w.plan.states || d.State > 0 {
		all := h.disk.states()
		parts = all[min(d.State, len(all)-1)]
		if d.State >= len(all) {
			w.line.Skip(unplug().Usage.Print(d), fmt.Sprintf("%s has only the states 0 to %d", h.name, len(all)-1))
		}
		w.o.Losses = append(w.o.Losses, Loss{w.plan.number(d), h.name, len(all), late})
	}
	lost, err := h.disk.lose(parts)
	if err != nil {
		fail("losing power", err)
	}
	told := map[string]bool{} // a file that is replaced again and again would hide all others
	lost = slices.DeleteFunc(lost, func(what string) (again bool) {
		again, told[what] = told[what], true
		return again
	})
	for i, what := range lost {
		if i == most {
			w.happens(fmt.Sprintf("loses %d other things", len(lost)-most), id)
			break
		}
		w.happens("loses "+what, id)
	}
}

// number returns which step of the plan a directive is, or -1.
func (p *Plan) number(d *harness.Directive) int {
	for i := range p.Steps {
		if d == &p.Steps[i] {
			return i
		}
	}
	return -1
}
