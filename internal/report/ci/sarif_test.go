package ci

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/harness/evidence"
)

func TestSARIFResultFollowsTheStateOfItsFinding(t *testing.T) {
	for _, c := range []struct {
		state           finding.State
		fails           bool
		level, baseline string
		suppressions    []sarifSuppression
	}{
		{finding.New, true, "error", "new", nil},
		{finding.New, false, "warning", "new", nil},
		{finding.StillFailing, true, "error", "unchanged", nil},
		{finding.Stale, false, "note", "unchanged", nil},
		{finding.Known, false, "note", "unchanged", []sarifSuppression{{"external", "harmless"}}},
	} {
		got := toSARIFResult(&Report{}, new(caseWith(c.state, c.fails)), sarifRules(properties))
		if got.Level != c.level || got.Baseline != c.baseline || !slices.Equal(got.Suppressions, c.suppressions) {
			t.Errorf("got %+v, want %+v", got, c)
		}
		if got.Fingerprints["gyreCause/v1"] != "id" || got.Partial["primaryLocationLineHash"] != "id:1" ||
			got.Bag["state"] != c.state {
			t.Errorf("the finding does not identify %+v", got)
		}
	}
}

func TestSARIFRuleIsTheViolatedPropertyOrElseTheCorpus(t *testing.T) {
	rules := sarifRules(properties)
	for _, c := range []struct {
		status         Status
		property, want string
	}{{New, "no-spin", "no-spin"}, {Changed, "no-spin", "corpus"}, {Bad, "", "corpus"}, {New, "other", "corpus"}} {
		of := &Case{Status: c.status, Bucket: evidence.Bucket{Property: c.property}, Seed: "7", Repeat: "again"}
		got := toSARIFResult(&Report{}, of, rules)
		if got.Rule != c.want || rules[got.Index].ID != c.want || got.Bag["seed"] != "7" || got.Bag["repeat"] != "again" {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
	got := []string{rules[0].Name, rules[0].Short.Text, rules[1].Short.Text}
	if want := []string{"NoSpin", "Nothing turns for ever.", "No row without its terminator."}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFingerprintOfAChangedOrUnreadableFileDependsOnItsPath(t *testing.T) {
	for _, c := range []Case{{Status: Changed, Bucket: evidence.Bucket{Property: "no-spin"}}, {Status: Bad}} {
		other := c
		other.File = "other"
		if Fingerprint(&c) == Fingerprint(&other) {
			t.Errorf("two files with the status %s have one fingerprint", c.Status)
		}
	}
}

func TestSARIFMessageBeginsWithTheMostSpecificSummary(t *testing.T) {
	bucket := evidence.Bucket{Algorithm: "kv", Property: "no-spin", Rung: "lasso", Class: "echo"}
	for _, c := range []struct {
		of    Case
		tests bool
		want  string
	}{
		{Case{Bucket: bucket, Text: "text", More: []string{"more"}, Repeat: "again"}, false,
			"kv violates no-spin.\ntext\nmore\nEvidence: livelock echo.\nReproduce: again"},
		{Case{Bucket: bucket}, true, "kv violates no-spin."},
		{Case{Bucket: bucket, Detail: "holds now", File: "saved"}, false, "saved: holds now."},
		{caseWith(finding.New, true), false, "new: title\nin TestA"},
	} {
		if got := sarifMessage(&Report{Tests: c.tests}, &c.of).Text; got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestFixedFindingIsOnlyANotification(t *testing.T) {
	r := &Report{Start: time.Unix(0, 0), Wall: time.Minute, Cases: []Case{caseWith(finding.Fixed, false)}}
	var log sarifLog
	if err := json.Unmarshal([]byte(SARIF(r, properties)), &log); err != nil {
		t.Fatal(err)
	}
	want := []sarifInvocation{{
		Successful: true, Start: "1970-01-01T00:00:00Z", End: "1970-01-01T00:01:00Z",
		Notices: []sarifNotice{{"note", sarifText{Text: "fixed: title"}}},
	}}
	if run := log.Runs[0]; len(run.Results) > 0 || !reflect.DeepEqual(run.Invocations, want) {
		t.Errorf("got %d results and %+v", len(run.Results), run.Invocations)
	}
}

func TestSARIFMessageOfARunWithoutAFileNamesTheProperty(t *testing.T) {
	c := Case{Status: New, Detail: "violated"}
	c.Bucket.Algorithm, c.Bucket.Property = "1.2.2", "no-spin"
	if text := SARIF(&Report{Cases: []Case{c}}, nil); !strings.Contains(text, `"no-spin in 1.2.2: violated.`) {
		t.Errorf("the message has no subject:\n%s", text)
	}
}
