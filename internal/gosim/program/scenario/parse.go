package scenario

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/harness"
	"gyre/internal/textfile"
	"gyre/sim"
)

// Real reports whether a scenario describes real programs, as opposed to the OpenZiti model.
func Real(text string) bool {
	isReal, _ := Language(text)
	return isReal
}

// Language reports whether a text is a scenario of real programs, one of the OpenZiti model, or neither. The header of
// a saved file decides, or else the first line that is valid in only one of the two languages.
func Language(text string) (isReal, isOfModel bool) {
	modelKeywords := []string{"cluster", "service", "services"}
	programKeywords := []string{"host", "client", "test", "role", "files", "date", "disk", "clock", "kubernetes"}
	switch finding.HeaderOf(text).Kind {
	case finding.ProgramsFile:
		return true, false
	case finding.CorpusFile, finding.RisenRate:
		return false, true
	case finding.Schedule:
		return false, false
	}
	for line := range strings.Lines(textfile.UnixLineEnds(text)) {
		words := strings.Fields(line)
		switch {
		case len(words) == 0 || words[0][0] == '#': // a blank line or a comment
		case slices.Contains(modelKeywords, words[0]):
			return false, true
		case slices.Contains(programKeywords, words[0]):
			return true, false
		case len(words) > 3 && words[2] == "runs": // a line such as "host n1 runs ./server" with a misspelled keyword
			return true, false
		}
	}
	return false, false
}

// isScenarioLine reports whether a line begins as a declaration or a timed directive does.
func isScenarioLine(line string) bool {
	words := strings.Fields(line)
	if len(words) == 0 {
		return false
	}
	_, err := sim.ParseDuration(words[0])
	return err == nil || slices.ContainsFunc(declarations(), func(d declaration) bool { return d.verb() == words[0] })
}

// Parse parses a scenario or a saved finding. path names its file in errors, and programs are found relative to it. The
// error has one line per mistake. A finding saved by an earlier release, recognized by its header and the lack of a
// clock line, gets "clock stands" so that it still reproduces.
func Parse(path, text string) (*Plan, error) { return ParseIn("", path, text) }

// ParseIn parses the text of a scenario or a saved finding, whose file is path. Its programs are in dir or, if dir is
// empty, where the scenario says. The error has one line per mistake, and the plan has what could be parsed.
func ParseIn(dir, path, text string) (*Plan, error) {
	file, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	record, body, recordErr := finding.Split(textfile.UnixLineEnds(text))
	p := &Plan{
		Name: strings.TrimSuffix(filepath.Base(path), ".txt"), Dir: cmp.Or(dir, filepath.Dir(file)), fixedDir: dir != "",
		File: file, Seed: 1, Date: DefaultDate, Accepted: record.Accepted,
	}
	if record.Cause.Notation == finding.OfFaults {
		p.Target = record.Cause
	}
	if recordErr != nil {
		return p, fmt.Errorf("%s:%w", path, recordErr)
	}
	lines := plainLines(body)
	commentOutTitle(lines)
	var errs []error
	for i, line := range lines {
		if err := p.parseLine(i+1, strings.TrimSpace(line)); err != nil {
			errs = append(errs, fmt.Errorf("%s:%d: %w", path, i+1, err))
		}
	}
	if len(errs) == 0 && p.IsFinding() {
		p.assumeFirstRevisions()
	}
	switch {
	case len(errs) > 0: // a faulty line may be the one that seems to be missing
	case len(p.Groups) == 0:
		errs = append(errs, fmt.Errorf("%s: no host (write host n1 runs ./server)", path))
	case p.Settle == 0:
		errs = append(errs, fmt.Errorf("%s: no settle: a scenario ends with it (write settle 1m)", path))
	case p.HasCluster() && p.MaxOutage+p.MaxBackoff > 0:
		errs = append(errs, fmt.Errorf("%s: a scenario with Kubernetes can have no outages or backoff line", path))
	}
	return p, errors.Join(errs...)
}

