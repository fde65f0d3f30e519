package cli

import (
	"encoding/json"
	"io"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// ciCommand matches what the runners of CI services take for a command.
var ciCommand = regexp.MustCompile(`(^|[\r\n])[\s\x{a0}]*::[^\r\n]*::|##(vso|teamcity)?\[|section_start:\d`)

var oddText = rapid.Map(rapid.SliceOf(rapid.SampledFrom([]string{
	"::", "::error::", "##[", "#", "[", "##vso[", "##teamcity[", "section_start:1:a", "\n", "\r", " ", "\t", "\u00a0", "'",
	"madeupStaple", "a",
})), func(parts []string) string { return strings.Join(parts, "") })

func TestOutputHasNoSecretAndNoCommandHoweverItIsDivided(t *testing.T) {
	t.Setenv("API_TOKEN", "madeupStaple")
	rapid.Check(t, func(t *rapid.T) {
		var b strings.Builder
		out, text := &Output{To: &b}, oddText.Draw(t, "text")
		for rest := text; rest != ""; {
			n := rapid.IntRange(1, len(rest)).Draw(t, "size")
			io.WriteString(out, rest[:n])
			rest = rest[n:]
		}
		out.Flush()
		got := b.String()
		if ciCommand.MatchString(got) || strings.ReplaceAll(got, `\`, "") != strings.ReplaceAll(text, "madeupStaple", "***") &&
			!strings.Contains(text, "Staplemadeup") {
			t.Errorf("%q became %q", text, got)
		}
	})
}

func TestSafeJSONKeepsItsNamesAndNumbers(t *testing.T) {
	t.Setenv("PIN", "4821")
	t.Setenv("DB_PASS", "status")
	got := Safe(`{"status":["a status", 4821],"text":"4821 ##[error]"}` + "\nstatus\n")
	if want := `{"status":["a ***", 4821],"text":"*** ##\u005berror]"}` + "\n***\n"; got != want {
		t.Errorf("got  %swant %s", got, want)
	}
	rapid.Check(t, func(t *rapid.T) {
		var read map[string]string
		text := oddText.Draw(t, "text")
		encoded, _ := json.MarshalIndent(map[string]string{"text": text}, "", " ")
		got := Safe(string(encoded))
		if err := json.Unmarshal([]byte(got), &read); err != nil || read["text"] != text || ciCommand.MatchString(got) {
			t.Errorf("%q became %s: %v", text, got, err)
		}
	})
}

func TestPrintedCommandsKeepTheirWords(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip(err)
	}
	words := []string{"a##[b", "a\n ::error::b", "section_start:1", "##vso['"}
	line := `printf '%s|'`
	for _, word := range words {
		line += " " + Quote(word)
	}
	got, err := exec.Command("sh", "-c", Safe(line)).Output()
	if want := strings.Join(words, "|") + "|"; err != nil || string(got) != want {
		t.Errorf("%s prints %q, want %q: %v", Safe(line), got, want, err)
	}
}
