package lists

import (
	"cmp"
	"strings"

	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/study/catalogue"
	"gyre/internal/zitibase/facts"
	"gyre/model"
)

// listSuspects lists the bugs of OpenZiti's newest code, and those that it has fixed since they were documented.
func listSuspects() []Item {
	fixes := map[string]string{}
	for _, c := range model.SuspectCures() {
		fixes[c.Suspect.String()] = c.Cure
	}
	var items []Item
	for _, bug := range catalogue.OpenBugs().Bugs {
		item := describeSuspect(bug)
		item.formerly = bug.Formerly
		if bug.Formerly != nil {
			item.Text += "; formerly part of " + strings.Join(bug.Formerly, " and ")
		}
		switch fix := fixes[bug.Name]; {
		case fix != "" && bug.IsFixed():
			item.Text += "; OpenZiti's fix, which --without " + bug.Name + " gives to an older version: " + fix
		case fix != "":
			item.Text += "; the fix, which --without " + bug.Name + " tries: " + fix
		}
		item.Text += "; see it: " + bug.Command() + "; more: gyre report " + bug.Name
		items = append(items, item)
	}
	return items
}

// describeSuspect returns the item of a bug with what goes wrong, its issue and its versions.
func describeSuspect(bug *catalogue.OpenBug) Item {
	what := cmp.Or(attribution.Named(bug.Name).Title, strings.ToLower(bug.Title[:1])+bug.Title[1:])
	if bug.Withdrawn != "" {
		return Item{Name: bug.Name, Text: what + "; this is no bug of OpenZiti. " + strings.TrimSuffix(bug.Withdrawn, ".")}
	}
	if bug.Deliberate != "" {
		what += "; this is a deliberate design with a cost"
	}
	if bug.Facts == nil {
		return Item{Name: bug.Name, Text: what + "; versions: not known, except that the newest has it"}
	}
	f := facts.Of(bug.Facts[0].ID)
	return Item{
		Name: bug.Name, issues: issuesIn(f.Issue),
		Text: withIssue(what, f.Issue) + "; versions of " + f.In + ": " + strings.TrimSuffix(f.Versions(), "."),
	}
}
