package plan

import (
	"slices"
	"strings"

	"gyre/model"
)

// Options returns the names of the options that the scenario's lines have, such as every or controllers.
func (p *Plan) Options() []string {
	var names []string
	p.rewriteOptions(func(name, value string) string {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		return value
	})
	return names
}

// With returns a copy of the scenario in which a model parameter, or else an option of its lines (such as every=),
// has another value. An option is changed in every line that has it, and the result is validated again.
func (p *Plan) With(name, value string) (*Plan, error) {
	name = model.SettingName(name)
	params := model.DefaultParams()
	isParameter := slices.ContainsFunc(params.AllKnobs(), func(k model.Knob) bool { return k.Name == name })
	if !isParameter {
		return Parse(p.Name+".txt", p.rewriteOptions(func(option, old string) string {
			if option == name {
				return value
			}
			return old
		}))
	}
	if err := params.Set(name, value); err != nil {
		return nil, err
	}
	changed := *p
	changed.Settings = slices.DeleteFunc(slices.Clone(p.Settings), func(s Setting) bool { return s.Name == name })
	changed.Settings = append(changed.Settings, Setting{name, value})
	return &changed, nil
}

// rewriteOptions returns the scenario's text with each name=old option replaced by name=value(name, old). Comments
// and set lines are left alone.
func (p *Plan) rewriteOptions(value func(name, old string) string) string {
	lines := strings.Split(p.format(p.foldedTimeline()), "\n")
	for i, line := range lines {
		words := strings.Fields(line)
		if len(words) == 0 || words[0][0] == '#' || words[0] == "set" {
			continue
		}
		for k, word := range words {
			if name, old, ok := strings.Cut(word, "="); ok {
				words[k] = name + "=" + value(name, old)
			}
		}
		lines[i] = strings.Join(words, " ")
	}
	return strings.Join(lines, "\n")
}
