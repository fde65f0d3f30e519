package ci

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
)

// Limits of code scanning for one run. It rejects more results, and cuts longer texts.
const (
	resultsMax     = 5000
	textMax        = 4000
	descriptionMax = 1024
	idMax          = 255
)

// language is the language of all texts.
const language = "en-US"

// Rules that are not properties.
const (
	ruleCorpus    = "corpus"
	ruleFault     = "fault"
	ruleNoVerdict = "no-verdict"
)

// The parts of SARIF 2.1.0 that Gyre uses.
type (
	sarifLog struct {
		Schema  string     `json:"$schema"`
		Version string     `json:"version"`
		Runs    []sarifRun `json:"runs"`
	}
	sarifRun struct {
		Tool        sarifTool         `json:"tool"`
		Invocations []sarifInvocation `json:"invocations"`
		Language    string            `json:"language"`
		Newlines    []string          `json:"newlineSequences"`
		Columns     string            `json:"columnKind"`
		Results     []sarifResult     `json:"results"`
	}
	sarifTool struct {
		Driver sarifDriver `json:"driver"`
	}
	sarifDriver struct {
		Name     string      `json:"name"`
		Version  string      `json:"version,omitempty"`
		Language string      `json:"language"`
		Rules    []sarifRule `json:"rules"`
	}
	sarifRule struct {
		ID       string         `json:"id"`
		Name     string         `json:"name,omitempty"`
		Short    sarifText      `json:"shortDescription"`
		Full     sarifText      `json:"fullDescription"`
		Help     sarifText      `json:"help"`
		Defaults sarifLevel     `json:"defaultConfiguration"`
		Bag      map[string]any `json:"properties"`
	}
	sarifLevel struct {
		Level string `json:"level"`
	}
	sarifText struct {
		Text     string `json:"text"`
		Markdown string `json:"markdown,omitempty"`
	}
	sarifInvocation struct {
		Successful bool          `json:"executionSuccessful"`
		Exit       int           `json:"exitCode"`
		Command    string        `json:"commandLine,omitempty"`
		Start      string        `json:"startTimeUtc,omitempty"`
		End        string        `json:"endTimeUtc,omitempty"`
		Notices    []sarifNotice `json:"toolExecutionNotifications,omitempty"`
	}
	sarifNotice struct {
		Level   string    `json:"level"`
		Message sarifText `json:"message"`
	}
	sarifResult struct {
		Rule         string             `json:"ruleId"`
		Index        int                `json:"ruleIndex"`
		Kind         string             `json:"kind"`
		Level        string             `json:"level"`
		Suppressions []sarifSuppression `json:"suppressions,omitempty"`
		Baseline     string             `json:"baselineState"`
		Message      sarifText          `json:"message"`
		Locations    []sarifLocation    `json:"locations"`
		Related      []sarifLocation    `json:"relatedLocations,omitempty"`
		Flows        []sarifCodeFlow    `json:"codeFlows,omitempty"`
		Occurrences  uint64             `json:"occurrenceCount,omitempty"`
		Fingerprints map[string]string  `json:"fingerprints"`
		Partial      map[string]string  `json:"partialFingerprints"`
		Bag          map[string]any     `json:"properties"`
	}
	sarifLocation struct {
		Physical sarifPhysical `json:"physicalLocation"`
		Message  *sarifText    `json:"message,omitempty"`
	}
	sarifSuppression struct {
		Kind          string `json:"kind"`
		Justification string `json:"justification"`
	}
	sarifPhysical struct {
		Artifact sarifArtifact `json:"artifactLocation"`
		Region   *sarifRegion  `json:"region,omitempty"`
	}
	sarifArtifact struct {
		URI  string `json:"uri"`
		Base string `json:"uriBaseId,omitempty"`
	}
	sarifRegion struct {
		First int `json:"startLine"`
		Last  int `json:"endLine,omitempty"`
	}
)

