package hurl

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	roleUsage = "write one of: setup, login, write NAME [idempotent], update NAME FIELD, delete NAME, " +
		"read NAME [within=SPAN] [absent=STATUS[:TEXT]], list NAME [complete] [within=SPAN], claim N"
	maxCopies = 64
)

// parseAnnotation parses the words after "gyre:".
func parseAnnotation(words []string) (a Annotation, err error) {
	if len(words) == 0 {
		return a, errors.New("no role: " + roleUsage)
	}
	a.Role, words = Role(words[0]), words[1:]
	switch hasName := len(words) > 0 && variableName.MatchString(words[0]); {
	case a.Role == Setup || a.Role == Login:
	case a.Role == Claim && len(words) > 0:
		if a.Copies, err = strconv.Atoi(words[0]); err != nil || a.Copies < 2 || a.Copies > maxCopies {
			return a, fmt.Errorf("claim: %q is no number from 2 to %d", words[0], maxCopies)
		}
		words = words[1:]
	case a.Role == Update && hasName && len(words) > 1 && variableName.MatchString(words[1]):
		a.Object, a.Field, words = words[0], words[1], words[2:]
	case slices.Contains([]Role{Write, Delete, Read, List}, a.Role) && hasName:
		a.Object, words = words[0], words[1:]
	default:
		return a, fmt.Errorf("bad role %q: %s", a.Role, roleUsage)
	}
	for _, word := range words {
		switch span, isWithin := strings.CutPrefix(word, "within="); {
		case word == "idempotent" && a.Role == Write:
			a.Idempotent = true
		case word == "complete" && a.Role == List:
			a.Complete = true
		case strings.HasPrefix(word, "absent=") && a.Role == Read:
			status, text, _ := strings.Cut(strings.TrimPrefix(word, "absent="), ":")
			n, _ := strconv.Atoi(status)
			a.Absence = Absence{n, strings.Trim(text, `"`)}
			if n < 200 || n > 599 || n >= 500 && a.Absence.Text == "" { // A bare 500 is also the answer to any fault.
				return a, fmt.Errorf(`bad %s: write absent=400, or with a text of the body, absent=500:"no rows"`, word)
			}
		case isWithin && (a.Role == Read || a.Role == List):
			if a.Within, err = time.ParseDuration(span); err != nil || a.Within < time.Millisecond {
				return a, fmt.Errorf("bad duration %q (write within=10s)", span)
			}
		default:
			return a, fmt.Errorf("%s has no option %q: %s", a.Role, word, roleUsage)
		}
	}
	return a, nil
}

// phase returns when entries with the role run: setup first, then the login, and then the rounds.
func (r Role) phase() int {
	if i := slices.Index([]Role{Setup, Login}, r); i >= 0 {
		return i
	}
	return 2
}

// validate checks the entries in the order in which they run.
func (f *File) validate() error {
	entries := slices.Clone(f.Entries)
	slices.SortStableFunc(entries, func(a, b *Entry) int { return a.Role.phase() - b.Role.phase() })
	defined, written := map[string]bool{Service: true, Client: true, Unique: true}, map[string]bool{}
	for name := range f.Variables {
		defined[name] = true
	}
	for _, e := range entries {
		defined[Claimant] = e.Role == Claim
		if err := f.checkUses(e, defined); err != nil {
			return err
		}
		if err := e.checkRole(written); err != nil {
			return fmt.Errorf("%s: %w", f.Place(e.Line), err)
		}
		for _, c := range e.Captures {
			defined[c.Name] = true
		}
		if len(e.uses) > 0 && f.Variables[e.uses[0].name] == "{{"+Service+"}}" {
			e.serviceAlias = e.uses[0].name
		}
	}
	return f.linkChanges()
}