// plainLines returns the lines of a scenario without the odd spaces of pasted text, except where those may be data.
func plainLines(text string) []string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if !strings.HasPrefix(line, "expect ") && !strings.HasPrefix(line, "role ") && !strings.Contains(line, "'") {
			lines[i] = textfile.PlainOutsideQuotes(line)
		}
	}
	return lines
}

// parseLine parses line n of a scenario into p: a declaration, a timed directive or a comment. Comments before the
// first host become the scenario's description.
func (p *Plan) parseLine(n int, line string) error {
	verb, rest := line, ""
	if blank := strings.IndexAny(line, " \t"); blank >= 0 {
		verb, rest = line[:blank], line[blank+1:]
	}
	if slices.Contains(clusterSettings, verb) && !p.HasCluster() {
		return fmt.Errorf("%s: %w", verb, errNoCluster)
	}
	for _, decl := range declarations() {
		if verb == decl.verb() {
			// Strip a trailing comment and extra blanks, unless the line has a command, a path or a regular expression.
			if !decl.hasVerbatimText() {
				p.keepTrailingComment(line)
				rest = strings.Join(harness.Words(rest), " ")
			}
			return decl.read(p, strings.TrimSpace(rest))
		}
	}
	switch {
	case verb == "":
		return nil
	case verb[0] != '#':
		return p.parseTimedLine(n, line)
	case len(p.Groups) == 0: // a comment before the first host
		p.Story = append(p.Story, strings.TrimSpace(line[1:]))
	default:
		p.laterComments = append(p.laterComments, strings.TrimSpace(line[1:]))
	}
	return nil
}

var trailingComment = regexp.MustCompile(`\s#\s*(.+)`)

// keepTrailingComment remembers the comment at the end of a line, so that it survives shrinking.
func (p *Plan) keepTrailingComment(line string) {
	if m := trailingComment.FindStringSubmatch(line); m != nil {
		p.laterComments = append(p.laterComments, m[1])
	}
}

// runsWord stands between hosts and their command.
var runsWord = regexp.MustCompile(`\sruns\s`)

// parseGroup parses the rest of a host, client or test line, "NODES [at TIME] [every SPAN] runs COMMAND", and adds
// the group to p.
func (p *Plan) parseGroup(verb, usage, rest string) error {
	if verb == "client" && sendsWord.MatchString(rest) {
		return p.parseSends(rest)
	}
	parts := runsWord.Split(rest, 2)
	head, command, hasRuns := parts[0], parts[len(parts)-1], len(parts) == 2
	words := strings.Fields(head)
	// The words before "runs" are the names and then pairs of keyword and value. A test line has only the name.
	validHead := len(words)%2 == 1 && (verb != "test" || len(words) == 1)
	if !hasRuns || !validHead || strings.TrimSpace(command) == "" {
		return fmt.Errorf("%s: write %s", verb, usage)
	}
	if len(p.Hosts())+countNames(words[0]) > maxHosts {
		return fmt.Errorf("%s: a scenario may have at most %d hosts", verb, maxHosts)
	}
	// Expand a list such as n1..n3, and check that each name is well-formed and not yet that of a host.
	names, err := harness.Names("NODES", words[0], unusedNames(p.Hosts()))
	if err != nil {
		return err
	}
	g := Group{Names: names, Command: strings.TrimSpace(command), Client: verb != "host", Test: verb == "test"}
	for i := 1; i < len(words); i += 2 {
		keyword, value := words[i], words[i+1]
		duration, err := harness.Span(keyword, value)
		switch {
		case err != nil:
			return err
		case keyword == "at":
			g.At = sim.Time(duration)
		case keyword == "every" && duration > 0:
			g.Every = duration
		default:
			return fmt.Errorf("%s: write %s", verb, usage)
		}
	}
	if _, _, err := SplitCommand(g.Command); err != nil { // only a check: the command is split again at each boot
		return err
	}
	p.Groups = append(p.Groups, g)
	return nil
}

