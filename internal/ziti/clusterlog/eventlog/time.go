package eventlog

import (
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
		// Rewrite the time in RFC 3339. Group 6 is a name for UTC, which is the default anyway.
		date, clock, fraction := strings.Join(m[1:4], "-"), m[4], m[5]+"0" // the 0 keeps the fraction from being empty
		offsetHours, offsetMinutes := m[7], (m[8] + "00")[:2]
		zone := "Z"
		if offsetHours != "" {
			zone = offsetHours + ":" + offsetMinutes
		}
		return time.Parse(time.RFC3339, date+"T"+clock+"."+fraction+zone)
	}
	if m := unixTime.FindStringSubmatch(text); m != nil {
		const digits = 19 // A time in nanoseconds has this many, so padding converts from any unit.
		nanoseconds, err := strconv.ParseInt((m[1] + m[2] + strings.Repeat("0", digits))[:digits], 10, 64)
		return time.Unix(0, nanoseconds), err
	}
	return time.Parse("Jan 2, 2006 @ 15:04:05", text) // Kibana
}
