package operator

import (
	"testing"

	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
)

func TestSearchInjectsFaultsOfPodsOnlyOnRequest(t *testing.T) {
	for line, want := range map[string]bool{
		"": false, "faults default": false, "faults fail-job": false, "1s fail-job a": false,
		"faults fail-pod": true, "faults default,fail-pod": true, "1s fail-pod a": true,
	} {
		p, err := programtest.ParseCluster(t, programtest.ClusterHead+line+"\n")
		if err != nil {
			t.Fatal(err)
		}
		if got := mayInject(p, harness.Directive{Verb: "fail-pod", Word: "b"}); got != want {
			t.Errorf("%q: got %t, want %t", line, got, want)
		}
	}
}