// maxHosts limits the hosts of a scenario. Each is a process with a file system of its own.
const maxHosts = 1000

var nameRange = regexp.MustCompile(`(\d+)\.\.[a-z0-9.-]*?(\d+)$`)

// countNames returns how many hosts a list such as a,n1..n9 names, without expanding it. A count above maxHosts may be
// too low.
func countNames(list string) (n int) {
	for word := range strings.SplitSeq(list, ",") {
		n++
		if m := nameRange.FindStringSubmatch(word); m != nil {
			first, _ := strconv.Atoi(m[1])
			last, _ := strconv.Atoi(m[2]) // the largest int if it overflows
			n += max(0, min(last-first, maxHosts))
		}
	}
	return n
}

// unusedNames implements harness.Nouns for declarations. It accepts well-formed names that are not in the list.
type unusedNames harness.Cast

func (n unusedNames) Several(string) bool { return false }

// Wrong implements harness.Nouns.
func (n unusedNames) Wrong(_, name string) string { return whyMalformedOrTaken(name, n) }

// whyMalformedOrTaken returns why name cannot be given to a new host or role, or "" if it is well-formed and not taken.
func whyMalformedOrTaken(name string, taken []string) string {
	for _, r := range name {
		if r != '-' && r != '.' && (r < '0' || r > '9') && (r < 'a' || r > 'z') {
			return fmt.Sprintf("bad name %q: use lowercase letters, digits, dots and dashes", name)
		}
	}
	if name == "" || slices.Contains(taken, name) {
		return fmt.Sprintf("the name %q is empty or taken", name)
	}
	return ""
}

// parseLink parses the rest of a link line, "A->B latency=SPAN [jitter=SPAN]", and adds the link to p.
func (p *Plan) parseLink(rest string) error {
	words := strings.Fields(rest)
	if len(words) == 0 {
		return errors.New("link: write link n1<->n2 latency=5ms [jitter=1ms]")
	}
	pair, err := harness.ReadPair("A->B", words[0], p.Hosts())
	if err != nil {
		return err
	}
	options, err := harness.Options(words[1:], "latency", "jitter")
	if err != nil {
		return err
	}
	link := Link{Pair: pair}
	if link.Latency, err = harness.Span("latency", options["latency"]); err != nil {
		return err
	}
	if options["jitter"] != "" {
		if link.Jitter, err = harness.Span("jitter", options["jitter"]); err != nil {
			return err
		}
	}
	p.Links = append(p.Links, link)
	return nil
}

// parseExpect parses the rest of an expect line, a kind followed by its arguments, and adds the expectation to p. The
// arguments are stored as text. They are parsed here only to report mistakes, so the results are discarded.
func (p *Plan) parseExpect(rest string) error {
	kind, text, _ := strings.Cut(rest, " ")
	text = strings.TrimSpace(text)
	e := Expectation{kind, text}
	var err error
	switch {
	case e.IsAboutHistory(): // text selects a checker for the clients' operations
		_, err = e.Checker()
	case kind == KindSucceeds && text != "": // text is a command
		_, _, err = SplitCommand(text)
	case kind == KindProgress:
		_, err = p.ParseProgress(text)
	case e.NamesHosts(): // text is "NODES says REGEXP"
		_, err = p.ParseNodesSays(text)
	case e.HasPattern() && text != "": // text is a regular expression
	default:
		var usages []string
		for _, usageAndHelp := range Expectations() {
			usages = append(usages, usageAndHelp[0])
		}
		err = fmt.Errorf("expect: write one of: %s", strings.Join(usages, ", "))
	}
	if err == nil && e.HasPattern() {
		err = e.checkPattern()
	}
	p.Expect = append(p.Expect, e)
	return err
}

