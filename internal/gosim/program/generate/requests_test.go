package generate

import (
	"testing"

	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/programtest"
)

func TestFirstSeedTriesToLoseAWrite(t *testing.T) {
	for rule, want := range map[string]string{
		"": "unplug n1,n2,n3 for=1s", "faults crash": "crash n1,n2,n3 for=1s", "faults network": "",
	} {
		g := &Generator{First: 1, Base: programtest.MustParse(t, programtest.ThreeServers+rule+"\nsettle 1s")}
		check.Equal(t, "plans without requests", len(g.Aimed(1)), 0)
		g.Base.Groups[1].Requests = &scenario.Requests{File: &hurl.File{}}
		got := ""
		for _, p := range g.Aimed(1) {
			got += scenario.FormatDirective(&p.Steps[0])
		}
		check.Equal(t, rule, got, want)
	}
}
