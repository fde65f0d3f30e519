package runreport

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
)

type writerFunc func(text string)

func (f writerFunc) Write(text []byte) (int, error) {
	f(string(text))
	return len(text), nil
}

func TestVerdictIsPrintedBeforeTheTrialsForAdvice(t *testing.T) {
	const scenario = "cluster controllers=1 routers=1\nservice db on rtr1\n1m bind web on rtr1\n1m5s allow web on rtr1\n" +
		"settle 30m\n"
	for name, seeds := range map[string]Seeds{"one seed": {}, "rates": {First: 1, Count: 2}} {
		r := reportOf()
		r.Plan, r.Seeds, r.Live = plantest.Parse(t, scenario), seeds, cli.NewLive(new(strings.Builder), false)
		var before, after string
		r.W = writerFunc(func(text string) {
			if len(r.advised) == 0 {
				before += text
			} else {
				after += text
			}
		})
		runs := []play.Options{{Algorithm: plantest.Algorithm(t, "ziti-2.1.0")}}
		check.Must(t, r.Execute(runs, 1, func([]play.Options) func() { return func() {} }))
		check.Must(t, r.Print(nil))
		if !strings.Contains(before, "without") || strings.Contains(after, before) || !strings.Contains(after, "S33") {
			t.Errorf("%s: before the advice:\n%safter it:\n%s", name, before, after)
		}
	}
}

func TestLazySectionIsLeftOutIfItHasNoRoom(t *testing.T) {
	s := new(screen)
	(&Report{W: s}).lazySection(detail, func(lines int) (string, bool) { return "a\nb\n", lines >= 2 })
	for lines, want := range []string{"", "", "a\nb\n", "a\nb\n"} {
		text, isWhole := s.fit(lines)
		check.Equal(t, "text", text, want)
		check.Equal(t, "whole", isWhole, want != "")
	}
}

func TestPassingRunWithManySkippedStepsIsPrinted(t *testing.T) {
	for skipped := range 7 {
		scenario := "cluster controllers=1 routers=1\nservice db on rtr1\n1m crash ctl1 for=1m\n"
		for i := range skipped {
			scenario += fmt.Sprintf("%ds lookup db at ctl1\n", 61+i)
		}
		r, text := reportOf(), new(strings.Builder)
		r.Plan, r.W, r.Live = plantest.Parse(t, scenario+"settle 30m\n"), text, cli.NewLive(new(strings.Builder), false)
		runs := []play.Options{{Algorithm: plantest.Algorithm(t, "reference")}}
		check.Must(t, r.Execute(runs, 1, func([]play.Options) func() { return func() {} }))
		_ = r.Print(nil) // Its error is the exit code.
		isNamed := strings.Contains(text.String(), "lookup db")
		check.Equal(t, "it names a skipped step in:\n"+text.String(), isNamed, skipped > 0)
	}
}