// parseStep parses the timed directive on line n and appends it to the timeline. Directives must be in
// chronological order.
func (p *Plan) parseStep(n int, when string, words []string) error {
	at, err := sim.ParseDuration(when)
	if err != nil || len(words) == 0 {
		var keywords []string
		for _, decl := range declarations() {
			keywords = append(keywords, decl.verb())
		}
		return fmt.Errorf("%q is neither a time (write 5s crash n1) nor one of: %s", when, strings.Join(keywords, ", "))
	}
	d := harness.Directive{At: sim.Time(at), Line: n}
	if err := p.ParseDirective(&d, words); err != nil {
		return err
	}
	if last := len(p.Steps) - 1; last >= 0 && d.At < p.Steps[last].At {
		return fmt.Errorf("%s is earlier than the previous directive (%s)", display.Time(d.At),
			display.Time(p.Steps[last].At))
	}
	p.Steps = append(p.Steps, d)
	return nil
}

// ParseDirective parses a directive without its time, such as "crash n1 for=4s", into d. The error for an unknown
// verb suggests a likely one.
func (p *Plan) ParseDirective(d *harness.Directive, words []string) error {
	if len(words) == 0 {
		return errors.New("no directive (write crash n1)")
	}
	all, verb := AllDirectives[harness.World](), harness.CanonicalVerb(words[0])
	i := slices.IndexFunc(all, func(r harness.Row[harness.World]) bool { return r.Usage.Verb() == verb })
	if i < 0 {
		var knownVerbs []string
		for _, r := range all {
			if p.HasCluster() || !IsClusterVerb(r.Usage.Verb()) {
				knownVerbs = append(knownVerbs, r.Usage.Verb())
			}
		}
		suggestion := suggestVerb(words[0], knownVerbs)
		if suggestion != "" {
			suggestion = "did you mean " + suggestion + "? "
		}
		return fmt.Errorf("unknown directive %q (%shave %s)", words[0], suggestion, strings.Join(knownVerbs, ", "))
	}
	d.Verb = verb
	if err := all[i].Usage.Read(d, words[1:], nouns{p.Hosts(), p.roles()}); err != nil {
		return fmt.Errorf("%s: %w", words[0], err)
	}
	return p.checkClusterDirective(d)
}

// SplitCommand splits a command into leading KEY=VALUE variables and the words of the program and its arguments.
// Quotes preserve blanks, as in a shell; no other character is special.
func SplitCommand(command string) (vars, words []string, err error) {
	var word strings.Builder
	quote, inWord := rune(0), false
	for _, r := range command {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote, inWord = r, true
		case quote == 0 && (r == ' ' || r == '\t'):
			if inWord {
				words = append(words, word.String())
			}
			word.Reset()
			inWord = false
		default:
			word.WriteRune(r)
			inWord = true
		}
	}
	if quote != 0 {
		return nil, nil, fmt.Errorf("unterminated quote %c: %s", quote, command)
	}
	if inWord {
		words = append(words, word.String())
	}
	program := slices.IndexFunc(words, func(w string) bool { return !strings.Contains(w, "=") })
	if program < 0 {
		return nil, nil, fmt.Errorf("no program in: %s", command)
	}
	return words[:program], words[program:], nil
}

// parseTimedLine parses line n of a scenario, a timed directive such as "5s crash n1", and adds it to p. A tell
// directive may end with JSON, which the parser of directives cannot read. The JSON is replaced by a placeholder for
// parsing, and put back afterwards.
func (p *Plan) parseTimedLine(n int, line string) error {
	if m := commandLine.FindStringSubmatch(line); m != nil {
		return p.parseCommandLine(n, m)
	}
	m := tellJSON.FindStringSubmatch(line)
	if m == nil {
		return p.parsePlainTimedLine(n, line)
	}
	head, payload := m[1]+m[2], m[3]
	if !json.Valid([]byte(payload)) {
		// It may be a word that only begins like JSON. If not, the mistake is in the JSON.
		if p.parsePlainTimedLine(n, line) == nil {
			return nil
		}
		return fmt.Errorf("tell: invalid JSON: %w", json.Unmarshal([]byte(payload), new(any)))
	}
	if len(payload) > maxTellSize {
		return fmt.Errorf("tell: the line has %d bytes, and the limit is %d", len(payload), maxTellSize)
	}
	const placeholder = " json 0" // a word and a number, as in any other tell
	if err := p.parsePlainTimedLine(n, head+placeholder); err != nil {
		return err
	}
	p.Steps[len(p.Steps)-1].Word = payload
	return nil
}

