package night

import (
	"cmp"
	"slices"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/report/ci"
)

// A changeKind says what has become of a finding since the last night. The overview lists them in this order.
type changeKind int

const (
	appeared changeKind = iota
	returned
	stillOpen
	fixed
	excused
	stale
)

func (k changeKind) String() string {
	return [...]string{"new", "back", "open", "fixed", "known", "stale"}[k]
}

type change struct {
	entry
	kind      changeKind
	origin    string // see ci.NightItem
	isBlamed  bool   // Cause names the guilty hunks
	isExample bool   // the report describes the cause by this finding
	others    int    // the further findings with this cause, after groupChanges
}

// fixedLifetime is how long the file of a fixed finding is replayed, unless somebody commits it.
const fixedLifetime = 90 * 24 * time.Hour

// follow compares tonight's findings with the history.
func (m *merge) follow() {
	for _, f := range m.files { // The oldest file of a finding stands for it.
		for _, c := range m.casesOf(f) {
			m.followFailure(c, f)
		}
	}
	for _, c := range m.report.Cases {
		m.followFailure(c, &File{tonight: true})
	}
	hasVerdict := !slices.ContainsFunc(m.report.Cases, func(c ci.Case) bool { return c.Status == ci.Bad })
	for _, e := range m.past.Findings {
		if !slices.ContainsFunc(m.next.Findings, func(o entry) bool { return o.ID == e.ID }) {
			m.followPast(e, hasVerdict)
		}
	}

	// The replay cannot know that a finding is not new.
	for i := range m.report.Cases {
		c := &m.report.Cases[i]
		isOld := func(o change) bool { return o.kind == stillOpen && o.ID == c.Finding.ID }
		if c.Status == ci.New && c.Finding != nil && slices.ContainsFunc(m.changes, isOld) {
			c.Status, c.Finding.State = ci.StillFailing, finding.StillFailing
		}
	}
	for i := range m.report.Causes {
		if m.nights > 0 {
			m.report.Causes[i].State = "failing"
		}
	}
}

// followFailure records the finding of c, a result of the file f, if it fails.
func (m *merge) followFailure(c ci.Case, f *File) {
	isSame := func(e entry) bool { return e.ID == c.Finding.ID }
	if c.Finding == nil || !fails(c) || slices.ContainsFunc(m.next.Findings, isSame) {
		return
	}
	now := change{origin: originOf(c.Finding.Blame), entry: entry{
		ID: c.Finding.ID, Title: c.Finding.Title(), File: f.name, Command: c.Repeat, Since: m.Now, Commit: m.Commit,
	}}
	m.setCause(&now, c)
	if f.Version != "" && !m.Replayed { // The replay of a recording passes.
		now.Command = "gyre run " + cli.Quote(m.pathOf(f)) + " -a " + cli.Quote(cmp.Or(f.Label, f.Version))
	}
	switch i := slices.IndexFunc(m.past.Findings, isSame); {
	case i < 0:
	case m.past.Findings[i].isOpen():
		now.kind, now.Since, now.Commit = stillOpen, m.past.Findings[i].Since, m.past.Findings[i].Commit
	default:
		now.kind = returned
	}
	m.changes, m.next.Findings = append(m.changes, now), append(m.next.Findings, now.entry)
}

// followPast records what has become of an earlier finding that has not failed tonight. Only evidence closes it: a
// result of its own, or a night that has done all its work and no longer has its file.
func (m *merge) followPast(e entry, hasVerdict bool) {
	i := slices.IndexFunc(m.files, func(f *File) bool { return f.name == e.File })
	if !e.isOpen() || i >= 0 && m.files[i].aside {
		if e.isOpen() || m.Now.Sub(e.Closed) < fixedLifetime {
			m.next.Findings = append(m.next.Findings, e)
		}
		return
	}
	cases := slices.DeleteFunc(slices.Clone(m.report.Cases), func(c ci.Case) bool {
		return c.Finding == nil || c.Finding.ID != e.ID
	})
	if i >= 0 {
		cases = append(m.casesOf(m.files[i]), cases...)
	}
	now := change{entry: e, kind: stale}
	now.Closed = m.Now
	switch {
	case slices.ContainsFunc(cases, fails):
		now.origin = "Its file now fails in another way."
	case len(cases) == 0 && i < 0 && hasVerdict:
		now.origin = "It has no file that could be replayed."
	case len(cases) == 0 || lacksState(cases[0]):
		now = change{entry: e, kind: stillOpen, origin: "It was not replayed tonight."}
		m.problem(campaign.Problem{
			Outcome: cli.Inconclusive, Detail: cmp.Or(e.File, e.Title) + " was not replayed",
			Reason: "open findings were not checked", Remedy: "Commit these files, and replay them.",
		})
	case cases[0].Finding.State == finding.Fixed:
		now.kind = fixed
	case cases[0].Finding.State.Occurred():
		now.kind = excused
	default:
		now.origin = "Its file passes, but no longer fits the code."
	}
	m.changes, m.next.Findings = append(m.changes, now), append(m.next.Findings, now.entry)
}