// SARIF renders a report as a SARIF 2.1.0 log with one run. Each property is a rule. Each bucket (a group of equivalent
// violations) is a result, located at the saved scenario that reproduces it. The fingerprint depends only on the
// bucket, so code scanning shows one alert however often the violation is found. New findings are errors and known ones
// are notes. The log has no automationDetails, so that the uploader can choose the category.
func SARIF(r *Report, properties []Rule) string {
	if slices.ContainsFunc(r.Cases, func(c Case) bool { return c.Problem != nil }) {
		properties = append(slices.Clone(properties), Rule{ruleNoVerdict, "Something that was to be checked has no verdict."})
	}
	run := sarifRun{
		Tool: sarifTool{sarifDriver{
			Name: "gyre", Version: r.Version, Language: language, Rules: sarifRules(properties),
		}},
		Language: language, Newlines: []string{"\r\n", "\n"}, Columns: "unicodeCodePoints", Results: []sarifResult{},
	}
	invocation := toSARIFInvocation(r)
	// Statuses are ordered best first, so this omits the cases that hold, were skipped or are fixed.
	cases := r.casesWhere(func(c *Case) bool { return c.Status > Fixed })
	if r.GitHubDir != "" { // GitHub ignores suppressions, and closes an alert only if its result is absent.
		cases = slices.DeleteFunc(cases, func(c *Case) bool {
			result := toSARIFResult(r, c, run.Tool.Driver.Rules)
			if result.Suppressions != nil {
				invocation.Notices = append(invocation.Notices, sarifNotice{"note", result.Message})
			}
			return result.Suppressions != nil
		})
	}
	if excess := len(cases) - resultsMax; excess > 0 {
		cases = cases[:resultsMax]
		invocation.Notices = append(invocation.Notices, sarifNotice{"warning",
			sarifText{Text: fmt.Sprintf("%s omitted: code scanning takes %d", cli.Plural(excess, "more result"), resultsMax)}})
	}
	for _, c := range cases {
		result := toSARIFResult(r, c, run.Tool.Driver.Rules)
		// Code scanning shows only the first location.
		locations := sarifLocations(r, c)
		result.Locations, result.Related = locations[:1], locations[1:]
		result.addExplanation(c.Explanation)
		result.moveBelow(r.GitHubDir)
		run.Results = append(run.Results, result)
	}
	run.Invocations = []sarifInvocation{invocation}
	log := sarifLog{
		Schema:  "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json",
		Version: "2.1.0", Runs: []sarifRun{run},
	}
	text, err := json.MarshalIndent(log, "", "  ")
	if err != nil { // cannot happen: everything here has a form in JSON
		panic(err)
	}
	return string(text) + "\n"
}

// toSARIFInvocation describes the command that made the report: its times, its exit code and its notices.
func toSARIFInvocation(r *Report) sarifInvocation {
	invocation := sarifInvocation{Successful: true, Exit: r.Exit, Command: sanitize(r.Command)}
	if !r.Start.IsZero() {
		invocation.Start = r.Start.UTC().Format(time.RFC3339)
		invocation.End = r.Start.Add(r.Wall).UTC().Format(time.RFC3339)
	}
	for _, n := range r.AllNotices() {
		level := "note"
		if n.Error {
			level, invocation.Successful = "error", false
		}
		invocation.Notices = append(invocation.Notices, sarifNotice{level, sarifPlain(n.Text, textMax)})
	}
	// Code scanning closes an alert when its result is absent, so a fixed finding is only a notification.
	for _, c := range r.casesWhere(func(c *Case) bool { return c.Status == Fixed }) {
		message := sarifPlain(c.Label()+": "+c.Text, textMax)
		invocation.Notices = append(invocation.Notices, sarifNotice{"note", message})
	}
	return invocation
}

// sarifRules returns a SARIF rule for each property, followed by one for internal errors and one for saved scenarios
// (corpus files) that no longer give their recorded result. No two have the same ID.
func sarifRules(properties []Rule) (rules []sarifRule) {
	all := append(slices.Clone(properties),
		Rule{ruleFault, "An assertion of Gyre's own failed: no verdict of that run counts."},
		Rule{ruleCorpus, "Replaying a corpus file does not give the recorded result."})
	for _, rule := range all {
		id := ruleID(rule.ID)
		if indexOfRule(rules, id) >= 0 {
			continue
		}
		text := capitalize(truncate(cmp.Or(rule.Text, id), descriptionMax))
		if !strings.HasSuffix(text, ".") {
			text += "."
		}
		how := "Each result names the file of a minimal scenario or schedule that violates it, and the command " +
			"that reproduces the violation."
		if id == ruleNoVerdict {
			how = "Each result says why, and what to do."
		}
		help := sarifPlain(id+": "+text+"\n\n"+how, textMax)
		help.Markdown = "**" + sarifMarkdown(id) + "**: " + sarifMarkdown(text) + "\n\n" + how
		description := sarifPlain(text, descriptionMax)
		rules = append(rules, sarifRule{
			ID: id, Name: ruleName(id), Short: description, Full: description, Help: help, Defaults: sarifLevel{"error"},
			Bag: map[string]any{
				"tags": []string{"reconciliation", "simulation"}, "precision": "very-high", "problem.severity": "error",
			},
		})
	}
	return rules
}

