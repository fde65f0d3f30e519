package surroundings

import (
	"maps"
	"slices"
	"testing"

	"gyre/internal/testkit/check"
)

func TestMachineDescribesOnlyTheTablesThatWereOpened(t *testing.T) {
	described := Machine("/etc/mime.types", "/etc/shadow", "testdata/a.txt")
	check.Equal(t, "names", slices.Sorted(maps.Keys(described)), []string{"/etc/mime.types", "cpu", "zones"})
}

func TestAnotherMachineExplainsAPass(t *testing.T) {
	then := &Record{Code: "a", Machine: map[string]string{"cpu": "4k aes", "/etc/mime.types": "12ab"}}
	now := &Record{Code: "a", Machine: map[string]string{"cpu": "4k aes", "/etc/mime.types": "none"}}
	const differ = "its surroundings differ (the machine's /etc/mime.types: 12ab then, none now)"
	compare := func(then *Record) []string {
		doubt, remark := Compare(then, now)
		return []string{doubt, remark}
	}
	check.Equal(t, "unchanged code", compare(then), []string{"the code has not changed, but " + differ, ""})
	now.Code = "b"
	check.Equal(t, "edited code", compare(then), []string{"", differ})
	check.Equal(t, "a file of an earlier release", compare(&Record{Code: "a"}), []string{"", ""})
}
