package surroundings

import (
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

func TestPassIsAFixOnlyAfterAnEditInTheSameSurroundings(t *testing.T) {
	record := func(code string, change func(*Record), env ...string) *Record {
		r := &Record{Code: code, Go: "go1.26", Zone: "UTC"}
		r.AddEnv(env, "LIMIT", "API_TOKEN", "HOME")
		change(r)
		return r
	}
	same, newerGo := func(*Record) {}, func(r *Record) { r.Go = "go1.27" }
	const limit, token, home = "LIMIT=1", "API_TOKEN=a", "HOME=/a"
	for name, c := range map[string]struct {
		now           *Record
		doubt, remark string
	}{
		"edited":           {record("b", same, limit, token, home), "", ""},
		"another machine":  {record("b", same, limit, "API_TOKEN=b", "HOME=/b"), "", ""},
		"unchanged":        {record("a", same, limit, token, home), "the code has not changed, so", ""},
		"a newer Go":       {record("b", newerGo, limit, token, home), "", "Go: go1.26 then, go1.27 now"},
		"only a newer Go":  {record("a", newerGo, limit, token, home), "not changed, but its surroundings differ (Go:", ""},
		"code not known":   {record("", newerGo, limit, token, home), "Go: go1.26 then", ""},
		"unset":            {record("b", same, limit, home), "($API_TOKEN was set)", ""},
		"another value":    {record("b", same, "LIMIT=2", token, home), "($LIMIT had another value)", ""},
		"another zone":     {record("b", func(r *Record) { r.Zone = "CET" }, limit, token, home), "UTC then, CET now", ""},
		"tags":             {record("b", func(r *Record) { r.Tags = "x" }, limit, token, home), "none then, x now", ""},
		"short":            {record("b", func(r *Record) { r.Flags = []string{"-s"} }, limit, token, home), "-s now", ""},
		"a flag of a test": {record("b", func(r *Record) { r.AddArg("-n", "") }, limit, token, home), "-n was not set", ""},
		"nothing is known": {nil, "", ""},
	} {
		doubt, remark := Compare(record("a", same, limit, token, home), c.now)
		has := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
		if !has(doubt, c.doubt) || !has(remark, c.remark) {
			t.Errorf("%s: got the doubt %q and the remark %q", name, doubt, remark)
		}
	}
}

func TestRecordHoldsNoValue(t *testing.T) {
	r := OfBuild(&debug.BuildInfo{GoVersion: "go1.26.3 X:none", Settings: []debug.BuildSetting{
		{Key: "-tags", Value: "b,a"}, {Key: "-ldflags", Value: "-w -X main.key=hunter2"}, {Key: "GOOS", Value: "linux"},
	}})
	r.AddEnv([]string{"DB=postgres://u:hunter2@h", "DB_PASSWORD=hunter2"}, "DB", "DB_PASSWORD", "UNSET")
	text, _ := json.Marshal(r)
	check.Equal(t, string(text), []any{strings.Contains(string(text), "hunter"), r.Go, r.Tags, len(r.Args["-ldflags"]),
		len(r.Env), len(r.Env["DB"]), r.Env["DB_PASSWORD"]}, []any{false, "go1.26 linux", "a,b", 4, 2, 4, "set"})
}

func TestZoneIsNamedAsPackageTimeChoosesIt(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Go ignores TZ there")
	}
	for tz, want := range map[string]string{
		"": "UTC", "Etc/UTC": "UTC", "No/Such": "UTC", ":Asia/Tokyo": "Asia/Tokyo", "/x/zoneinfo/Asia/Tokyo": "Asia/Tokyo",
	} {
		check.Equal(t, tz, Zone([]string{"TZ=CET", "TZ=" + tz}), want)
	}
}

func TestCodeDependsOnlyOnTheContentOfTheFiles(t *testing.T) {
	code := func(a, b, goMod string, isBuilt bool) string {
		dir := t.TempDir()
		for name, text := range map[string]string{"a.go": a, "b.go": b, "go.mod": goMod} {
			check.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
		}
		p := map[string]any{"Dir": dir, "Module": map[string]string{"Dir": dir}, "GoFiles": []string{"a.go", "b.go"}}
		if !isBuilt {
			p["GoFiles"], p["IgnoredGoFiles"] = []string{"a.go"}, []string{"b.go"}
		}
		list, _ := json.Marshal(p)
		sources, err := ParseSources(append(list, `{"Standard":true} {"Module":{"Version":"v1.0.0","Dir":"/cache"}}`...))
		check.Equal(t, "sources, error", []any{len(sources), err}, []any{1, nil})
		return Code(sources)
	}
	first := code("a\n", "b", "", true)
	check.Equal(t, "is the same", []bool{
		code("a\r\n", "b", "", false) == first, code("a\n", "c", "", true) == first, code("a\n", "b", "require", true) == first,
	}, []bool{true, false, false})
}

func TestChecksumLeavesOutACredentialInTheValue(t *testing.T) {
	of := func(password, host string) string {
		return Checksum("DATABASE_URL", "postgres://app:"+password+"@"+host)
	}
	if of("horse", "a") != of("staple", "a") || of("horse", "a") == of("horse", "b") {
		t.Error("the checksum must depend on the host, and not on the password")
	}
}
