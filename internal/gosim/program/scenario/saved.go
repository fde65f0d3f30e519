package scenario

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/harness"
)

// timePattern matches a time as Go prints a duration, and as earlier releases have printed it: 5s264ms984us.
const timePattern = `(?:\d+(?:\.\d+)?(?:h|ms|m|s|us|µs))+`

var anyTime = regexp.MustCompile(timePattern)

// headerPattern matches the comment with which a saved finding begins: the scenario's name, a time, perhaps a host, and
// the message.
var headerPattern = regexp.MustCompile(`^.+?: ` + timePattern + `(?: ([a-z0-9./-]+))?: (.*)`)

// hostlessMessages begin the messages of the violations that name no host, in this release and in earlier ones.
var hostlessMessages = []string{
	"no program said so after the last fault", "it has not ended within ", "no program printed a matching line",
	"none of these hosts printed a matching line", "did not exit within ", "no progress since ",
}

// isGeneratedHeader reports whether Gyre wrote a comment of the plan's file. People's comments can have the same shape
// ("Timeouts: 5s: too short"), so the file must also have the seed line that all findings have, and the comment must
// name one of its hosts or have one of Gyre's own messages.
func (p *Plan) isGeneratedHeader(comment string) bool {
	m := headerPattern.FindStringSubmatch(comment)
	if m == nil || !p.hasSeedLine {
		return false
	}
	host, _, _ := strings.Cut(m[1], "/") // a child process is named after its host
	if host != "" {
		return slices.Contains(p.Cast(), host)
	}
	return slices.ContainsFunc(hostlessMessages, func(start string) bool { return strings.HasPrefix(m[2], start) })
}

// IsFinding reports whether Gyre, of this release or an earlier one, saved the plan as a finding.
func (p *Plan) IsFinding() bool {
	return !p.Target.IsZero() || slices.ContainsFunc(p.Story, p.isGeneratedHeader)
}

// commentOutTitle turns the lines of prose above a finding's header into comments. People add such a title when they
// paste a finding into a message or a bug report.
func commentOutTitle(lines []string) {
	for i, line := range lines {
		comment, isComment := strings.CutPrefix(strings.TrimSpace(line), "# ")
		if isComment && headerPattern.MatchString(comment) {
			for k, title := range lines[:i] {
				if title := strings.TrimSpace(title); title != "" && title[0] != '#' {
					lines[k] = "# " + title
				}
			}
			return
		}
		if isScenarioLine(line) {
			return
		}
	}
}

// parseOrigin parses the rest of a scenario line. The programs are then found beside that scenario.
func (p *Plan) parseOrigin(path string) error {
	if path == "" || len(p.Groups) > 0 || p.Files != "" {
		return errors.New("scenario: write scenario PATH, before all other lines")
	}
	p.originLine, p.Origin = path, locateOrigin(filepath.Dir(p.File), filepath.FromSlash(path))
	if !p.fixedDir {
		p.Dir = filepath.Dir(p.Origin)
	}
	return nil
}

// locateOrigin returns the absolute path of the scenario from which a finding was made. The finding is in dir, and
// names the scenario by path, such as ../../test/raft.txt. If the finding has been moved, the leading ".." may no
// longer fit. So the rest of the path is also tried in dir, in each directory above it, and in the working directory.
// If no candidate exists, the result is the path as it was written, joined to dir.
func locateOrigin(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	rest := path
	for up := ".." + string(filepath.Separator); strings.HasPrefix(rest, up); {
		rest = rest[len(up):]
	}
	candidates := []string{filepath.Join(dir, path)}
	for above := dir; above != filepath.Dir(above); above = filepath.Dir(above) {
		candidates = append(candidates, filepath.Join(above, rest))
	}
	if here, err := filepath.Abs(rest); err == nil {
		candidates = append(candidates, here)
	}
	if i := slices.IndexFunc(candidates, exists); i >= 0 {
		return candidates[i]
	}
	return candidates[0]
}

// ScenarioName returns the name of the scenario in which a saved finding was found, or the plan's own name.
func (p *Plan) ScenarioName() string {
	if p.Origin != "" {
		return strings.TrimSuffix(filepath.Base(p.Origin), ".txt")
	}
	return foundName.ReplaceAllString(p.Name, "")
}

// ScenarioFile returns the path of the scenario in which a saved finding was found, or the plan's own.
func (p *Plan) ScenarioFile() string {
	return cmp.Or(p.Origin, filepath.Join(filepath.Dir(p.File), p.ScenarioName()+".txt"))
}

// FoundSuffix ends the name of the first finding that a campaign saves beside its scenario.
const FoundSuffix = "-found.txt"

// foundName matches how the names of the findings beside a scenario end: kv-found, kv-found-2 and so on.
var foundName = regexp.MustCompile(`-found(-\d+)?$`)

// HasFoundName reports whether the plan's file is named as the findings beside a scenario are.
func (p *Plan) HasFoundName() bool { return foundName.MatchString(p.Name) }

