package scenario_test

import (
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

func TestKubectlCommandsAreWorkloadAndArePrintedAsTheyAreParsed(t *testing.T) {
	const text = programtest.ClusterHead + `periods up to 2h
vary spec,children
seed 1

10s     kubectl patch widgets/a -n shop --type=merge -p '{"spec": {"text": "a  # b"}}'
20s     neighbor kubectl label pods/a b=c
20s     admission kubectl annotate pods/a b=c
settle 2m
`
	p, err := programtest.ParseCluster(t, text)
	if err != nil || p.String() != text || p.HasFaults() {
		t.Errorf("got the error %v, the faults %q and:\n%s", err, p.FaultKinds(), p)
	}
	for line, want := range map[string]string{
		"1s kubectl get pods":                 "operator.txt:3: kubectl: the commands are",
		"1s neighbor label pods/a b=c":        "neighbor: write neighbor kubectl",
		"1s neighbor kubectl delete pods/a":   "it can only patch",
		"1s admission kubectl delete pods/a":  "it can only label",
		"1s kubectl delete pods/a --now=true": "write kubectl delete",
		"vary pods":                           "vary: write vary all, or some of spec,",
		"periods up to 200h":                  "at most 24h",
		"checks 5":                            "checks: write checks 4",
		"strict hashes":                       "strict: write strict all, or some of other-spec, ",
		"ignore pods/A":                       "ignore: write",
	} {
		_, err := programtest.ParseCluster(t, programtest.ClusterHead+line+"\n")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
}

func TestFindingsKeepTheChecksThatRecordedThem(t *testing.T) {
	const header = "operator: 5s kube: it fails"
	p, err := programtest.ParseCluster(t, programtest.ClusterHead+"10s apply a.yaml\n")
	if err != nil {
		t.Fatal(err)
	}
	saved := p.TextAt(p.File, []string{header})
	for want, line := range map[int]string{4: "checks 4\n", 3: "checks 3\n", 2: "checks 2\n", 1: ""} {
		text := strings.Replace(saved, "checks 4\n", line, 1)
		found, err := scenario.Parse(p.File, text)
		if err != nil {
			t.Fatal(err)
		}
		refitted, _, _ := p.Refit(found)
		again, err := scenario.Parse(p.File, refitted.TextAt(p.File, []string{header}))
		if err != nil || again.Rules.Version() != want || p.Rules.Version() != 4 {
			t.Errorf("got the rules %+v and the error %v for:\n%s", again.Rules, err, text)
		}
	}
}

func TestStrictAndIgnoreLinesSurviveSaving(t *testing.T) {
	p, err := programtest.ParseCluster(t, programtest.ClusterHead+"strict kept-data, at-rest\nignore pods/shop/a-* .spec\n")
	const want = "ignore pods/shop/a-* .spec\nstrict kept-data\nstrict at-rest\n"
	if err != nil || !strings.Contains(p.String(), want) {
		t.Errorf("got the error %v and:\n%s", err, p)
	}
}
