// Newest prints how a search judges the newest release in the scenarios of two documented bugs and in one with an
// old router, and whether a regression test of the release before it passes.
package main

import (
	"context"
	"fmt"
	"log"

	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/replay"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

func main() {
	fmt.Print(model.Newest().Name)
	for _, c := range []struct{ bug, property, steps string }{
		{"S11", "no-storm", "1m slow controllers->rtr1 by=1s for=1s\n1m retire web on rtr1\n1m500ms read-only on for=10s"},
		{"S03", "no-missing", "1m delete web on rtr1"},
		{"old-router", "no-missing", "version rtr1 ziti-1.8.0"},
	} {
		p, err := plan.Parse(c.bug, "cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n"+c.steps+"\nsettle 45m")
		if err != nil {
			log.Fatal(err)
		}
		search := judge.Policy{Use: judge.Search}.Only(c.property)
		d, err := search.Judge(context.Background(), judge.Case{Plan: p, Options: play.Options{Algorithm: model.Newest()}})
		if err != nil {
			log.Fatal(err)
		}
		switch {
		case !d.Violates(c.property):
			fmt.Printf(" %s=holds", c.bug)
		case !d.Fails():
			fmt.Printf(" %s=known", c.bug)
		default:
			fmt.Printf(" %s=new", c.bug)
		}
	}
	fmt.Print(" saved-test-fails=", savedTestFails())
}

func savedTestFails() bool {
	const path = "../../../../corpus/ziti-2.1.0-converges-failed-delete.trace"
	entry, err := corpus.Read(path)
	if err != nil {
		log.Fatal(err)
	}
	return replay.Tester[int]{Run: play.Run}.Replay(replay.NewFile(path, entry), 0).Failures != nil
}
