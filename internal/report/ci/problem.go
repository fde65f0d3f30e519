package ci

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/campaign"
)

// SetProblem makes c, usually the case of a test, the report entry of a problem: something that the campaign owed and
// has not done. The case has no verdict and fails the job, unless the problem is waived.
func (c *Case) SetProblem(p campaign.Problem) {
	c.Problem, c.Status = &p, Bad
	if p.Waived != "" {
		c.Status = Waived
	}
	c.Text = cmp.Or(c.Text, p.Detail)
}

// AddProblems adds a case for each problem, except those that a case of the report already has from SetProblem.
func (r *Report) AddProblems(problems []campaign.Problem) {
	present := map[campaign.Problem]bool{}
	for i := range r.Cases {
		if p := r.Cases[i].Problem; p != nil {
			present[*p] = true
		}
	}
	for _, p := range problems {
		if !present[p] {
			var c Case
			c.SetProblem(p)
			r.Cases, present[p] = append(r.Cases, c), true
		}
	}
}

// problemName returns what the problem of c is about. It is empty if that is the campaign as a whole.
func (c *Case) problemName() string { return cmp.Or(c.Problem.Name, c.Bucket.Class) }

// ProblemItem describes the problem of c in a list whose heading has its reason. It may be empty.
func (c *Case) ProblemItem() string {
	text := c.Problem.Detail
	if name := c.problemName(); !strings.Contains(text, name) {
		text = strings.TrimSuffix(name+": "+text, ": ")
	}
	if advice := c.Problem.WaiverAdvice(); advice != "" {
		text = strings.TrimSuffix(text, ".") + ". " + advice
	}
	return text
}

// problemHeading returns the remedy of a problem and then its reason. One that is waived needs no remedy.
func problemHeading(p *campaign.Problem) string {
	if p.Waived != "" {
		return fmt.Sprintf("Waived (%s): not checked, because %s.", p.Waived, p.Reason)
	}
	return strings.TrimSpace(fmt.Sprintf("%s There is no verdict, because %s.", p.Remedy, p.Reason))
}

// problemText describes the problem of c by itself.
func (c *Case) problemText() string {
	return strings.TrimSpace(problemHeading(c.Problem) + "\n" + c.ProblemItem())
}

// A ProblemGroup has the cases whose problems have the same reason, remedy and waiver.
type ProblemGroup struct {
	Heading string
	Waived  bool
	Cases   []*Case
}

// ProblemGroups returns the cases that have problems, those that fail the job first.
func (r *Report) ProblemGroups() (groups []ProblemGroup) {
	for _, c := range r.casesWhere(func(c *Case) bool { return c.Problem != nil }) {
		heading := problemHeading(c.Problem)
		i := slices.IndexFunc(groups, func(g ProblemGroup) bool { return g.Heading == heading })
		if i < 0 {
			i, groups = len(groups), append(groups, ProblemGroup{Heading: heading, Waived: c.Status == Waived})
		}
		groups[i].Cases = append(groups[i].Cases, c)
	}
	return groups
}
