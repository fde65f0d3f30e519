// Package lists provides the tables that gyre list prints.
package lists

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/ziti/study/catalogue"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
)

// Item is one line of a list.
type Item struct {
	Name string `json:"name"`
	Form string `json:"form,omitempty"` // its usage or current value
	Text string `json:"text"`
	*bugItem

	issues   []string    // further names by which it can be selected, as in ziti#1936
	formerly []string    // of a bug: the numbers that it was split off, by which it can be selected too
	subjects []string    // of a directive: the kinds of scenario that have it, by which it can be selected too
	versions facts.Range // the versions that it stands for, if it is a range of them
	isHelp   bool        // it is text to read, and so is wrapped even in a pipe
}

// A List is one of the lists that gyre list can print.
type List struct {
	Name, Text string
	Items      func() []Item
}

// All returns all lists.
func All() []List {
	return []List{
		{"scenarios", "built-in scenarios, with a one-line summary", Scenarios},
		{"algorithms", "releases of OpenZiti, oldest first, and their best-known problems", Algorithms},
		{"versions", "versions of OpenZiti, and the algorithm that stands for each", listVersions},
		{"properties", "properties and other checks, with what each demands", listChecks},
		{"bugs", "bugs of the catalogue: which releases can have each, and what shows it", listBugs},
		{"suspects", "open and lately fixed bugs of OpenZiti, with their versions, fixes and scenarios", listSuspects},
		{"clients", "faults of SDKs and tunnelers, and the versions that have and fix them", listClientBugs},
		{"reports", "reported faults of OpenZiti and its SDKs: what people saw, and the scenario for it", listReports},
		{"faults", "every line that a scenario can have: what there is, what happens to it, what is expected",
			listDirectives},
		{"settings", "parameters for --set and a scenario's set, with their defaults", Settings},
	}
}

// PrintAll writes the whole list for people. Where that would be too long, it writes less than Print does.
func (l List) PrintAll(w io.Writer) error {
	const asJSON = false
	switch l.Name {
	case "faults":
		return printDirectives(w, l.Items())
	case "clients":
		if err := Print(w, l.Items(), asJSON); err != nil {
			return err
		}
		return printClientsRead(w)
	}
	return Print(w, l.Items(), asJSON)
}

// Print writes items as a table, or as one JSON object per line. The table omits the name of an item if its usage
// already contains it.
func Print(w io.Writer, items []Item, asJSON bool) error {
	if asJSON {
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		for _, item := range items {
			if err := encoder.Encode(item); err != nil {
				return err
			}
		}
		return nil
	}
	rows := make([][]string, 0, len(items))
	for _, item := range items {
		row := []string{item.Name, item.Form, item.Text}
		usageHasName := strings.Contains(" "+item.Form+" ", " "+item.Name+" ")
		if item.Form == "" || usageHasName {
			row = []string{cmp.Or(item.Form, item.Name), item.Text}
		}
		rows = append(rows, row)
	}
	pipeWidth := cli.Unlimited
	if slices.ContainsFunc(items, func(item Item) bool { return item.isHelp }) {
		pipeWidth = cli.PageWidth
	}
	_, err := io.WriteString(w, cli.LayOut(rows, cli.Width(pipeWidth), nil))
	return err
}

// Scenarios lists the scenarios that are built in.
func Scenarios() []Item {
	var items []Item
	for _, f := range append(scenarios.Builtin(), scenarios.BugStories()...) {
		items = append(items, Item{Name: f.Name, Text: title(f)})
	}
	return items
}

// title returns the first line of a scenario's story without its name.
func title(f scenarios.File) string {
	plan, err := plan.Parse(f.Name, f.Text)
	if err != nil || len(plan.Story) == 0 {
		return ""
	}
	return runreport.Headline(plan)
}

// Algorithms lists the releases of OpenZiti.
func Algorithms() []Item {
	var items []Item
	for _, a := range append(model.Algorithms(), model.Fixed(), model.NextAlgorithm()) {
		items = append(items, Item{Name: a.Name, Text: a.Known})
	}
	a := model.GossipAlgorithm()
	return append(items, Item{Name: a.Name, Text: "A design, not a release, which runs only when it is named. " + a.Known})
}

// listVersions lists the ranges of OpenZiti's versions, each with the algorithm that models it and how the two
// differ.
func listVersions() []Item {
	var items []Item
	for _, v := range model.AllVersions() {
		name := v.First
		if v.Last != v.First {
			name += " to " + v.Last
		}
		items = append(items, Item{Name: name, Form: v.Algorithm().Name, Text: v.Differences(v.Set),
			versions: facts.Range{First: v.First, Last: v.Last}})
	}
	return items
}

// listClientBugs lists the known bugs of SDKs and tunnelers, with their issues and the affected versions.
func listClientBugs() []Item {
	var items []Item
	for _, f := range model.ClientCatalogue() {
		fact := facts.Of(f.ID)
		text := withIssue(f.What, f.Issue) + ", " + f.Versions + " Read since " + fact.OldestRead() + "."
		items = append(items, Item{Name: f.ID, Form: f.In[0].Client, Text: text, issues: issuesIn(f.Issue)})
	}
	return items
}

// printClientsRead says which versions of each client were read.
func printClientsRead(w io.Writer) error {
	var rows [][]string
	for _, program := range model.ClientPrograms() {
		rows = append(rows, []string{"  " + program, facts.OldestRead(program) + " to " + facts.Read(program).Newest})
	}
	const heading = "These versions were read. With any other, a run that passes has no verdict:"
	_, err := fmt.Fprintf(w, "\n%s\n%s", heading, cli.Align(rows, nil))
	return err
}

