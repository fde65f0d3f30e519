package runreport

import (
	"errors"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/study/advice"
	"gyre/internal/zitibase/steering"
	"gyre/model"
)

// adviceOn returns the advice on the violation that describes a run best. It is empty if the run has none.
func (r *Report) adviceOn(run int) advice.Advice {
	summary := r.summarizeWithCaveats(run, r.mainProperty())
	if !summary.Fails || summary.Main.Status != verdict.Violated || r.planned == nil {
		return advice.Advice{}
	}
	planned, o, version := r.planned[run], r.all()[run].failed().Outcome, r.version(run)
	if steering.Of(&planned).Order != nil {
		return advice.Advice{Unnamed: errors.New("the schedule of --order fits no run with a fix")}
	}
	if a, ok := r.advised[o]; ok {
		return a
	}
	isImplied := func(setting string) bool { return slices.Contains(model.SettingsOf(version, r.Set...), setting) }
	a := r.adviserFor(r.all()[run]).Advise(advice.Failure{Outcome: o, Property: summary.Main.Property, Version: version,
		Set: slices.DeleteFunc(slices.Clone(planned.Set), isImplied)})
	if u := a.Upgrade; u != nil && u.IsCutShort && r.adviser.Budget != 0 {
		cutShort := u.Text
		u.Text += ", and gyre run -v tries for longer"
		for i := range a.Bugs {
			if a.Bugs[i].Fix == cutShort {
				a.Bugs[i].Fix = u.Text
			}
		}
	}
	for i := range a.Bugs {
		a.Bugs[i].Fix = PlainVersions(a.Bugs[i].Fix)
	}
	if a.Upgrade != nil {
		a.Upgrade.Text = PlainVersions(a.Upgrade.Text)
	}
	r.advised[o] = a
	return a
}

// adviceSentences returns the advice on a run for pages and for CI.
func (r *Report) adviceSentences(run int) (sentences []string) {
	bugs, fixes := r.adviceOn(run).Texts()
	for _, text := range bugs {
		sentences = append(sentences, "The bug is "+text)
	}
	for _, text := range fixes {
		sentences = append(sentences, "The fix: "+text)
	}
	if smaller := r.adviceOn(run).DescribeSmaller(); smaller != "" {
		sentences = append(sentences, "Fixes and versions were tried in "+smaller+".")
	}
	return sentences
}
