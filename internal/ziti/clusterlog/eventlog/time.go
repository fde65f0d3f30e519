package eventlog

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// looseTime matches the ways in which databases and scripts write a time. Without a zone it is in UTC.
var looseTime = regexp.MustCompile(
	`^(\d{4})[-/](\d\d)[-/](\d\d)[Tt_ ]+(\d\d:\d\d:\d\d)(?:[.,](\d+))? *(?:([Zz]|UTC|GMT)|([+-]\d\d):?(\d\d)?)?$`)

// unixTime matches a time as a number since 1970, as PowerShell writes it, too.
var unixTime = regexp.MustCompile(`^(?:\\?/Date\()?(\d{10,19})(?:\.(\d+))?(?:[+-]\d{4})?(?:\)\\?/)?$`)

// parseTime parses RFC 3339, as controllers write it, and the formats of exported logs: looser dates, Unix time in
// any unit from seconds to nanoseconds, and Kibana's format.
func parseTime(text string) (time.Time, error) {
	at, err := time.Parse(time.RFC3339, text)
	if err == nil {
		return at, nil
	}
	if m := looseTime.FindStringSubmatch(strings.TrimSpace(text)); m != nil {
		return time.Parse(time.RFC3339, looseToRFC3339(m))
	}
	if m := unixTime.FindStringSubmatch(text); m != nil {
		whole, fraction := m[1], m[2]
		return parseUnixTime(whole + fraction)
	}
	const kibanaLayout = "Jan 2, 2006 @ 15:04:05"
	return time.Parse(kibanaLayout, text)
}

// looseToRFC3339 rewrites a time in RFC 3339, given the groups with which looseTime has matched it. A time without an
// offset is in UTC.
func looseToRFC3339(groups []string) string {
	date, clock := strings.Join(groups[1:4], "-"), groups[4]
	fraction := groups[5] + "0" // The 0 keeps it from being empty.
	zone := "Z"
	if hours, minutes := groups[7], groups[8]; hours != "" {
		zone = hours + ":" + cmp.Or(minutes, "00")
	}
	return date + "T" + clock + "." + fraction + zone
}

// parseUnixTime parses the digits of a Unix time in any unit from seconds to nanoseconds. Present-day times have 19
// digits in nanoseconds, so padding or cutting to that length converts from any unit.
func parseUnixTime(digits string) (time.Time, error) {
	const length = 19
	padded := digits + strings.Repeat("0", length)
	nanoseconds, err := strconv.ParseInt(padded[:length], 10, 64)
	return time.Unix(0, nanoseconds), err
}
