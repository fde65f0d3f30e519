package doubt

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/finding"
)

// A Topic is what a doubt is about, whatever its words. Users store topics in waivers, so a Kind is never renamed.
type Topic struct {
	Kind    string // one word
	Version string // of OpenZiti or of a client, if the doubt is about one
	Names   string // the properties or services that it is limited to, separated by spaces
}

// unknown returns the topic of a version that the model does not represent. Why it does not is no part of that, since
// a version that is too new for one release of Gyre may be one that the next cannot find.
func unknown(version string) Topic { return Topic{Kind: "unknown", Version: version} }

// of returns t, limited to some properties or services.
func (t Topic) of(names []string) Topic {
	t.Names = strings.Join(names, " ")
	return t
}

const waiverPrefix = "doubt-"

// WaiverKind returns the word with which a test waives the doubt, as in doubt-unknown@v9.9.9.
func (t Topic) WaiverKind() string {
	const maxNames = 80 // bytes
	kind, names := waiverPrefix+t.Kind, strings.Join(slices.Sorted(strings.FieldsSeq(t.Names)), ",")
	if t.Version != "" {
		kind += "@" + t.Version
	}
	if len(names) > maxNames {
		names = finding.ID(names)
	}
	if names != "" {
		kind += "(" + names + ")"
	}
	return kind
}

//go:embed released.txt
var releasedWordings string

// ReleasedWaiverKinds returns the words that releases up to 40176e63 have advised in place of WaiverKind. Each has a
// hash of the sentence that such a release printed.
func (t Topic) ReleasedWaiverKinds() (kinds []string) {
	names := strings.Fields(t.Names)
	few := names
	if shown := 3; len(names) > shown+1 {
		few = append(slices.Clone(names[:shown]), fmt.Sprint(len(names)-shown, " more"))
	}
	fill := strings.NewReplacer("{version}", t.Version, "{numbers}", strings.TrimPrefix(t.Version, "v"),
		"{names}", strings.Join(names, ", "), "{few}", strings.Join(few, ", "))
	for line := range strings.Lines(releasedWordings) {
		wording, isOfKind := strings.CutPrefix(strings.TrimSpace(line), t.Kind+": ")
		if !isOfKind {
			continue
		}
		if len(names) > 0 && !strings.Contains(wording, "{names}") && !strings.Contains(wording, "{few}") {
			wording += ". Without that difference the run does not violate {names}"
		}
		kinds = append(kinds, waiverPrefix+finding.ID(fill.Replace(wording))[:8])
	}
	return kinds
}
