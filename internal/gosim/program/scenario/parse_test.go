package scenario_test

import (
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

func TestLinesAreValidatedAtTheirBoundaries(t *testing.T) {
	for line, want := range map[string]string{
		"host a-z.09 runs ./kv":      "",
		"host A runs ./kv":           "bad name",
		"host x_y runs ./kv":         "bad name",
		"host x{ runs ./kv":          "bad name",
		"host x: runs ./kv":          "bad name",
		"host x/ runs ./kv":          "bad name",
		"host\tx\truns\t./kv":        "",
		"host x every 0s runs ./kv":  "host: write",
		"host x during 1s runs ./kv": "host: write",
		"host x at soon runs ./kv":   "soon",
		"test x at 1s runs ./kv":     "test: write",
		"host n1..n998 runs ./kv":    "",
		"host n1..n999 runs ./kv":    "at most 1000 hosts",
		"host x,n1..n998 runs ./kv":  "at most 1000 hosts",

		"link":                             "link: write",
		"link a->b latency=soon":           "soon",
		"link a->b latency=1s jitter=some": "some",
		"link a->b latency=1s loss=1":      "loss",
		"role leader":                      "role: write",
		"role leader says (":               "missing closing )",
		"disk xfs":                         "disk: write",
		"disk ext4 # a comment":            "",
		"clock runs":                       "clock: write",
		"files parse.go":                   "no such directory",
		"files nowhere":                    "no such directory",
		"scenario kv.txt":                  "before all other lines",
		"settle 8784h":                     "",
		"settle 8785h":                     "at most a year",
		"settle 1s without=x":              "settle: there is no host",
		"down 2 of a,b":                    "",
		"down 1 of":                        "down: write N of NODES",
		"down one of a,b":                  "no number from 1 to 2",

		"faults crash, pause from 1s until 1001ms": "",
		"faults crash from 1s until 1s":            "at least 1ms later",
		"faults crash until 0s":                    "allows no fault",
		"faults crash until soon":                  "soon",
		"faults crash during 1s":                   "faults: write faults KINDS",
		"faults crash on":                          "faults: write faults KINDS",
		"faults tell":                              "unknown kind",
		"faults upgrade":                           "unknown kind",
		"faults heal":                              "unknown kind",

		"expect never":         "write one of",
		"expect succeeds":      "write one of",
		`expect succeeds "x`:   "unterminated quote",
		"expect each a":        "write expect each",
		"expect some x says y": "there is no host",
		"expect some a says (": "missing closing )",
		"expect agree (x)":     "needs two groups",

		"5s":                     "neither a time",
		"5s crash a\n5s crash b": "",
		"5s crsh a":              "did you mean crash? have",
		"5s tell a {x 1":         "",
		"5s tell a {x":           "invalid JSON",
		"5s tell x {}":           "there is no host",
		`5s tell a "` + strings.Repeat("x", scenario.MaxTellSize-2) + `"`: "",
		`5s tell a "` + strings.Repeat("x", scenario.MaxTellSize-1) + `"`: "the limit is 60000",
	} {
		_, err := scenario.Parse("kv.txt", "host a,b runs ./kv\nsettle 1s\n"+line)
		programtest.WantError(t, line[:min(len(line), 60)], err, want)
	}
}

func TestCommandIsSplitAsInAShell(t *testing.T) {
	for command, want := range map[string][2]string{
		"./kv  a\tb ":             {"", "./kv; a; b"},
		"A=1 B='x y' ./kv C=2":    {"A=1; B=x y", "./kv; C=2"},
		`./kv "it's" '"' a"b c"d`: {"", `./kv; it's; "; ab cd`},
		`./kv "" x ''`:            {"", "./kv; ; x; "},
	} {
		vars, words, err := scenario.SplitCommand(command)
		programtest.WantError(t, command, err, "")
		programtest.WantList(t, command, vars, want[0])
		programtest.WantList(t, command, words, want[1])
	}
}

func TestCommentsAreKeptByWhereTheyStand(t *testing.T) {
	p := programtest.MustParse(t, "# story\nhost a runs ./kv # argument\n# later\n1s crash a # why\nsettle 1s # enough")
	programtest.WantList(t, "story", p.Story, "story")
	programtest.WantList(t, "other comments", scenario.LaterComments(p), "later; why; enough")
	programtest.WantList(t, "command", []string{p.Groups[0].Command}, "./kv # argument")
}

func TestPartitionIsReadAndPrintedAsCut(t *testing.T) {
	p, err := scenario.Parse("kv.txt", "# kv\n\nhost n1,n2 runs ./kv\n5s partition n1 | n2 for=3s\nsettle 1m\n")
	if err != nil {
		t.Fatal(err)
	}
	if text := p.String(); !strings.Contains(text, " cut n1 | n2 for=3s\n") {
		t.Error(text)
	}
}
