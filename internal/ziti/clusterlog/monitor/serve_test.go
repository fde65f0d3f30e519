package monitor

import (
	"bytes"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"gyre/internal/ziti/clusterlog/oscillation"
)

// TestServeExposesOnlyMetricsAndHealth: the metrics and the health are served, and nothing else. Without a host, only this machine reaches them.
func TestServeExposesOnlyMetricsAndHealth(t *testing.T) {
	var errs bytes.Buffer
	if err := Serve(t.Context(), &errs, ":0", New(oscillation.New(), nil)); err != nil {
		t.Fatal(err)
	}
	base := regexp.MustCompile(`http://127\.0\.0\.1:\d+/`).FindString(errs.String())
	for path, want := range map[string]string{"metrics": "gyre_terminators_oscillating 0", "healthz": "ok", "": "404", "debug/pprof": "404"} {
		answer, err := http.Get(base + path)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		body, err := io.ReadAll(answer.Body)
		if err != nil || !strings.Contains(string(body), want) {
			t.Errorf("/%s: %v\n%s", path, err, body)
		}
	}
}
