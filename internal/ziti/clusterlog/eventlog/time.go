package eventlog

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// spelled matches the ways in which databases and scripts write a time. Without a zone it is in UTC.
var spelled = regexp.MustCompile(
	`^(\d{4})[-/](\d\d)[-/](\d\d)[Tt_ ]+(\d\d:\d\d:\d\d)(?:[.,](\d+))? *(?:([Zz]|UTC|GMT)|([+-]\d\d):?(\d\d)?)?$`)

// counted matches a time as a number since 1970, as PowerShell writes it, too.
var counted = regexp.MustCompile(`^(?:\\?/Date\()?(\d{10,19})(?:\.\d+)?(?:[+-]\d{4})?(?:\)\\?/)?$`)

// parseTime reads a time as a controller writes it, and in the spellings that it has after a log was exported.
func parseTime(text string) (time.Time, error) {
	at, err := time.Parse(time.RFC3339, text)
	if err == nil {
		return at, nil
	}
	if m := spelled.FindStringSubmatch(strings.TrimSpace(text)); m != nil {
		zone := "Z"
		if m[7] != "" {
			zone = m[7] + ":" + (m[8] + "00")[:2]
		}
		return time.Parse(time.RFC3339, m[1]+"-"+m[2]+"-"+m[3]+"T"+m[4]+"."+(m[5]+"0")+zone)
	}
	if m := counted.FindStringSubmatch(text); m != nil {
		n, _ := strconv.ParseInt(m[1], 10, 64)
		for unit := len(m[1]); unit < 19; unit++ {
			n *= 10
		}
		return time.Unix(0, n), nil
	}
	return time.Parse("Jan 2, 2006 @ 15:04:05", text) // Kibana
}