func indexOfRule(rules []sarifRule, id string) int {
	return slices.IndexFunc(rules, func(r sarifRule) bool { return r.ID == id })
}

// ruleID returns the ID of the rule for a property. That is its name, if the name is one short line and has no empty
// component between slashes (section 3.5.4). Otherwise a hash keeps the IDs of different properties apart.
func ruleID(property string) string {
	if oneLine(property) == property && len(property) <= idMax && !slices.Contains(strings.Split(property, "/"), "") {
		return property
	}
	hash := shortHash(property)
	return oneLine(truncate(oneLine(strings.ReplaceAll(property, "/", " ")), idMax-len(hash)-1) + " " + hash)
}

// ruleName converts an ID such as no-spin to NoSpin, the style that code scanning recommends. It returns "" if that
// changes nothing, because the name of a rule must differ from its ID (section 3.49.7).
func ruleName(id string) string {
	var b strings.Builder
	for word := range strings.FieldsFuncSeq(id, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		b.WriteString(capitalize(word))
	}
	if b.String() == id {
		return ""
	}
	return truncate(b.String(), idMax)
}

func capitalize(text string) string {
	_, size := utf8.DecodeRuneInString(text)
	return strings.ToUpper(text[:size]) + text[size:]
}

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// Fingerprint identifies a bucket by 16 hexadecimal digits.
func Fingerprint(c *Case) string {
	what := c.Bucket.String()
	switch {
	case c.Problem != nil:
		what = strings.Join([]string{ruleNoVerdict, c.Bucket.Algorithm, c.problemName(), c.Problem.Reason}, " ")
	case c.Status == Changed || c.Bucket.Property == "":
		what = "corpus " + c.File
	}
	return shortHash(what)
}

// toSARIFResult converts a case to a SARIF result. Its rule is the violated property. If replaying a saved scenario
// gave another result than recorded, or no rule matches, it is ruleCorpus. Violations that were
// known before are only notes.
func toSARIFResult(r *Report, c *Case, rules []sarifRule) sarifResult {
	rule := c.Bucket.Property
	switch {
	case c.Problem != nil:
		rule = ruleNoVerdict
	case c.Status == Changed || rule == "":
		rule = ruleCorpus
	}
	index := indexOfRule(rules, ruleID(rule))
	if index < 0 {
		index = indexOfRule(rules, ruleCorpus)
	}
	fingerprint := Fingerprint(c)
	result := sarifResult{
		Rule: rules[index].ID, Index: index, Kind: "fail", Level: "error", Baseline: "new", Message: sarifMessage(r, c),
		Occurrences: c.Runs, Fingerprints: map[string]string{"gyreBucket/v1": fingerprint},
		// Code scanning matches alerts across uploads by this key.
		Partial: map[string]string{"primaryLocationLineHash": fingerprint + ":1"},
		Bag:     map[string]any{"algorithm": c.Bucket.Algorithm, "rung": c.Bucket.Rung, "class": c.Bucket.Class},
	}
	if c.Status < Warning {
		result.Level, result.Baseline = "note", "unchanged"
	}
	if c.Status == Waived && c.Problem != nil {
		result.Suppressions = []sarifSuppression{{Kind: "external", Justification: c.Problem.Waived}}
	}
	if c.Finding != nil {
		result.describeFinding(c.Finding)
	}
	if c.Seed != "" {
		result.Bag["seed"] = c.Seed
	}
	if c.Repeat != "" {
		result.Bag["repeat"] = sanitize(c.Repeat)
	}
	return result
}

// sarifLocations returns the places that a case concerns, the most useful for an alert first: the guilty hunks, for a
// new finding the line that --sarif-at names, then the line of the test, and then the saved scenario or schedule. There
// is at least one, because code scanning rejects the whole file if a result has none.
func sarifLocations(r *Report, c *Case) (all []sarifLocation) {
	if b := c.blame(); b.IsKnown() {
		for _, h := range b.Hunks {
			at := sarifAt(h.File, h.Line, h.EndLine)
			at.Message = new(sarifPlain("This edit causes the failure:\n"+h.Diff, descriptionMax))
			all = append(all, at)
		}
	}
	if r.Cause != nil && c.Status == New {
		all = append(all, sarifAt(r.Cause.File, r.Cause.Line, 0))
	}
	if c.Source != nil {
		all = append(all, sarifAt(c.Source.File, c.Source.Line, 0))
	}
	if c.File != "" {
		all = append(all, sarifAt(c.File, c.First, c.Last))
	}
	if len(all) == 0 {
		all = append(all, sarifAt(cmp.Or(r.Home, "."), 1, 0))
	}
	// The schema forbids a related location twice.
	return slices.CompactFunc(all, func(a, b sarifLocation) bool {
		return a.Physical.Artifact == b.Physical.Artifact && *a.Physical.Region == *b.Physical.Region
	})
}

