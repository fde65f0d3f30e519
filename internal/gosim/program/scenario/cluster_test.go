package scenario_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

func TestClusterScenarioIsPrintedAsItIsParsed(t *testing.T) {
	const text = `kubernetes 1.37 full with crd.yaml,a.yaml
ignore widgets .status.lastSync
ignore events
exec pods/shop/db-* prints a.yaml for cat /etc/a.yaml
exec pods/web prints a.yaml
exec pods/shop/db-* succeeds
copy a.yaml /etc/a.yaml
operator op1,op2 runs ./manager --leader-elect
operator other at 20s runs ./other
operator hooks at 5s as shop-hooks/server runs ./hooks serve {args} as x runs y
faults conflict,crash
seed 1

10s     conflict widgets/status after=1 times=5
10s     late-watch all by=2s for=10s
10s     apply a.yaml
12s     crash leader for=5s
30s     delete a.yaml
settle 2m
`
	p, err := programtest.ParseCluster(t, strings.TrimSuffix(text, "settle 2m\n"))
	if err != nil {
		t.Fatal(err)
	}
	if !scenario.Real(programtest.ClusterHead) || p.String() != text {
		t.Errorf("got:\n%s\nwant:\n%s", p, text)
	}
	if got, want := p.FaultKinds(), []string{"conflict", "crash", "late-watch"}; !slices.Equal(got, want) {
		t.Errorf("got the faults %q, want %q", got, want)
	}
}

func TestExecLinesGiveEachCommandItsOutput(t *testing.T) {
	p, err := programtest.ParseCluster(t, programtest.ClusterHead+
		"exec pods/db-*, pods/web prints a.yaml for cat   /a  # a comment\nexec pods/db-* succeeds # another\n")
	if err != nil {
		t.Fatal(err)
	}
	for command, want := range map[string]string{
		"db-0 sh -c cat /a.yaml": "{apiVersion: v1, kind: B, metadata: {name: b}}", "db-0 cat /b": "", "web cat /b": "fails",
	} {
		words, got := strings.Fields(command), "fails"
		if e := p.Cluster().Execs().Find("default", words[0], words[1:]); e != nil {
			got = e.Output
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}

func TestExecPrintsTheBytesOfItsFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "output")
	for data, want := range map[string]string{
		"\x01\x00\x02\x00": "", "\ufeff10%\r20%\r": "", "a\r\n\r\n \n": "", "\xff\xfea\x00": "is not UTF-8",
	} {
		if err := os.WriteFile(path, []byte(data), 0o666); err != nil {
			t.Fatal(err)
		}
		p, err := programtest.ParseCluster(t, programtest.ClusterHead+"exec pods/a prints "+path+"\n")
		switch {
		case (err != nil) != (want != "") || err != nil && !strings.Contains(err.Error(), want):
			t.Errorf("%q: got the error %v, want %q", data, err, want)
		case err == nil && p.Cluster().Execs()[0].Output != data:
			t.Errorf("%q has become %q", data, p.Cluster().Execs()[0].Output)
		}
	}
}

func TestMistakesInAClusterScenarioAreExplained(t *testing.T) {
	for text, want := range map[string]string{
		"kubernetes 1.20\n":                                              "operator.txt:1: kubernetes: this release of Gyre has version 1.37",
		"kubernetes 1.37 with gone\n":                                    "operator.txt:1: gone: ",
		"operator op runs ./manager\n":                                   "operator.txt:1: operator: it needs a cluster",
		"host a runs ./a\n1s apply a.yaml\n":                             "operator.txt:2: apply: it needs a cluster",
		programtest.ClusterHead + "1s apply gone.yaml\n":                 "operator.txt:3: gone.yaml: ",
		programtest.ClusterHead + "operator b as runs ./manager\n":       "operator: write operator NODES",
		programtest.ClusterHead + "1s reject Widget\n":                   `operator.txt:3: reject: "Widget" is no resource`,
		programtest.ClusterHead + "1s expire-watch pods/status for=1s\n": `"pods/status" is no resource`,
		programtest.ClusterHead + "ignore widgets status\n":              "operator.txt:3: ignore: write ignore RESOURCE[/NAME] [FIELD]",
		programtest.ClusterHead + "operator leader runs ./manager\n":     "the name leader is taken",
		programtest.ClusterHead + "exec pods/a\n":                        "operator.txt:3: exec: write exec PODS succeeds",
		programtest.ClusterHead + "exec pods/a,services/a succeeds\n":    "operator.txt:3: exec: write exec PODS succeeds",
		programtest.ClusterHead + "exec pods/a prints a.yaml for\n":      "operator.txt:3: exec: write exec PODS succeeds or",
		programtest.ClusterHead + "exec pods/a prints gone.txt\n":        "operator.txt:3: exec: gone.txt: ",
		programtest.ClusterHead + "exec pods/a prints .\n":               "operator.txt:3: exec: .: is a directory",
		"exec pods/a succeeds\n":                                         "operator.txt:1: exec: it needs a cluster",
		programtest.ClusterHead + "copy gone /gone\n":                    "operator.txt:3: copy gone: ",
		programtest.ClusterHead + "copy a.yaml a.yaml\n":                 "operator.txt:3: copy: write copy PATH /PATH",
		programtest.ClusterHead + "kubernetes 1.37\n":                    "there is a host named kube already",
		"host a runs ./a\n1s crash leader\nsettle 1s\n":                  "operator.txt:2: crash: ",
		programtest.ClusterHead + "operator b every 1s runs ./manager\n": "operator: write operator NODES [at TIME] [as DEPLOYMENT] runs",
	} {
		if _, err := programtest.ParseCluster(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestScenarioMayHaveAnyLineEnds(t *testing.T) {
	const text = "# A comment.\n\nhost a runs ./a\nexpect never lost\nsettle 1s\n"
	want, err := scenario.Parse("a.txt", text)
	if err != nil {
		t.Fatal(err)
	}
	for _, end := range []string{"\r\n", "\r"} {
		other := strings.ReplaceAll(text, "\n", end)
		if p, err := scenario.Parse("a.txt", other); err != nil || !scenario.Real(other) || p.String() != want.String() {
			t.Errorf("%q: got %v\n%s", end, err, p)
		}
	}
}