// parsePlainTimedLine is parseTimedLine for a line without JSON.
func (p *Plan) parsePlainTimedLine(n int, line string) error {
	p.keepTrailingComment(line)
	words := harness.Words(line)
	if len(words) == 0 {
		return errors.New("write a time and a directive, as in 5s crash n1")
	}
	return p.parseStep(n, words[0], words[1:])
}

// parseRole parses the rest of a role line, "NAME says REGEXP", and adds the role to p.
func (p *Plan) parseRole(rest string) error {
	name, text, ok := strings.Cut(rest, " says ")
	if !ok {
		return fmt.Errorf("role: write role leader says REGEXP")
	}
	if why := whyMalformedOrTaken(name, p.Hosts()); why != "" {
		return fmt.Errorf("role: %s", why)
	}
	says, err := regexp.Compile(strings.TrimSpace(text))
	p.Roles = append(p.Roles, Role{name, says})
	return err
}

// nouns are the names that directives use: those of hosts, and roles.
type nouns struct {
	harness.Cast
	roles []Role
}

func (n nouns) Wrong(noun, word string) string {
	if slices.ContainsFunc(n.roles, func(r Role) bool { return r.Name == word }) {
		return ""
	}
	return n.Cast.Wrong(noun, word)
}

// parseFaults parses the rest of a faults line, "KINDS [on NODES] [from TIME] [until TIME]", which limits the faults
// that a search may inject. It adds the rule to p.
func (p *Plan) parseFaults(rest string) error {
	words := strings.Fields(strings.ReplaceAll(rest, ", ", ","))
	if len(words)%2 != 1 { // KINDS, and then pairs of a keyword and a value
		return errors.New("faults: write " + faultsUsage + ", as in faults network,crash on n1..n3")
	}
	rule := FaultRule{Kinds: strings.Split(words[0], ",")}
	for _, kind := range rule.Kinds {
		if _, known := faultFamily(kind); !known {
			// List the default faults in the error, without those of Kubernetes if the scenario has no cluster.
			usual, _ := faultFamily("default")
			usual = slices.DeleteFunc(usual, func(verb string) bool { return IsClusterVerb(verb) && !p.HasCluster() })
			return fmt.Errorf("faults: unknown kind %q (have network, default, none, %s, and the disk faults of: "+
				"gyre list faults)", kind, strings.Join(usual, ", "))
		}
	}
	for i := 1; i < len(words); i += 2 {
		if err := rule.parseClause(p, words[i], words[i+1]); err != nil {
			return fmt.Errorf("faults: %w", err)
		}
	}
	if rule.Until != 0 && rule.Until < rule.From.Add(sim.Millisecond) {
		return errors.New("faults: until must be at least 1ms later than from")
	}
	p.FaultRules = append(p.FaultRules, rule)
	return nil
}

// parseClause parses one clause of a faults line into r: "on NODES", "from TIME" or "until TIME".
func (r *FaultRule) parseClause(p *Plan, keyword, value string) (err error) {
	var at sim.Duration
	switch keyword {
	case "on": // The list may name hosts and roles.
		r.Hosts, err = harness.Names("NODES", value, nouns{p.Hosts(), p.roles()})
	case "from":
		at, err = harness.Span(keyword, value)
		r.From = sim.Time(at)
	case "until":
		at, err = harness.Span(keyword, value)
		if err == nil && at == 0 {
			return errors.New("until 0s allows no fault (write faults none)")
		}
		r.Until = sim.Time(at)
	default:
		return errors.New("write " + faultsUsage)
	}
	return err
}

