package runreport

import (
	"cmp"
	"errors"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/steering"
	"gyre/internal/ziti/study/advice"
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
	for i := range a.Bugs {
		a.Bugs[i].Fix = PlainVersions(a.Bugs[i].Fix)
	}
	if a.Upgrade != nil {
		a.Upgrade.Text = PlainVersions(a.Upgrade.Text)
	}
	r.advised[o] = a
	return a
}

// describeAdvice returns a text for each bug, and for each distinct fix.
func describeAdvice(a advice.Advice) (bugs, fixes []string) {
	if a.Upgrade != nil {
		fixes = append(fixes, a.Upgrade.Text+".")
	}
	for i, b := range a.Bugs {
		text := b.String()
		switch {
		case b.Inferred == "" || i < len(a.Bugs)-1 && a.Bugs[i+1].Inferred == b.Inferred:
		case i == 0 || a.Bugs[i-1].Inferred != b.Inferred:
			text += ". This is inferred: " + b.Inferred
		default:
			text += ". These are candidates. For each, " + b.Inferred
		}
		bugs = append(bugs, text+".")
		if b.Fix != "" {
			fixes = appendNew(fixes, b.Fix+".")
		}
	}
	return bugs, fixes
}

// adviceSentences returns the advice on a run for pages and for CI.
func (r *Report) adviceSentences(run int) (sentences []string) {
	bugs, fixes := describeAdvice(r.adviceOn(run))
	for _, text := range bugs {
		sentences = append(sentences, "The bug is "+text)
	}
	for _, text := range fixes {
		sentences = append(sentences, "The fix: "+text)
	}
	return sentences
}

// printBugs names the documented bugs behind the failure of a group, with their causes and fixes. The names of the
// featured group are kept even on a crowded screen.
func (r *Report) printBugs(g *runGroup, isFeatured bool) {
	a, where := r.adviceOn(g.run), ""
	bugs, fixes := describeAdvice(a)
	if r.Verbose { // The failure itself is not described above.
		where = "in " + g.name + ", "
	}
	if a.Unnamed != nil && (!r.Verbose || fixes != nil) {
		bugs = []string{"not named: " + a.Unnamed.Error() + "."}
	}
	if whole, all := cmp.Or(r.whole, r), slices.Concat(bugs, fixes); all != nil {
		if _, mayBeLeftOut := r.W.(*screen); !mayBeLeftOut && a.Bugs != nil && slices.Equal(all, whole.lastAdvice) {
			bugs, fixes = []string{"the same, with the same fix."}, nil
		}
		whole.lastAdvice = all
	}
	for _, text := range bugs {
		if isFeatured {
			r.section(diagnosis)
		}
		r.printRemark("  bug", where+text)
	}
	if isFeatured {
		r.section(cause)
	}
	for _, text := range fixes {
		r.printRemark("  fix", text)
	}
	r.printNeedOfRaft(g.run)
}
