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
		j := s.newJob()
		j.runScript(step{Run: fmt.Sprintf("GH_TOKEN=own %q/.ci/earlier-nights github . nightly.yml; echo *", checkout)})
		j.expect(0, "^"+want+"$")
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
