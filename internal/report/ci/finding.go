package ci

import (
	"cmp"
	"slices"
	"strings"

	"gyre/internal/finding"
)

// SetFinding makes c the report entry of a finding (a failure that Gyre tracks from one invocation to the next). It
// derives the entry's status from the finding's state, so that the report agrees with the terminal output. It also
// fills in the text, the file and the command that reproduces the failure (Repeat), if they are still empty.
func (c *Case) SetFinding(f finding.Finding) {
	c.Finding, c.Status = &f, statusOf(&f)
	if c.Text == "" {
		c.Text = f.Title()
	}
	if c.File == "" && len(f.Files) > 0 {
		c.File = f.Files[0]
	}
	if c.Repeat == "" {
		c.Repeat = f.Command
	}
}

func statusOf(f *finding.Finding) Status {
	if f.IsWarning() {
		return Warning
	}
	return map[finding.State]Status{
		finding.New: New, finding.StillFailing: StillFailing, finding.Known: Known, finding.Fixed: Fixed,
		finding.Stale: Stale, finding.Preexisting: Preexisting,
	}[f.State]
}

// Label returns the result of the case in a few words. For a finding these begin with its state, such as new or known.
func (c *Case) Label() string {
	if c.Problem != nil && c.Status == Bad {
		return "no verdict"
	}
	if c.Finding == nil {
		if c.Problem == nil && c.Detail != "" {
			return c.Detail
		}
		return c.Status.String()
	}
	parts := []string{string(c.Finding.State)}
	if c.Status == Warning {
		parts = append(parts, Warning.String())
	}
	if c.Detail != "" {
		parts = append(parts, c.Detail)
	}
	return strings.Join(parts, ", ")
}

// Remarks returns what the life cycle says about the case, such as the reason for accepting it.
func (c *Case) Remarks() []string {
	if c.Finding == nil {
		return nil
	}
	return c.Finding.Remarks()
}

// blame returns which hunks cause the case, or nil.
func (c *Case) blame() *finding.Blame {
	if c.Finding == nil {
		return nil
	}
	return c.Finding.Blame
}

// rank orders the cases of one status. A case that is no finding counts as an ordinary violation.
func (c *Case) rank() finding.Rank {
	if c.Finding == nil {
		return finding.Violation
	}
	return c.Finding.Rank
}

// WithoutRepeats returns the report with one case for each mistake or bug. It leaves out the failures for which another
// one stands (see finding.Finding.SameAs), and names their files there.
func (r *Report) WithoutRepeats() *Report {
	short, repeats := *r, map[string][]string{}
	short.Cases = slices.DeleteFunc(slices.Clone(r.Cases), func(c Case) bool {
		if c.Finding == nil || c.Finding.SameAs == "" || !slices.ContainsFunc(r.Cases, func(other Case) bool {
			return other.Finding != nil && other.Finding.ID == c.Finding.SameAs && other.Status.Failed()
		}) {
			return false
		}
		repeats[c.Finding.SameAs] = append(repeats[c.Finding.SameAs], cmp.Or(c.File, c.Finding.Title()))
		return true
	})
	for i, c := range short.Cases {
		if c.Finding != nil && repeats[c.Finding.ID] != nil {
			more := "The same cause also fails " + strings.Join(repeats[c.Finding.ID], ", ") + "."
			short.Cases[i].More = append(slices.Clip(c.More), more)
		}
	}
	return &short
}
