package openziti

import (
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/ziti/report/lists"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
)

// completeAlgorithms completes the last name in a comma-separated list of algorithms and versions. It offers "all"
// only as the first name.
func completeAlgorithms(_ *cobra.Command, _ []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
	earlierNames := typed[:strings.LastIndexByte(typed, ',')+1]
	names := append(algorithmNames(), runreport.Released()...)
	if earlierNames == "" {
		names = append(names, "all")
	}
	var offers []cobra.Completion
	for _, name := range names {
		offers = append(offers, earlierNames+name)
	}
	return offers, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

// completeSwitches offers the switches of the given kinds that some release can turn on, each with what it does.
func completeSwitches(kinds ...model.SwitchKind) cobra.CompletionFunc {
	return func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
		var offers []cobra.Completion
		for _, row := range model.SwitchTable(kinds...) {
			if row.Releases != nil {
				offers = append(offers, cobra.CompletionWithDesc(row.Name, row.What))
			}
		}
		return offers, cobra.ShellCompDirectiveNoFileComp
	}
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
