package deploy_test

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

// serviceAfter returns a service whose nights have ended with the given conclusions, and have no artifacts.
func serviceAfter(t *testing.T, conclusions string) *service {
	s := newService(t, "")
	for i, conclusion := range strings.Fields(conclusions) {
		s.run(fmt.Sprintf(`echo '{"databaseId": %d, "workflow": "nightly.yml", "event": "schedule", "headBranch": "main", `+
			`"status": "completed", "conclusion": %q}' >>runs`, i+1, conclusion), 0)
	}
	return s
}

func TestRedNightWithoutFilesIsLostUnlessAGreenOneFollows(t *testing.T) {
	for conclusions, want := range map[string]string{
		"success failure":                 "1.absent 2.lost",
		"failure cancelled":               "1.lost 2.absent",
		"failure success":                 "1.absent 2.absent",
		"success failure failure success": "1.absent 2.lost", // The third night is repeated.
	} {
		s := serviceAfter(t, conclusions)
		s.id = 3
		s.download("").expect(0, "^"+want+"$")
	}
}

// download runs .ci/earlier-nights with some variables, and prints the names and the texts of the files that it leaves.
func (s *service) download(variables string) *job {
	j := s.newJob()
	j.runScript(step{Run: fmt.Sprintf(`%s GH_TOKEN=own %q/.ci/earlier-nights github . nightly.yml
		shopt -s nullglob; echo *; cat /dev/null *.lost`, variables, checkout)})
	return j
}

func TestRunsThatGitHubHasDeletedDoNotCountAsGreen(t *testing.T) {
	const (
		expire   = "sed -i 1d runs;"
		reported = "mkdir -p artifacts/2/nightly; touch artifacts/2/nightly/night.json;"
		byHand   = "GITHUB_EVENT_NAME=workflow_dispatch"
	)
	for name, c := range map[string]struct{ conclusions, change, variables, want string }{
		"the first night":             {"", "", "", ""},
		"the first after pushes":      {"failure", "sed -i s/schedule/push/ runs", "", ""},
		"the first after a request":   {"failure", "sed -i s/main/topic/ runs", "", ""},
		"the only night has expired":  {"failure", expire, "", "runs.expired"},
		"by hand, before any report":  {"failure", expire, byHand, "runs.expired"},
		"the night after the report":  {"failure failure", expire + reported, "", "2 runs.expired"},
		"by hand, after the report":   {"failure failure", expire + reported, byHand, "2"},
		"a later night has it all":    {"failure failure", expire + reported + "touch artifacts/2/nightly/night.complete", "", "2"},
		"a later night was green":     {"failure success", expire, "", "2.absent"},
		"a branch that has no nights": {"failure", expire, "GITHUB_REF_NAME=topic", ""},
		"a failed request":            {"failure", expire + "echo repo view >broken", "", "expiry.unread"},
	} {
		t.Run(name, func(t *testing.T) {
			s := serviceAfter(t, c.conclusions)
			s.id = len(strings.Fields(c.conclusions)) + 1
			s.run("touch broken;"+c.change, 0)
			s.download(c.variables).expect(0, `(\A|\n)`+c.want+`\n\z`)
		})
	}
}

func TestOnlyARunThatGitHubStillRepeatsIsToBeRepeated(t *testing.T) {
	for days, want := range map[int]string{28: "^Repeat that run", 31: "^That run is too old .* delete it"} {
		s := serviceAfter(t, "failure")
		s.id = 2
		s.run(fmt.Sprintf(`jq -c '.createdAt = (now - %d * 86400 | todate)' runs >aged; mv aged runs`, days), 0)
		s.download("").expect(0, want)
	}
}

func TestRepeatedOlderNightLeavesTheIssueAlone(t *testing.T) {
	var workflow struct {
		Jobs map[string]struct{ Steps []step }
	}
	readYAML(t, "../.github/workflows/nightly.yml", &workflow)
	for id, isOpen := range map[int]bool{1: true, 3: false} {
		s := serviceAfter(t, "success failure")
		s.id = id
		s.run(`mkdir -p issues/1; echo '{"number": 1}' >issues/1/open`, 0)
		j := s.newJob()
		j.actions, j.context["needs.merge.result"] = nil, "success"
		j.runSteps(workflow.Jobs["issue"].Steps)
		j.expect(0)
		check.Equal(t, fmt.Sprint("the issue is open after run ", id), s.read("issues/1/open") != "", isOpen)
	}
}
