package simtestreport

import (
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/testkit/check"
)

func TestOnlyACheckedTestHolds(t *testing.T) {
	for want, a := range map[string]viatest.Answer{
		"holds":       {Outcome: cli.Holds},
		"unknown":     {Outcome: cli.Inconclusive, Problems: []campaign.Problem{{Name: "the pods"}}},
		"nothing new": {Outcome: cli.Holds, Problems: []campaign.Problem{{Name: "the pods", Waived: "it is meant to"}}},
	} {
		check.Equal(t, "the verdict", verdictOf(a), want)
	}
}
