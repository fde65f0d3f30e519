package gyretest

import (
	"embed"
	"strings"

	"gyre/scenarios/plan"
)

// contract has a scenario for each warning in the documentation of hosting.Registry that generated scenarios seldom
// bring about. The newest release's own registry passes them, so its documented bugs excuse nothing there.
//
//go:embed contract/*.txt
var contract embed.FS

func contractScenarios() (all []*plan.Plan, err error) {
	files, err := contract.ReadDir("contract")
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		text, err := contract.ReadFile("contract/" + f.Name())
		if err != nil {
			return nil, err
		}
		p, err := plan.Parse(strings.TrimSuffix(f.Name(), ".txt"), string(text))
		if err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}
