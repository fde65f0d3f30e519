// Package facts says which versions of OpenZiti and of its clients have which bugs. Its table is written by
// gyre/internal/ziti/facts from commits in the upstream repositories. No version number of this kind is written by hand.
package facts

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Fact is a bug, or a fault of a client, and the versions that have it.
type Fact struct {
	ID       string  // B24, S11, binds-for-ever, ziti-4018
	In       string  // what has it: ziti, sdk-golang, ziti-edge-tunnel
	Issue    string  // ziti#3609, or none
	Evidence string  // commit, text, said, model or reported
	Ranges   []Range // oldest first
	Fixed    []string
	Open     bool   // the newest version that was read has it
	Unknown  bool   // nobody has looked which versions have it
	Partly   string // what part of it ended earlier: "fixed in v1.1.0 for services of programs"
	Source   string // the commits, and where to look
}

// Range is a range of versions. A first version of "" means every version before the last one.
type Range struct{ First, Last string }

// Reading says how far a repository was read.
type Reading struct {
	Newest, Stable, Day string
	Lines               string // v1.6 v2.0: those that still get versions, with a blank between them
}

// Release is a range of OpenZiti's versions with the same facts.
type Release struct {
	First, Last string
	Facts       string // their ids, with a blank between them
}

// Build says with which SDK a program is built from a version on.
type Build struct{ Program, Since, SDK, Version string }

// Has reports whether a version has it. A version newer than those that were read counts as the newest of them.
func (f *Fact) Has(version string) bool { return f.Had(Numbers(version)) }

// Had is Has for a version as Numbers returns it.
func (f *Fact) Had(v []uint64) bool {
	for i, r := range f.Ranges {
		last := f.Open && i == len(f.Ranges)-1
		if (r.First == "" || slices.Compare(Numbers(r.First), v) <= 0) && (last || slices.Compare(v, Numbers(r.Last)) <= 0) {
			return true
		}
	}
	return false
}

// Span names the versions that have it: v1.4.0 to v1.6.9, and v1.7.0 to v1.8.0-pre2.
func (f *Fact) Span() string {
	var parts []string
	for i, r := range f.Ranges {
		open := f.Open && i == len(f.Ranges)-1
		switch {
		case open && r.First == "":
			return "all"
		case open:
			parts = append(parts, "since "+r.First)
		case r.First == "":
			parts = append(parts, "up to "+r.Last)
		case f.goesOn(r.Last):
			parts = append(parts, "since "+r.First+" in "+line(r.Last))
		case r.First == r.Last:
			parts = append(parts, r.First)
		default:
			parts = append(parts, r.First+" to "+r.Last)
		}
	}
	switch {
	case f.Unknown:
		return "not known"
	case parts == nil:
		return "no released version"
	}
	return and(parts)
}

// goesOn reports whether a version is the last of its line, as v1.6.20 was, and the next one of that line will have it.
func (f *Fact) goesOn(version string) bool {
	if !slices.Contains(strings.Fields(Read(f.In).Lines), "v"+strings.TrimPrefix(line(version), "v")) {
		return false // the line has ended
	}
	all := strings.Fields(Tags(f.In))
	next := slices.Index(all, version) + 1
	return next > 0 && next < len(all) && line(all[next]) != line(version) && !slices.Contains(f.Fixed, all[next])
}

// line returns v1.6 for v1.6.20.
func line(version string) string { return version[:strings.LastIndexByte(version, '.')] }

// Versions says which versions have it and which mend it, in sentences.
func (f *Fact) Versions() string {
	text := f.Span() + ". "
	switch {
	case f.Open:
		text += "Not fixed by " + Read(f.In).Day + "."
	case len(f.Fixed) > 0:
		text += "Fixed in " + and(f.Fixed) + "."
	default:
		return strings.TrimSpace(text)
	}
	if f.Partly != "" {
		text += " " + f.Partly + "."
	}
	return text
}

func and(parts []string) string {
	last := len(parts) - 1
	switch last {
	case 0:
		return parts[0]
	case 1:
		return parts[0] + " and " + parts[1]
	}
	return strings.Join(parts[:last], ", ") + " and " + parts[last]
}

// Pair returns the newest version that has it and that people use, and the next one that does not: stable versions, as
// far as there are any. The second is empty if none mends it.
func (f *Fact) Pair() (has, mended string) {
	stable := func(version string) bool { return !strings.Contains(version, "-") }
	for tag := range strings.FieldsSeq(Tags(f.In)) {
		switch {
		case f.Has(tag) && (stable(tag) || has == "" || !stable(has)):
			has, mended = tag, ""
		case has != "" && !f.Has(tag) && f.fixedBy(tag) && (mended == "" || !stable(mended) && stable(tag)):
			mended = tag
		}
	}
	return has, mended
}

