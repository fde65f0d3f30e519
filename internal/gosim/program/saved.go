package program

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/finding"
)

// A saved finding is a scenario like any other, with a generated comment that describes the violation, the cause line
// of package finding and, unless it lies beside its programs, a line that names the scenario in which it was found.

// Text formats the finding as a scenario file that lies beside its programs.
func (f *Finding) Text() string { return f.TextAt(filepath.Join(f.Plan.Dir, f.Plan.Name)) }

// TextAt formats the finding as a scenario file that is to be saved at path. The file begins with people's notes and a
// description of the violation. Programs are looked up beside the scenario, so a file that is saved in another
// directory also records the relative path of the original scenario (its origin).
func (f *Finding) TextAt(path string) string { return f.Record().Insert(f.bodyAt(path)) }

// Record returns the cause and the acceptance that a file of the finding gets. If it comes from a saved file, it keeps
// what that records until shrinking shows another cause. The acceptance does not follow to that one.
func (f *Finding) Record() finding.Record {
	old := f.recorded
	switch {
	case old.Cause.IsZero():
		return finding.Record{Cause: f.Cause(), Accepted: old.Accepted}
	case !old.Cause.Unshrunk && (f.Stopped || old.Cause.Covers(f.Cause())):
		return old
	}
	return finding.Record{Cause: f.Cause()}
}

// bodyAt is like TextAt, but leaves out the record.
func (f *Finding) bodyAt(path string) string {
	p := f.Plan.clone()
	// State the clock mode even if it is the default, since findings of earlier releases need another one.
	p.Clock = cmp.Or(p.Clock, clockMoves)
	header := fmt.Sprintf("%s: %s", p.Name, f.Violation)
	p.Story = slices.Concat(f.Notes, []string{header}, f.Violation.Because) // the comments at the top of the file

	dir, _ := filepath.Abs(filepath.Dir(path))
	if dir != p.Dir {
		p.origin = cmp.Or(p.origin, p.file)
	}
	if relative, err := filepath.Rel(dir, p.origin); err == nil { // It fails if there is no origin.
		p.originLine = filepath.ToSlash(relative)
	}
	return p.String()
}

// NewFinding returns the finding, not yet shrunk, for a run of the scenario p that has ended in a violation. p may
// itself be a saved finding. The new one then keeps what people have written into that file: their comments, and the
// reason for accepting it if the run still shows the same bug.
func NewFinding(p *Plan, o *Outcome) *Finding {
	f := &Finding{Outcome: o, Plan: p.withTarget(o.Violation.cause), From: len(p.Steps)}
	if p.Target.IsZero() || p.Target.SameSymptom(o.Violation.cause) {
		f.recorded = finding.Record{Cause: p.Target, Accepted: p.Accepted}
	}
	for _, comment := range slices.Concat(p.Story, p.laterComments) {
		equalsComment := func(line string) bool { return strings.TrimSpace(line) == comment }
		writtenByGyre := p.isGeneratedHeader(comment) || slices.ContainsFunc(o.Violation.Because, equalsComment)
		if !writtenByGyre {
			f.Notes = append(f.Notes, comment)
		}
	}
	return f
}

// withTarget returns a copy of the plan whose run continues past other violations until one has the symptom of cause.
// If cause is zero, it stops at the first.
func (p *Plan) withTarget(cause finding.Cause) *Plan {
	c := p.clone()
	c.Target, c.collectAll = cause, false
	return c
}

// headerPattern matches the comment with which a saved finding begins: the scenario's name, a time, perhaps a host, and
// the message.
var headerPattern = regexp.MustCompile(`^.+?: (?:\d+(?:h|m|s|ms|us))+(?: ([a-z0-9./-]+))?: (.*)`)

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
	p.originLine, p.origin = path, locateOrigin(filepath.Dir(p.file), filepath.FromSlash(path))
	if !p.fixedDir {
		p.Dir = filepath.Dir(p.origin)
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

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// ScenarioName returns the name of the scenario in which a saved finding was found, or the plan's own name.
func (p *Plan) ScenarioName() string {
	if p.origin != "" {
		return strings.TrimSuffix(filepath.Base(p.origin), ".txt")
	}
	return foundName.ReplaceAllString(p.Name, "")
}

// FoundSuffix ends the name of the first finding that a campaign saves beside its scenario.
const FoundSuffix = "-found.txt"

// foundName matches how the names of the findings beside a scenario end: kv-found, kv-found-2 and so on.
var foundName = regexp.MustCompile(`-found(-\d+)?$`)

// HasFoundName reports whether the plan's file is named as the findings beside a scenario are.
func (p *Plan) HasFoundName() bool { return foundName.MatchString(p.Name) }

// RunCommand returns the shell command that runs a scenario file.
func RunCommand(path string) string { return "gyre run " + QuotePath(path) }

// QuotePath quotes a path for a shell, in a way that Gyre does not take for a flag.
func QuotePath(path string) string {
	if len(path) > 1 && path[0] == '-' {
		path = "./" + path
	}
	return cli.Quote(path)
}
