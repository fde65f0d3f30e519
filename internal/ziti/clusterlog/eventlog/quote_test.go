package eventlog

import "testing"

func TestNormalizeLineUndoesEachKindOfEscaping(t *testing.T) {
	for _, line := range []string{
		`{"msg":"a"}`, `{&quot;msg&quot;:&quot;a&quot;}`, `\u001b[31m{\"msg\":\\\"a\"}`, `{""msg"":""a""}`,
		"\x1b[1;31m{\"msg\":\"a\"}\x1b[0m", `{"msg": "a"}`,
	} {
		expect(t, line, string(normalizeLine([]byte(line))), `{"msg":"a"}`)
	}
	expect(t, "a field by jq", string(normalizeLine([]byte(`  "error": "a",`))), `  "error":"a",`)
	expect(t, "plain text", string(normalizeLine([]byte(`dial "a": "" &lt;`))), `dial "a": "" &lt;`)
}

func TestCleanKeepsOnlyPrintableCharactersNewlinesAndJoiners(t *testing.T) {
	expect(t, "text", Clean("é\n\u200d\x1b\u202e"), "é\n\u200d\ufffd\ufffd")
}