// linkChanges tells the reads of each object how it is changed. It returns an error for a change that none can see.
func (f *File) linkChanges() error {
	deleted := map[string]bool{}
	for _, e := range f.Entries {
		if e.Role != Update && e.Role != Delete {
			continue
		}
		isSeen := false
		for _, read := range f.Entries {
			isSeen = read.Object == e.Object && read.link(e) || isSeen
		}
		var err error
		switch {
		case deleted[e.Object]:
			err = fmt.Errorf("an earlier entry deletes %s", e.Object)
		case e.Role == Update && !e.Sends(Value):
			err = errors.New("an update must write {{value}}, which differs each time")
		case e.Role == Update && !isSeen:
			err = fmt.Errorf(`a read of %s must capture the field, as in %s: jsonpath "$.%[2]s"`, e.Object, e.Field)
		case !isSeen:
			err = fmt.Errorf("no entry has the role: read %s", e.Object)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", f.Place(e.Line), err)
		}
		deleted[e.Object] = e.Role == Delete
	}
	return nil
}

// link notes a change of the entry's object, and reports whether the entry can see it.
func (e *Entry) link(change *Entry) bool {
	if change.Role == Delete {
		e.MayBeDeleted = true
		return e.Role == Read || e.Complete
	}
	i := slices.IndexFunc(e.Captures, func(c Capture) bool { return c.Name == change.Field })
	if e.Role != Read || i < 0 {
		return false
	}
	if !e.Captures[i].isOptional {
		e.Captures[i].isOptional, e.Fields = true, append(e.Fields, change.Field)
	}
	return true
}

// checkUses returns an error if the entry uses a variable that is not defined. It leaves in e.uses only those that must
// have a value before the request is sent.
func (f *File) checkUses(e *Entry, defined map[string]bool) error {
	own := map[string]bool{}
	for _, c := range e.Captures {
		own[c.Name] = true
	}
	e.uses = slices.DeleteFunc(e.uses, func(u use) bool {
		return !defined[u.name] && (u.inResponse && own[u.name] || u.name == newUUID || u.name == newDate)
	})
	for _, u := range e.uses {
		if !defined[u.name] && (u.name != Value || e.Role != Update) {
			return fmt.Errorf(`%s: no earlier entry captures %q: end the scenario's line with "with %[2]s=VALUE" (Gyre `+
				"defines service, client, unique, in a claim claimant, and in an update value)", f.Place(u.line), u.name)
		}
	}
	return nil
}

// CheckVariable returns an error unless a variable can be set outside a file. Its value may use those that Gyre defines
// for all entries.
func CheckVariable(name, template string) error {
	if !variableName.MatchString(name) || isOfGyre(name) {
		return fmt.Errorf("a variable cannot have the name %q", name)
	}
	for _, m := range variable.FindAllStringSubmatch(template, -1) {
		if !isOfGyre(m[1]) || m[1] == Claimant {
			return fmt.Errorf("the value of %s can use only {{service}}, {{client}} and {{unique}}", name)
		}
	}
	return nil
}

func (e *Entry) captures(name string) bool {
	return slices.ContainsFunc(e.Captures, func(c Capture) bool { return c.Name == name })
}

// checkRole returns an error if the entry cannot have its role. written has the objects of the earlier writes.
func (e *Entry) checkRole(written map[string]bool) error {
	switch {
	case e.Role != Load && !slices.ContainsFunc(e.asserts, assert.isOfStatus):
		return fmt.Errorf("the %s needs the status that means success, such as HTTP 200", e.Role)
	case e.Role == Write && written[e.Object]:
		return fmt.Errorf("an earlier entry writes %s: give this one another name", e.Object)
	case e.Role == Write:
		written[e.Object] = true
	case e.Object != "" && !written[e.Object]:
		return fmt.Errorf("no earlier entry has the role: write %s", e.Object)
	case e.Role == List && !e.captures(e.Object):
		return fmt.Errorf(`the list must capture the unique values, as in %s: jsonpath "$[*].name"`, e.Object)
	}
	return nil
}
