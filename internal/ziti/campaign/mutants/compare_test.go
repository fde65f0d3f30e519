package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/probe"
	"gyre/internal/ziti/campaign/suite"
	"gyre/model"
	"gyre/scenarios/play"
)

// BenchmarkCompare makes the default comparison of gyre compare for each edit of testdata/compare/edits.txt, and
// reports whether its result is right. That takes about a quarter of an hour of CPU time:
//
//	go test ./internal/ziti/campaign/mutants -run '^$' -bench Compare -benchtime 1x -v -timeout 0
func BenchmarkCompare(b *testing.B) {
	s, err := readSet("testdata/compare/edits.txt")
	must(b, err)
	unedited := remembering(judge.InProcess(model.Newest(), play.Run))
	for _, m := range s.mutants {
		b.Run(m.name, func(b *testing.B) {
			r, err := compare.Run(b.Context(), compare.Config{
				Old: unedited, New: sideWith(b, m), Cases: suite.Cases(suite.DefaultSize), Budget: compare.DefaultBudget,
			})
			must(b, err)
			for i, row := range r.Rows {
				r.Rows[i].Command = row.Scenario + " --seed " + row.Seed
			}
			for i, w := range r.Worse {
				r.Worse[i].Command = w.Scenario + " --seed " + w.Seed
			}
			b.Log(r.Text(false))
			kind, _, _ := strings.Cut(m.name, "-")
			isRight := map[string]bool{
				"fix":     r.Outcome() == cli.Holds && len(r.With(compare.Cured)) > 0,
				"harmful": r.Outcome() == cli.Violated,
				"shift":   r.Outcome() == cli.Holds && len(r.With(compare.Unclear)) == len(r.Rows),
			}[kind]
			b.ReportMetric(map[bool]float64{true: 1}[isRight], "right")
			b.ReportMetric(float64(r.Events), "events")
		})
	}
}

// remembering returns a side that runs each case only once.
func remembering(side compare.Side) compare.Side {
	seen := map[compare.Case]compare.Observation{}
	return func(ctx context.Context, cases []compare.Case) (all []compare.Observation, err error) {
		todo := slices.DeleteFunc(slices.Clone(cases), func(c compare.Case) bool { return seen[c].Events > 0 })
		observed, err := side(ctx, todo)
		for i, o := range observed {
			seen[todo[i]] = o
		}
		for _, c := range cases {
			all = append(all, seen[c])
		}
		return all, err
	}
}

// sideWith builds the probe with an edit.
func sideWith(b *testing.B, m *mutant) compare.Side {
	top, err := checkout.Root()
	must(b, err)
	t := &trial{root: top, scratch: b.TempDir()}
	t.check = check{build: []string{"build"}, pkg: "./internal/ziti/campaign/probe/program"}
	program := filepath.Join(t.scratch, "probe.exe")
	must(b, t.buildAlone(b.Context(), m, program))
	return func(ctx context.Context, cases []compare.Case) ([]compare.Observation, error) {
		input, _ := json.Marshal(probe.Request{Failure: probe.Failure{Algorithm: model.Newest().Name}, Cases: cases})
		c := exec.CommandContext(ctx, program)
		c.Stdin = bytes.NewReader(input)
		output, err := c.Output()
		var reply probe.Reply
		err = cmp.Or(err, json.Unmarshal(output, &reply))
		return reply.Observations, err
	}
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