// Last returns the newest stable version that has it.
func (f *Fact) Last() string {
	has, _ := f.Pair()
	return has
}

// fixedBy reports whether a version that does not have it comes after one that fixed it, and is no older branch.
func (f *Fact) fixedBy(version string) bool {
	return slices.ContainsFunc(f.Fixed, func(fixed string) bool { return !Older(version, fixed) })
}

// MendedFor returns the next stable version of a program that no longer has it; "" if there is none. The program may be
// built with the SDK that the fact is about.
func (f *Fact) MendedFor(program, version string) string {
	for tag := range strings.FieldsSeq(Tags(program)) {
		if !strings.Contains(tag, "-") && Older(version, tag) && !f.HasProgram(program, tag) {
			return tag
		}
	}
	return ""
}

// HasProgram reports whether a version of a program has it, itself or in the SDK that it is built with.
func (f *Fact) HasProgram(program, version string) bool {
	if f.In == program {
		return f.Has(version)
	}
	sdk, built := SDKOf(program, version)
	return f.In == sdk && f.Has(built)
}

// Before reports whether a version of a program, or the SDK in it, is older than every version that has it.
func (f *Fact) Before(program, version string) bool {
	if f.In != program {
		program, version = SDKOf(program, version)
	}
	return f.In == program && len(f.Ranges) > 0 && Older(version, f.Ranges[0].First)
}

// Of returns a fact. An unknown id is a mistake of the caller, and TestOf finds it.
func Of(id string) Fact {
	for _, f := range All() {
		if f.ID == id {
			return f
		}
	}
	return Fact{ID: id}
}

// Tags returns the versions of a program that were read, oldest first, with a blank between them.
func Tags(program string) string {
	for _, list := range tags() {
		if list[0] == program {
			return list[1]
		}
	}
	return ""
}

// Knowledge is how much is known of a version.
type Knowledge uint8

// What a version can be.
const (
	Released Knowledge = iota // its code was read
	Newer                     // there was no such version yet when the repositories were read
	Missing                   // there is none, although there are newer ones
)

// Known says what is known of a version of a program, and which version that was read is the nearest before it.
func Known(program, version string) (nearest string, is Knowledge) {
	v := Numbers(version)
	is = Newer
	if v == nil { // no version at all
		return "", is
	}
	for tag := range strings.FieldsSeq(Tags(program)) {
		n := Numbers(tag)
		switch slices.Compare(n, v) {
		case 0:
			return tag, Released
		case -1:
			nearest = tag
		default:
			read, line := Read(program), fmt.Sprintf("v%d.%d", v[0], v[1])
			may := slices.Compare(Numbers(read.Stable), v) < 0 || slices.Contains(strings.Fields(read.Lines), line)
			if slices.Equal(n[:2], v[:2]) || !may {
				is = Missing // its line goes on without it, has ended, or never was
			}
			return nearest, is
		}
	}
	return nearest, is
}

// SDKOf returns the SDK that a version of a program is built with, and its version; "" if it is not known.
func SDKOf(program, version string) (sdk, built string) {
	for _, b := range Builds() {
		if b.Program == program && (built == "" || !Older(version, b.Since)) {
			sdk, built = b.SDK, b.Version
		}
	}
	return sdk, built
}

// Older reports whether a version is older than another, both written as in 1.6.8 or v2.0.0-pre4.
func Older(a, b string) bool { return slices.Compare(Numbers(a), Numbers(b)) < 0 }

// Numbers parses v1.6.8 or v2.0.0-pre4. The result compares in the order of the versions: one without a suffix comes
// after those with one. It is nil if the text is not a version.
func Numbers(version string) []uint64 {
	const final = 1 << 32
	core, suffix, early := strings.Cut(strings.TrimPrefix(version, "v"), "-")
	parts := strings.Split(core, ".")
	if len(parts) != 3 {
		return nil
	}
	if early {
		parts = append(parts, strings.TrimLeft(suffix, "abcdefghijklmnopqrstuvwxyz"))
	}
	var list []uint64
	for _, p := range parts {
		n, err := strconv.ParseUint(p, 10, 32)
		if err != nil {
			return nil
		}
		list = append(list, n)
	}
	if !early {
		list = append(list, final)
	}
	return list
}
