package gotests_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

const testsWithMessages = `package messages
import "testing"
func TestPasses(t *testing.T) { t.Log("mine\nmine too"); t.Run("part", func(t *testing.T) { t.Parallel() }) }
func TestFails(t *testing.T) {
	t.Log("mine, first")
	t.Error("mine, first\nmine, second\n\n\tmine, third")
	t.Log("mine, logged\nmine, logged too")
	t.Run("part", func(t *testing.T) { t.Fatalf("mine, of a part\nmine, %s", "of the same part") })
}
`

func TestOutputEventsHaveTheTypesOfGoTest(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	m := newTestModule(t, map[string]string{"messages/m_test.go": testsWithMessages})
	// Both commands print these parts of lines.
	shared := regexp.MustCompile(`^(?:messages/)?(m_test.go:\d+: mine.*|mine.*|=== [RPC].*|--- \w+: \S+|FAIL\t\S+)`)
	typesOf := func(script string, code int) map[string]string {
		types := map[string]string{}
		for line := range strings.Lines(m.run(script+" -vet=off -json ./messages", code)) {
			var event struct{ Output, OutputType string }
			check.Must(t, json.Unmarshal([]byte(line), &event))
			if match := shared.FindStringSubmatch(strings.TrimSpace(event.Output)); match != nil {
				types[match[1]] = event.OutputType
			}
		}
		return types
	}
	want := typesOf("go test", 1)
	check.Equal(t, "the type under go test", want["mine, second"], "error-continue")
	check.Equal(t, "types", typesOf("gyre test --seeds 1..2", command.ExitViolated), want)
}
