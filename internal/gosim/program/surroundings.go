package program

import (
	"debug/buildinfo"
	"slices"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/surroundings"
)

// surroundingsOf returns how the programs of a plan were built, or nil if that is not known. Their environment, flags
// and time zone come from the scenario, and so are the same on every machine.
func surroundingsOf(p *scenario.Plan) *surroundings.Record {
	var versions, tags []string
	for _, name := range p.ProgramNames() {
		if p.ServerKind(name) != nil || kube.IsControlPlane(p.Executable(name)) {
			continue
		}
		if info, err := buildinfo.ReadFile(p.Executable(name)); err == nil {
			built := surroundings.OfBuild(info)
			version, _, _ := strings.Cut(built.Go, " ")
			versions = append(versions, version)
			tags = append(tags, strings.FieldsFunc(built.Tags, func(r rune) bool { return r == ',' })...)
		}
	}
	if len(versions) == 0 {
		return nil
	}
	distinct := func(all []string) string { return strings.Join(slices.Compact(slices.Sorted(slices.Values(all))), ",") }
	return &surroundings.Record{Code: codeOf(p), Go: distinct(versions), Tags: distinct(tags),
		Machine: surroundings.Machine()}
}

// codeOf returns a digest of what a fix changes: the programs, their files and the commands that start them.
func codeOf(p *scenario.Plan) string {
	text := p.Fingerprint()
	for _, g := range p.Groups {
		text += "\n" + g.String()
	}
	return finding.ID(text)
}

// SurroundingsOf implements campaign.Surrounded.
func (s *Subject) SurroundingsOf(f *failure) *surroundings.Record { return surroundingsOf(f.Case.Plan) }

// SurroundingsNow implements campaign.Surrounded.
func (s *Subject) SurroundingsNow(saved *Case, _ *surroundings.Record) *surroundings.Record {
	return surroundingsOf(saved.Plan)
}
