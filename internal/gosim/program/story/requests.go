package story

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/requests/hurl"
)

// The source of a client that sends a file of requests is that file, and not Gyre's program that interprets it.

var (
	entryLine      = regexp.MustCompile(` line=(\d+)$`)
	updatedValue   = regexp.MustCompile(`(?:(\S+)=)?(u\d+r\d+xv\d+x)`)
	routeParameter = regexp.MustCompile(`\\\{[^/]*?\\\}`)
)

// pointToRequests gives the acts of such clients the line of their entry in place of their stack.
func (r *Run) pointToRequests() {
	patterns := map[*hurl.Entry]*regexp.Regexp{}
	for _, f := range r.Plan.RequestFiles() {
		for _, e := range f.Entries {
			route := routeParameter.ReplaceAllString(regexp.QuoteMeta(strings.ToValidUTF8(e.Route(), "")), `[^ ]*`)
			patterns[e] = regexp.MustCompile(`^` + route + `([? ]|$)`)
		}
	}
	fieldOf := map[string]string{}      // by the value that an update writes
	pending := map[string]*hurl.Entry{} // by client, the entry whose call has not returned
	for _, a := range r.acts {
		sends := r.Plan.GroupOf(a.Host).Requests
		if sends == nil {
			continue
		}
		a.text, a.tag = requests.CutTag(a.text)
		if m := entryLine.FindStringSubmatch(a.text); m != nil {
			line, _ := strconv.Atoi(m[1])
			pending[a.Host] = sends.File.At(line)
			a.entry, a.route = pending[a.Host], patterns[pending[a.Host]]
			for _, assignment := range updatedValue.FindAllStringSubmatch(a.text, -1) {
				fieldOf[assignment[2]] = assignment[1]
			}
		}
		if strings.HasPrefix(a.text, "return") {
			delete(pending, a.Host)
		}
		a.Stack, a.text = nil, entryLine.ReplaceAllString(a.text, "")
		field := "" // Updates of different fields often have the same route.
		if m := updatedValue.FindStringSubmatch(a.text); m != nil {
			field = fieldOf[m[2]]
		}
		isSource := func(e *hurl.Entry) bool {
			return e != nil && patterns[e].MatchString(a.Text) && (field == "" || e.Field == "" || e.Field == field)
		}
		source := pending[a.Host]
		if i := slices.IndexFunc(sends.File.Entries, isSource); i >= 0 {
			if !isSource(source) {
				source = sends.File.Entries[i]
			}
			a.Stack = []flow.Frame{{File: r.Plan.Path(sends.File.Name), Line: source.Line}}
		}
	}
}

// owns reports whether a later act of a client belongs to a, the call of an operation that overlaps others, or ends it.
func (a *act) owns(later *act, hasRequest bool) bool {
	if later.isOperation() {
		return later.tag == a.tag || later.tag == ""
	}
	value := updatedValue.FindStringSubmatch(a.text)
	isOfOther := value != nil && updatedValue.MatchString(later.text) && !strings.Contains(later.text, value[2])
	return !hasRequest && a.route.MatchString(later.Text) && !isOfOther
}
