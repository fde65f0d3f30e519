package lists

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"gyre/internal/ziti/campaign/attribution"
	"gyre/model"
	"gyre/model/facts"
	"gyre/scenarios"
)

// listSuspects lists the weaknesses of OpenZiti's newest code that have a scenario in scenarios/suspects, or a fix
// in the model.
func listSuspects() []Item {
	var names []string
	files, fixes := map[string]string{}, map[string]string{}
	for _, file := range scenarios.PathsIn("scenarios/suspects") {
		name, _, _ := strings.Cut(path.Base(file), "-")
		names, files[name] = append(names, name), file
	}
	for _, c := range model.SuspectCures() {
		names, fixes[c.Suspect.String()] = append(names, c.Suspect.String()), c.Cure
	}
	slices.Sort(names)

	var items []Item
	for _, name := range slices.Compact(names) {
		scenario, _ := scenarios.AtPath(files[name])
		text := cmp.Or(attribution.Named(name).Title, title(scenarios.File{Name: name, Text: scenario}))
		item := describeSuspect(name, strings.TrimSuffix(text, "."))
		if fix := fixes[name]; fix != "" {
			item.Text += "; with --without " + name + ", " + fix
		}
		if file := files[name]; file != "" {
			item.Text += "; see it: gyre run " + file
		}
		items = append(items, item)
	}
	return items
}

// describeSuspect returns the item of a suspect with what goes wrong, its issue and its versions.
func describeSuspect(name, what string) Item {
	f := facts.Of(name)
	if f.In == "" {
		return Item{Name: name, Text: what + "; versions: not known, except that the newest has it"}
	}
	return Item{
		Name: name, issues: issuesIn(f.Issue),
		Text: withIssue(what, f.Issue) + "; versions of " + f.In + ": " + strings.TrimSuffix(f.Versions(), "."),
	}
}