// Refit returns the scenario p with the seed and the faults of a finding. misfit says why its run proves nothing about
// that finding, or is empty. An obsolete plan cannot run, since the scenario lacks its hosts or forbids its faults.
func (p *Plan) Refit(old *Plan) (plan *Plan, misfit string, obsolete bool) {
	plan = p.CollectingAll()
	// From the finding, take what defines its run, why it failed, and what is needed to write its file again.
	plan.Seed, plan.Steps, plan.Without, plan.Rules = old.Seed, old.Steps, old.Without, old.Rules
	for i, r := range old.revisedRules() {
		*plan.revisedRules()[i].field = *r.field
	}
	plan.Omitted, plan.MaxBackoff = nil, cmp.Or(p.MaxBackoff, old.MaxBackoff)
	plan.Omit(old.Omitted)
	plan.Rounds, plan.Interleaved = old.Rounds, old.Interleaved
	plan.Traits = p.refitTraits(old)
	plan.Target, plan.Accepted = old.Target, old.Accepted
	plan.Story, plan.laterComments, plan.hasSeedLine = old.Story, old.laterComments, old.hasSeedLine
	// An upgrade names a further program, so the executables must be checked again.
	plan.Programs.Checked = plan.Programs.Checked && !plan.HasDirective("upgrade")

	// Besides what its rules allow, the scenario allows the kinds of faults in its own timeline, and the simpler kinds
	// into which shrinking may have turned them.
	ownKinds := p.FaultKinds()
	for _, kind := range ownKinds {
		ownKinds = append(ownKinds, simplerKinds[kind])
	}
	forbidden := func(d harness.Directive) bool { return !plan.Allows(d) && !slices.Contains(ownKinds, KindOf(d.Verb)) }
	tooLong := plan.exceedsMaxOutage() && plan.LongestOutage() > p.LongestOutage()
	// The scenario may have gained expectations, since these do not change what the programs do.
	dropped := func(e Expectation) bool { return !slices.Contains(plan.Expect, e) }
	// Parsing the plan's own text validates the host names in its faults.
	switch _, err := ParseIn(plan.Dir, old.File, plan.String()); {
	case err != nil:
		misfit, obsolete = "its faults name hosts that the scenario no longer has", true
	case slices.ContainsFunc(plan.Steps, forbidden) || tooLong || !p.mayLeaveDown(plan.Without):
		misfit, obsolete = "the scenario no longer allows its faults", true
	case slices.ContainsFunc(old.Expect, dropped) || old.setup() != plan.setup(),
		old.Traits.String() != plan.Traits.String():
		misfit = "the scenario has changed since it was saved"
	}
	return plan, misfit, obsolete
}

// setup formats everything that determines a run except its seed, faults and expectations.
func (p *Plan) setup() string {
	bare := Plan{Groups: p.Groups, Files: p.Files, Roles: p.Roles, Links: p.Links, Date: p.Date, Disk: p.Disk}
	bare.Settle, bare.HostFiles, bare.Schemas, bare.Preparations = p.Settle, p.HostFiles, p.Schemas, p.Preparations
	return bare.String()
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// TextAt formats the plan as a finding that is to be saved at path, with the given comments at its top. Programs are
// looked up beside the scenario, so a file in another directory also records the relative path of that (its origin).
func (p *Plan) TextAt(path string, comments []string) string {
	p = p.Clone()
	p.stateRevisions()
	p.Story = comments

	dir, _ := filepath.Abs(filepath.Dir(path))
	if dir != p.Dir {
		p.Origin = cmp.Or(p.Origin, p.File)
	}
	if relative, err := filepath.Rel(dir, p.Origin); err == nil { // It fails if there is no origin.
		p.originLine = filepath.ToSlash(relative)
	}
	return p.String()
}

// Moved returns the text for a copy, in the directory to, of the finding at path. It differs only in the path of its
// origin, and not at all if that cannot be found.
func Moved(path, text, to string) string {
	p, err := Parse(path, text)
	if err != nil || !exists(p.Origin) {
		return text
	}
	to, _ = filepath.Abs(to)
	relative, err := filepath.Rel(to, p.Origin)
	if err != nil {
		return text
	}
	return strings.Replace(text, "\nscenario "+p.originLine+"\n", "\nscenario "+filepath.ToSlash(relative)+"\n", 1)
}

// Notes returns the comments that people have written into the plan's file. generated are the lines that Gyre may have
// written below the header of a finding.
func (p *Plan) Notes(generated []string) (notes []string) {
	for _, comment := range slices.Concat(p.Story, p.laterComments) {
		equalsComment := func(line string) bool { // An earlier release has printed its times differently.
			return anyTime.ReplaceAllString(strings.TrimSpace(line), "0s") == anyTime.ReplaceAllString(comment, "0s")
		}
		if !p.isGeneratedHeader(comment) && !slices.ContainsFunc(generated, equalsComment) {
			notes = append(notes, comment)
		}
	}
	return notes
}

// IsFoundName reports whether a file name without its extension ends as those of the findings beside a scenario do.
func IsFoundName(name string) bool { return foundName.MatchString(name) }