// withIssue appends the upstream issue to a text, if there is one.
func withIssue(text, issue string) string {
	if issue == "none" {
		return text
	}
	return text + " (" + issue + ")"
}

// issuesIn splits a comma-separated list of upstream issues, which may also be "none".
func issuesIn(list string) []string {
	return slices.DeleteFunc(strings.Split(list, ", "), func(issue string) bool { return !strings.Contains(issue, "#") })
}

// listReports lists the failures that OpenZiti's users have reported, and whether they are fixed. For a report
// without a scenario, the text says what Gyre does not model.
func listReports() []Item {
	var items []Item
	for _, r := range scenarios.Reports() {
		symptom, fixedIn, notModelled := r.Said, r.Mended, r.Left
		item := Item{Name: r.Name, Form: r.Issues, issues: issuesIn(r.Issues)}
		switch {
		case r.Name == "":
			item.Name, item.Text = "-", symptom+". Not modelled: "+notModelled
		case fixedIn == "":
			item.Text = symptom + ". In " + r.In + ", not fixed"
		default:
			item.Text = symptom + ". In " + r.In + ", fixed in " + fixedIn
		}
		items = append(items, item)
	}
	return items
}

// Properties lists the properties.
func Properties() []Item {
	var items []Item
	for _, p := range checker.AllProperties() {
		items = append(items, Item{Name: p.Name, Form: p.Mode.String(), Text: p.Why})
	}
	return items
}

// listChecks lists whatever a run can fail: the properties, the limits of drills, and the lack of a verdict.
func listChecks() []Item {
	items := Properties()
	for _, d := range drill.Demands {
		items = append(items, Item{Name: d.Name, Form: "drill", Text: d.Text})
	}
	return append(items,
		Item{Name: verdict.Fault, Form: "run", Text: "no assertion of the model fails, and nothing in it panics"},
		Item{Name: compare.Undecided, Form: "run", Text: "the run ends within its limits, with a verdict on every property"})
}

// Settings lists the settings.
func Settings() []Item {
	params := model.DefaultParams()
	var items []Item
	for _, k := range params.AllKnobs() {
		items = append(items, Item{Name: k.Name, Form: k.Value(), Text: k.What})
	}
	return items
}

// bugItem has the fields that only bugs have in JSON.
type bugItem struct {
	Belief   string   `json:"belief"`
	Issue    string   `json:"issue"`
	Source   string   `json:"source"`
	Releases []string `json:"releases"` // in which it can be switched on
	Inherent []string `json:"inherent"` // that have it without a switch
	Scenario string   `json:"scenario,omitempty"`
	Property string   `json:"property,omitempty"`
	Rung     string   `json:"rung,omitempty"`
	Reason   string   `json:"reason,omitempty"`
}

// listBugs returns an item for each entry in the catalogue of known OpenZiti bugs.
func listBugs() []Item {
	var items []Item
	for _, bug := range model.Catalogue() {
		form := bug.ShownIn()
		if form == "" {
			form = "-"
		}
		// Form and Text are the columns of the table, and bugItem has the further fields of the JSON output.
		items = append(items, Item{Name: bug.Bug.String(), Form: form, Text: describeBug(&bug), bugItem: &bugItem{
			Belief: bug.Belief, Issue: bug.Issue, Source: bug.Source, Releases: namesIn(bug.Releases),
			Inherent: namesIn(bug.Inherent),
			Scenario: bug.Scenario, Property: bug.Property, Rung: bug.Rung, Reason: bug.Reason,
		}, issues: issuesIn(bug.Issue)})
	}
	return items
}

// describeBug describes a bug in one line: what goes wrong, the real versions that have it, the releases
// of the model that can switch it on or always have it, and the scenario that shows it.
func describeBug(bug *model.BugInfo) string {
	text := bug.Belief // For a fix, that says what it changes.
	if !bug.Cure {
		text = attribution.Named(bug.Bug.String()).Title
	}
	text = withIssue(text, bug.Issue)
	// Package facts knows the real versions that have the bug. f.In is the program that they are versions of.
	if f := facts.Of(bug.Bug.String()); f.In != "" {
		text += "; versions of " + f.In + ": " + strings.TrimSuffix(f.Versions(), ".")
		if f.ReadSince != "" {
			text += "; read since " + f.ReadSince
		}
	}
	if canBeSwitchedOn := len(bug.Releases) > 0; canBeSwitchedOn {
		text += "; a switch in " + bug.SwitchedIn()
	}
	if len(bug.Inherent) == 1 {
		text += "; " + bug.AlwaysIn() + " has it"
	} else if len(bug.Inherent) > 1 {
		text += "; " + bug.AlwaysIn() + " have it"
	}
	switch {
	case bug.Cure: // The entry is no bug, but a part of a fix.
		text += "; a cure: " + bug.Reason
	case bug.Scenario == "":
		text += "; not shown: " + bug.Reason
	case bug.Rung == catalogue.Score: // The bug violates no property, but makes a measurement worse.
		text += fmt.Sprintf("; %s: %s", bug.Scenario, catalogue.Measured(bug))
	default: // The scenario violates a property, and Rung is the kind of evidence for that.
		text += fmt.Sprintf("; %s: %s (%s)", bug.Scenario, bug.Property, display.Evidence(bug.Rung))
	}
	return text
}

// namesIn returns the names of the releases.
func namesIn(releases []model.Release) []string {
	names := []string{}
	for _, a := range model.Algorithms() {
		if slices.Contains(releases, a.Release) {
			names = append(names, a.Name)
		}
	}
	return names
}
