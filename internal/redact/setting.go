package redact

import (
	"regexp"
	"slices"
	"strings"
)

// This file says which settings are secrets. gyre init leaves those out of a scenario, and Variables masks them.

var (
	secretSetting = regexp.MustCompile(
		`PASS|PWD|(^|_)(PW|PIN|SK|P)$|SECRET|TOKEN|KEY|CRED|PRIVATE|SALT|PEPPER|AUTH|SIGN|HASH|COOKIE|LICEN[CS]E|WEBHOOK`)
	// measureName and aboutSecret match the settings about a secret that are none themselves.
	measureName = regexp.MustCompile(`_(TTL|EXPIR\w*|TIMEOUT|DURATION|LIFETIME|AGE|LENGTH|SIZE|COST|PORT)(_\w+)?$`)
	aboutSecret = regexp.MustCompile(`_(HOST|ADDR|MODE|DRIVER|TYPE|METHOD|PROVIDER|ALG|ALGORITHM|ENABLED)$`)
	// ofTool matches the variables of Go, git and GitLab that only have a name like that of a secret.
	ofTool = regexp.MustCompile(`^(GOPRIVATE|GOAUTH|GIT_AUTHOR_\w+|CI_COMMIT_AUTHOR)$`)
	// namesCode matches the variables that say which code is tested. Their values may look random, as a commit does, and
	// the commands that reproduce a failure need them.
	namesCode = regexp.MustCompile(`^GYRE_|(^|_)(SHA|COMMIT|REVISION|REF|BRANCH)$|` +
		`^(GITHUB|CI)_\w*(NAME|SLUG|TAG|REPOSITORY|OWNER|PATH|NAMESPACE|TITLE|URL|ACTOR|WORKFLOW|JOB)$`)
	testName = regexp.MustCompile(`^\^?(Test|Fuzz)[A-Z_]`)

	harmless    = regexp.MustCompile(`^(?i:\d{1,5}[a-z]{0,2}|true|false|on|off|yes|no|[\d.]*:\d+)$`)
	randomPart  = regexp.MustCompile(`[A-Za-z0-9+_=-]{16,}`)
	changeOfSet = regexp.MustCompile(`\d[A-Za-z]|[a-z][A-Z]`)
	urlPassword = regexp.MustCompile(`(://[^:/@\s]*):(\S*)@|^([^:/@\s]*):([^/\s]\S*)@`)
	urlUser     = regexp.MustCompile(`(https?://)([^/\s]*)@`)
	innerSecret = regexp.MustCompile(`(?i)([\w-]*(?:pass|pwd|secret|token|key|sig)\w*"?\s*[=:]\s*"?)('[^']*'|[^\s&;"]+)`)
)

// IsSecretSetting reports whether the whole value of a variable or a flag is a secret, unless it is a path. The name is
// in upper case, with underscores between its words.
func IsSecretSetting(name, value string) bool {
	isSwitch := slices.Contains([]string{"true", "false", "0", "1"}, value)
	isAboutSecret := aboutSecret.MatchString(name) || measureName.MatchString(name) && IsHarmless(value)
	if secretSetting.MatchString(name) && !isSwitch && !isAboutSecret && !ofTool.MatchString(name) {
		return true
	}
	return LooksRandom(WithoutPasswords(value)) && !namesCode.MatchString(name) && !testName.MatchString(value)
}

// IsHarmless reports whether a value is a short number, a duration, a switch or an address to listen on.
func IsHarmless(value string) bool { return harmless.MatchString(value) }

// LooksRandom reports whether a value has a long word of both letters and digits, as generated keys do.
func LooksRandom(value string) bool {
	return slices.ContainsFunc(randomPart.FindAllString(value, -1), func(word string) bool {
		return len(changeOfSet.FindAllString(word, 2)) > 1
	})
}

// WithoutPasswords removes the secrets from a URL or a connection string.
func WithoutPasswords(value string) string {
	value = urlUser.ReplaceAllString(urlPassword.ReplaceAllString(value, "$1$3@"), "$1")
	return innerSecret.ReplaceAllString(strings.Replace(value, "://@", "://", 1), "${1}unused")
}

// passwordsIn returns the secrets in a URL or a connection string. A URL without a password may have a token as its
// user.
func passwordsIn(value string) (passwords []string) {
	for _, m := range urlPassword.FindAllStringSubmatch(value, -1) {
		passwords = append(passwords, m[2]+m[4])
	}
	for _, m := range urlUser.FindAllStringSubmatch(value, -1) {
		passwords = append(passwords, m[2])
	}
	for _, m := range innerSecret.FindAllStringSubmatch(value, -1) {
		passwords = append(passwords, strings.Trim(m[2], "'"))
	}
	return passwords
}
