package compare

import (
	"context"
	"errors"
)

// A Control asks whether the old side has something that one run of the new side has shown. The new side shifts the
// schedule as another seed would, so the seeds that follow count too. It makes runs only when they are needed.
type Control struct {
	Side  Side
	Case  Case
	Seeds int // including that of the case

	runs []Observation
}

// Own returns the run with the seed of the case.
func (c *Control) Own(ctx context.Context) (*Observation, error) {
	return c.Find(ctx, func(*Observation) bool { return true })
}

// Fails reports whether one of the runs fails a check.
func (c *Control) Fails(ctx context.Context, check string) (bool, error) {
	o, err := c.Find(ctx, func(o *Observation) bool { return o.Fails(check) })
	return o != nil, err
}

// Find returns the first run that matches, or nil.
func (c *Control) Find(ctx context.Context, matches func(*Observation) bool) (*Observation, error) {
	for n := range c.Seeds {
		if n == len(c.runs) {
			more, err := c.Side(ctx, c.Case.Seeds(min(max(2*n, 1), c.Seeds))[n:])
			if err != nil {
				return nil, err
			}
			c.runs = append(c.runs, more...)
		}
		if o := &c.runs[n]; o.Skipped != "" {
			return nil, errors.New(o.Skipped)
		} else if matches(o) {
			return o, nil
		}
	}
	return nil, nil
}

// IsClearlyBroken reports whether fresh seeds of a scenario confirm, within a few seconds, that the new side breaks a
// check. If they do not, it may still be broken.
func IsClearlyBroken(ctx context.Context, before, after Side, k Case, check string) (bool, error) {
	c := newComparison(Config{Old: before, New: after, Budget: DefaultBudget / 4})
	f, _, err := c.testScenario(ctx, claim{measure: check, isWorse: true}, k)
	if errors.Is(err, errBudget) {
		err = nil
	}
	return f == confirmed, err
}