// describeFinding adds to a SARIF result the state of its finding, such as new or known. It derives the result's
// fingerprints from the finding's cause, and marks a known finding as suppressed.
func (s *sarifResult) describeFinding(f *finding.Finding) {
	// Bag is SARIF's property bag, for data that the standard has no field for.
	s.Bag["state"], s.Bag["cause"], s.Bag["rank"] = f.State, f.Cause, f.Rank
	s.Fingerprints["gyreCause/v1"] = f.ID
	s.Partial["primaryLocationLineHash"] = f.ID + ":1" // the key by which code scanning matches alerts across uploads
	if f.State != finding.New {
		s.Baseline = "unchanged"
	}
	if f.IsWarning() {
		s.Level = "warning"
	}
	if f.State == finding.Known {
		s.Suppressions = []sarifSuppression{{Kind: "external", Justification: f.Reason}}
	}
}

// moveBelow puts dir, which may be empty, in front of the relative paths of a result.
func (s *sarifResult) moveBelow(dir string) {
	move := func(l *sarifLocation) {
		if a := &l.Physical.Artifact; dir != "" && a.Base != "" {
			a.URI = path.Join(fileURI(dir), a.URI)
		}
	}
	for _, locations := range [][]sarifLocation{s.Locations, s.Related} {
		for i := range locations {
			move(&locations[i])
		}
	}
	for _, flow := range s.Flows {
		for _, thread := range flow.Threads {
			for i, step := range thread.Steps {
				move(&thread.Steps[i].Location)
				for j := 0; step.Stack != nil && j < len(step.Stack.Frames); j++ {
					move(&step.Stack.Frames[j].Location)
				}
			}
		}
	}
}

// sarifAt returns the location of some lines of a file; last may be 0.
func sarifAt(file string, first, last int) sarifLocation {
	p := sarifPhysical{
		Artifact: sarifArtifact{URI: fileURI(file), Base: "%SRCROOT%"},
		Region:   &sarifRegion{First: max(1, first), Last: last},
	}
	if strings.HasPrefix(p.Artifact.URI, "file:") {
		p.Artifact.Base = ""
	}
	return sarifLocation{Physical: p}
}

// sarifMessage returns the message of a result. Its first sentence stands alone as a summary, and the explanation,
// the evidence and the command to reproduce follow.
func sarifMessage(r *Report, c *Case) sarifText {
	if c.Problem != nil {
		return sarifPlain(c.problemText(), textMax)
	}
	// The summary is the most specific one available: that of the finding, else the detail, else the property.
	text := fmt.Sprintf("%s violates %s.", c.Bucket.Algorithm, c.Bucket.Property)
	if c.Detail != "" {
		text = fmt.Sprintf("%s: %s.", cmp.Or(c.File, c.Bucket.Class, c.Bucket.Property+" in "+c.Bucket.Algorithm), c.Detail)
	}
	if c.Finding != nil {
		text = c.Label() + ": " + c.Finding.Title()
	}
	parts := []string{text}
	if c.Text != "" && !strings.HasSuffix(text, c.Text) {
		parts = append(parts, c.Text)
	}
	parts = append(parts, c.Remarks()...)
	if lines := c.blame().Details(explanationWidth); len(lines) > 0 {
		parts = append(parts, truncate(strings.Join(lines, "\n"), textMax/5))
	}
	if lines := c.Explanation.Lines(explanationWidth); len(lines) > 0 { // It must leave room for the command.
		parts = append(parts, truncate(strings.Join(lines, "\n"), textMax*2/3))
	}
	parts = append(parts, c.More...)
	// Rung is the kind of evidence for the violation, and Class its kind of cause. They are left out for Go tests, where
	// Class is only the test's name.
	proof := strings.TrimSpace(display.Evidence(c.Bucket.Rung) + " " + c.Bucket.Class)
	if proof != "" && c.Detail == "" && !r.Tests {
		parts = append(parts, "Evidence: "+proof+".")
	}
	if c.Repeat != "" {
		parts = append(parts, "Reproduce: "+c.Repeat)
	}
	return sarifPlain(strings.Join(parts, "\n"), textMax)
}
