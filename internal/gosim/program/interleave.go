package program

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/story"
)

// tryInterleaved runs a plan that a search has made to interleave handlers. It is there to expose races, and
// lacks the timeline that its scenario may need to get anywhere, so that something is late or missing does not count.
func (s *Search) tryInterleaved(ctx context.Context, p *scenario.Plan) trial {
	t := s.tryBriefly(ctx, p)
	if t.failed() {
		t.ignore(func(v *expect.Violation) bool { return p.IsLiveness(v.Property) })
	}
	t.isInterleaved = true
	return t
}

// decidingSwitch returns a sentence about the preemption from which on the run of p fails, or "" if it finds none. It
// replays prefixes of a host's schedule, and bisects for one that fails and that passes without its last switch.
func (x *explainer) decidingSwitch(p *scenario.Plan) string {
	if len(p.Interleaved) == 0 {
		return ""
	}
	p = p.Clone()
	p.Replays = map[string]overlay.RunConfig{}
	failing := func() *expect.Outcome {
		if o, err := x.run(p); err == nil && o.ViolationWith(p.Target) != nil {
			return o
		}
		return nil
	}
	for _, host := range p.Interleaved {
		o := failing()
		if o == nil || x.runs > maxReruns/2 {
			return ""
		}
		schedule := o.Schedules[host].Switches
		replay := func(n int, window overlay.Window) *expect.Outcome {
			p.Replays[host] = overlay.RunConfig{Switches: schedule[:n], Window: window, Trace: window.To > 0}
			return failing()
		}
		if replay(0, overlay.Window{}) != nil { // It needs no preemption on this host.
			continue
		}
		passes, fails := 0, len(schedule)
		for fails-passes > 1 {
			if middle := (passes + fails) / 2; replay(middle, overlay.Window{}) != nil {
				fails = middle
			} else {
				passes = middle
			}
		}
		o = replay(fails, overlay.Window{})
		if o != nil { // The trace has room for only a part of the run.
			const points = 4000
			at := o.Schedules[host].LastSwitchAt
			o = replay(fails, overlay.Window{From: at - min(at, points), To: at + 1})
		}
		if o == nil || x.ctx.Err() != nil {
			return ""
		}
		return describeSwitch(host, schedule[fails-1], ownFrames(p, host, o.Schedules[host].Trace))
	}
	return ""
}

// ownFrames removes the positions in the standard library from the trace of a host.
func ownFrames(p *scenario.Plan, host string, trace []overlay.Step) []overlay.Step {
	_, words, _ := scenario.SplitCommand(p.GroupOf(host).Command) // validated by Parse
	files, _ := overlay.SourceFiles(p.Executable(words[0]))       // without them, all positions stay
	for _, file := range files {
		if root, ok := strings.CutSuffix(file, "/runtime/runtime2.go"); ok {
			for i, step := range trace {
				trace[i].At = slices.DeleteFunc(slices.Clone(step.At), func(at string) bool { return strings.HasPrefix(at, root) })
			}
			break
		}
	}
	return trace
}

// describeSwitch says where a switch has stopped its goroutine, given the trace up to that point. A switch in the
// standard library, such as one that lets another handler catch up, is described by the preemption before it.
func describeSwitch(host string, s overlay.Switch, trace []overlay.Step) string {
	isLast := true
	for i, step := range slices.Backward(trace) {
		if step.Event != overlay.EventOperation {
			continue
		}
		text := ""
		switch {
		case len(step.At) == 0:
		case isLast && step.Number == fmt.Sprint(s.Goroutine):
			text = "The deciding preemption is"
		case i+1 < len(trace) && trace[i+1].Number != step.Number:
			text = "The deciding switch follows a preemption"
		}
		isLast = false
		if text == "" {
			continue
		}
		text += fmt.Sprintf(" on %s at %s", host, story.DisplayPath(step.At[0]))
		if len(step.At) > 1 {
			text += ", from " + story.DisplayPath(step.At[1])
		}
		return text + ". "
	}
	return ""
}
