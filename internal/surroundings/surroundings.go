// Package surroundings describes what a run depends on besides its case, so that a saved failure which passes on
// another machine is not taken for fixed. A description is committed with its file, and so holds no secret.
package surroundings

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"go/version"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"gyre/internal/redact"
)

// A Record describes the surroundings of a run. A subject leaves out what its runs cannot see.
type Record struct {
	Code string `json:"code,omitempty"` // see the function Code
	Go   string `json:"go,omitempty"`   // the version of Go, the platform and the like
	Zone string `json:"zone,omitempty"` // the name of the local time zone
	Tags string `json:"tags,omitempty"` // the value of -tags

	Flags []string          `json:"flags,omitempty"` // those of go test that change a run, with their values
	Args  map[string]string `json:"args,omitempty"`  // the Checksum of each other flag, by its name
	Env   map[string]string `json:"env,omitempty"`   // likewise for the environment variables that the failure needs
	Unset []string          `json:"unset,omitempty"` // the other variables that were read; the failure occurs without them

	Machine map[string]string `json:"machine,omitempty"` // see the function Machine
}

// Compare says what follows if a failure that was saved in the surroundings then does not occur in those of now. Unless
// doubt is empty, that is no evidence of a fix. remark names the differences that leave no such doubt. Both are
// clauses. Either record may be nil.
func Compare(then, now *Record) (doubt, remark string) {
	if then == nil || now == nil {
		return "", ""
	}
	var all []string
	differs := func(what, then, now string) {
		if then != now {
			all = append(all, fmt.Sprintf("%s: %s then, %s now", what, cmp.Or(then, "none"), cmp.Or(now, "none")))
		}
	}
	differs("the time zone", then.Zone, now.Zone)
	differs("the build tags", then.Tags, now.Tags)
	differs("the flags", strings.Join(then.Flags, " "), strings.Join(now.Flags, " "))
	all = slices.Concat(all, compareValues("the flag ", then.Args, now.Args), compareValues("$", then.Env, now.Env))
	// Every saved file outlives its version of Go and its machine, so an edit is the likelier reason for a pass.
	isEdited := then.Code != "" && now.Code != "" && then.Code != now.Code
	isComparable := len(all) == 0 && isEdited
	differs("Go", then.Go, now.Go)
	for _, name := range slices.Sorted(maps.Keys(then.Machine)) {
		differs("the machine's "+name, then.Machine[name], now.Machine[name])
	}
	differences := "its surroundings differ (" + strings.Join(all, "; ") + ")"
	isUnchanged := then.Code != "" && then.Code == now.Code
	switch {
	case len(all) == 0 && isUnchanged:
		return "the code has not changed, so the failure depends on something else, such as a file", ""
	case len(all) == 0:
		return "", ""
	case isComparable:
		return "", differences
	case isUnchanged:
		return "the code has not changed, but " + differences, ""
	}
	return differences, ""
}

// compareValues returns a clause for each name whose checksums differ.
func compareValues(prefix string, then, now map[string]string) (differences []string) {
	names := slices.Concat(slices.Collect(maps.Keys(then)), slices.Collect(maps.Keys(now)))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		switch {
		case now[name] == "":
			differences = append(differences, prefix+name+" was set")
		case then[name] == "":
			differences = append(differences, prefix+name+" was not set")
		case then[name] != now[name]:
			differences = append(differences, prefix+name+" had another value")
		}
	}
	return differences
}

var (
	secretName = regexp.MustCompile(`(?i)auth|cert|cookie|cred|dsn|key|otp|pass|pin|priv|pw|salt|secret|session|token`)
	// machineName matches the variables that every machine has, each with a value of its own.
	machineName = regexp.MustCompile(`^(HOME|HOSTNAME|LOGNAME|PATH|SHELL|USER\w*|XDG_\w+|GO(ROOT|PATH|CACHE|MODCACHE))$`)
)

// Checksum returns what a file may say about the value of a variable or a flag. That is 16 bits, which tell most values
// apart and identify no long one. If the name suggests a secret, which may be short, it is only "set". A credential
// within the value, such as the password of a URL, is left out.
func Checksum(name, value string) string {
	isSecret := secretName.MatchString(name) || redact.IsSecretName(name) || redact.IsSecretSetting(name, value)
	if isSecret || machineName.MatchString(name) {
		return "set"
	}
	return fmt.Sprintf("%.2x", sha256.Sum256([]byte(redact.Patterns(name+"="+value))))
}

// AddArg records a flag whose value may be a secret.
func (r *Record) AddArg(name, value string) {
	if r.Args == nil {
		r.Args = map[string]string{}
	}
	r.Args[name] = Checksum(name, value)
}

// AddEnv records those of the named variables that the environment env has.
func (r *Record) AddEnv(env []string, names ...string) {
	for _, name := range names {
		if value, isSet := Lookup(env, name); isSet {
			if r.Env == nil {
				r.Env = map[string]string{}
			}
			r.Env[name] = Checksum(name, value)
		}
	}
}

// Lookup is like os.LookupEnv for the environment env.
func Lookup(env []string, name string) (value string, isSet bool) {
	for _, entry := range slices.Backward(env) {
		if value, ok := strings.CutPrefix(entry, name+"="); ok {
			return value, true
		}
	}
	return "", false
}

// OfBuild returns a record of how an executable was built. info may be nil.
func OfBuild(info *debug.BuildInfo) *Record {
	if info == nil {
		return &Record{}
	}
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	release, _, _ := strings.Cut(info.GoVersion, " ") // Experiments follow.
	words := []string{version.Lang(release), strings.Trim(settings["GOOS"]+"/"+settings["GOARCH"], "/")}
	if settings["-race"] == "true" {
		words = append(words, "-race")
	}
	tags := strings.FieldsFunc(settings["-tags"], func(r rune) bool { return r == ',' || r == ' ' })
	slices.Sort(tags)
	r := &Record{Go: strings.TrimSpace(strings.Join(words, " ")), Tags: strings.Join(tags, ",")}
	if variables := linkedVariable.FindAllString(settings["-ldflags"], -1); variables != nil {
		r.AddArg("-ldflags", strings.Join(variables, " "))
	}
	return r
}

// linkedVariable matches the flag with which the linker sets a variable.
var linkedVariable = regexp.MustCompile(`-X[ =]\S+`)

// Zone returns the name of the local time zone of a process with the environment env.
func Zone(env []string) string {
	name, isSet := Lookup(env, "TZ")
	if !isSet || runtime.GOOS == "windows" {
		name = "/etc/localtime"
	}
	name = strings.TrimPrefix(name, ":")
	if strings.HasPrefix(name, "/") {
		link, _ := os.Readlink(name) // It may be no link.
		_, zone, found := strings.Cut(filepath.ToSlash(cmp.Or(link, name)), "zoneinfo/")
		if !found { // The abbreviation at least tells most zones apart.
			zone, _ = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.Local).Zone()
		}
		name = zone
	} else if _, err := time.LoadLocation(name); err != nil {
		name = "" // Package time falls back to UTC.
	}
	if name == "" || name == "Etc/UTC" {
		return "UTC"
	}
	return name
}
