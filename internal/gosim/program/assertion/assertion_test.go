package assertion

import (
	"fmt"
	"runtime/debug"
	"strings"
	"testing"
)

// AssertRaw lets a framework choose any display type, which must not change the meaning.
func TestAssertionsAreJudgedByTheirType(t *testing.T) {
	for _, c := range []struct {
		assertType, label  string
		mustHit, condition bool
		kind               string
		failed, met        bool
	}{
		{"always", "Invariant", true, false, "Always", true, false},
		{"always", "Sometimes", false, true, "AlwaysOrUnreachable", false, true},
		{"sometimes", "Always", true, false, "Sometimes", false, false},
		{"reachability", "Never", false, true, "Unreachable", true, true},
		{"reachability", "Unreachable", true, false, "Reachable", false, true},
	} {
		const format = `{"antithesis_assert":{"hit":true,"assert_type":%q,"display_type":%q,"must_hit":%t,"condition":%t}}`
		record := ParseRecord(fmt.Sprintf(format, c.assertType, c.label, c.mustHit, c.condition))
		if a := record.Assertion(); a.Kind != c.kind || a.Met != c.met || record.Failed() != c.failed {
			t.Errorf("%+v: got %+v, failed: %t", c, a, record.Failed())
		}
	}
}

func TestAssertionsThatAreCompiledOutAreNoticed(t *testing.T) {
	for _, c := range []struct{ version, tags, remedy string }{
		{"v0.9.0", "", ""},
		{"v0.9.0", "a,no_antithesis_sdk", "without the tag"},
		{"v0.9.0", "enable_antithesis_sdk,no_antithesis_sdk", "without the tag"},
		{"v0.9.0-default-no-op", "not_enable_antithesis_sdk", "-tags enable_antithesis_sdk"},
		{"v0.9.0-default-no-op", "enable_antithesis_sdk,no_antithesis_sdk", ""},
	} {
		linked, remedy := sdkOfBuild(&debug.BuildInfo{
			Deps:     []*debug.Module{{Path: sdkModule, Version: c.version}},
			Settings: []debug.BuildSetting{{Key: "-tags", Value: c.tags}},
		})
		if !linked || (remedy == "") != (c.remedy == "") || !strings.Contains(remedy, c.remedy) {
			t.Errorf("%+v: got %t, %q", c, linked, remedy)
		}
	}
}
