package openziti

import (
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/ziti/report/lists"
	"gyre/model"
)

// completeAlgorithms completes the last name in a comma-separated list of algorithms. It offers "all" only as the
// first name.
func completeAlgorithms(_ *cobra.Command, _ []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
	earlierNames := typed[:strings.LastIndexByte(typed, ',')+1]
	names := algorithmNames()
	if earlierNames == "" {
		names = append(names, "all")
	}
	var offers []cobra.Completion
	for _, name := range names {
		offers = append(offers, earlierNames+name)
	}
	return offers, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

// completeBugs offers the IDs of the bugs that some release has, each with the wrong assumption behind it.
func completeBugs(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var offers []cobra.Completion
	for _, i := range model.Catalogue() {
		if i.Releases == nil {
			continue
		}
		offers = append(offers, cobra.CompletionWithDesc(i.Bug.String(), i.Belief))
	}
	return offers, cobra.ShellCompDirectiveNoFileComp
}

// completeCures offers the values of --without. These are the cures (the mechanisms with which the reference algorithm
// avoids failures) and the suspected weaknesses of ziti-2.1.0.
func completeCures(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var offers []cobra.Completion
	for _, c := range model.AllCures.List() {
		offers = append(offers, c.String())
	}
	for _, c := range model.SuspectCures() {
		offers = append(offers, cobra.CompletionWithDesc(c.Suspect.String(), c.Cure))
	}
	return offers, cobra.ShellCompDirectiveNoFileComp
}

// CompleteScenario offers the built-in scenarios, and files.
func CompleteScenario(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var names []cobra.Completion
	for _, i := range lists.Scenarios() {
		names = append(names, cobra.CompletionWithDesc(i.Name, i.Text))
	}
	return names, cobra.ShellCompDirectiveDefault
}

func completeSettings(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
	var offers []cobra.Completion
	for _, i := range lists.Settings() {
		offers = append(offers, cobra.CompletionWithDesc(i.Name+"=", i.Text))
	}
	return offers, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}