// parseQuorum parses the three words "N of NODES".
func (p *Plan) parseQuorum(words []string) (q Quorum, err error) {
	if len(words) != 3 || words[1] != "of" {
		return q, errors.New("write N of NODES, as in 1 of n1..n3")
	}
	if q.Hosts, err = harness.Names("NODES", words[2], p.Hosts()); err != nil {
		return q, err
	}
	if q.Size, err = strconv.Atoi(words[0]); err != nil || q.Size < 1 || q.Size > len(q.Hosts) {
		return q, fmt.Errorf("%q is no number from 1 to %d", words[0], len(q.Hosts))
	}
	return q, nil
}

// parseDown parses the rest of a down line, "N of NODES".
func (p *Plan) parseDown(rest string) error {
	q, err := p.parseQuorum(strings.Fields(rest))
	if err != nil {
		return fmt.Errorf("down: %w", err)
	}
	p.MayStayDown = append(p.MayStayDown, q)
	return nil
}

// parseOmit parses the rest of an omit line, "NODES".
func (p *Plan) parseOmit(rest string) error {
	names, err := harness.Names("NODES", rest, p.Hosts())
	if err != nil {
		return fmt.Errorf("omit: %w", err)
	}
	for _, name := range names {
		if g := p.GroupOf(name); g.Test || g.Cluster != nil {
			return fmt.Errorf("omit: nothing can be checked without %s", name)
		}
	}
	p.Omit(names)
	return nil
}

// parseSettle parses the rest of a settle line, "SPAN [without=NODES]": how long the programs get to recover after the
// last fault, and which hosts stay down meanwhile.
func (p *Plan) parseSettle(rest string) (err error) {
	const longest = 366 * 24 * sim.Hour
	span, hosts, hasHosts := strings.Cut(rest, " without=")
	if p.Settle, err = sim.ParseDuration(span); err == nil && p.Settle > longest {
		err = errors.New("it is too long (at most a year)")
	}
	if err == nil && hasHosts {
		p.Without, err = harness.Names("NODES", hosts, p.Hosts())
	}
	if err != nil {
		return fmt.Errorf("settle: %w", err)
	}
	return nil
}

// ParseNodesSays parses the text of an "each" or "some" expectation, "NODES says REGEXP", and returns the host
// names.
func (p *Plan) ParseNodesSays(text string) ([]string, error) {
	nodes, pattern, ok := strings.Cut(text, " says ")
	if !ok || strings.TrimSpace(pattern) == "" {
		return nil, errors.New("write expect each c1..c4 says done, or expect some n1..n3 says leader")
	}
	return harness.Names("NODES", strings.TrimSpace(nodes), p.Hosts())
}

// ParseProgress parses the text of an "expect progress" line; see progressUsage.
func (p *Plan) ParseProgress(text string) (r ProgressRule, err error) {
	condition, _, _ := strings.Cut(text, " says ")
	words := harness.Words(condition)
	if len(words) == 8 && words[6] == "despite" && words[7] == "stalls" {
		r.DespiteStalls, words = true, words[:6]
	}
	if len(words) != 6 || words[0] != "within" || words[2] != "while" {
		return r, errors.New("write expect " + progressUsage + ", as in expect progress within 5s while 2 of n1..n3")
	}
	if r.Within, err = harness.Span("within", words[1]); err != nil {
		return r, err
	}
	if r.Quorum, err = p.parseQuorum(words[3:]); err != nil {
		return r, err
	}
	if r.Within < sim.Millisecond || len(r.Hosts) > MaxQuorumHosts {
		return r, fmt.Errorf("expect progress needs at least 1ms, and takes at most %d hosts", MaxQuorumHosts)
	}
	return r, nil
}
