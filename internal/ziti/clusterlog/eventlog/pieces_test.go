package eventlog_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// pieces are parts of text logs that mean something to who reads them, and what other programs put around them.
var pieces = []string{
	"{", "}", "[", "]", `"`, `\"`, `""`, "`" + "``", "> ", "│", "\n", "\r\n", "\t", " ", "\x1b[0m", "\x1b[0m\n", "\n{\n", "\n}\n",
	"&quot;", `\u001b[31m`, "panic: ", "ziti",
	`"msg":"created terminator"`, `"msg": "removed terminators",`, `msg="`, `terminatorIds=[[`, "terminatorId=[t1]", "serviceId=", "]} ",
	"[   1.000]    INFO ", "2025-03-01T00:00:00.000Z ", "Mar  1 00:00:00 ", "ERROR ", "error=[", "starting at (", "ziti-router-1  | ",
	"service s7 has no terminators", "detected router with id r1 connecting", "invalid session", "starting ziti-controller", "é\xff",
}

// TestArbitraryFragmentsAreReadToEnd: whatever a log is put together from, it is read to its end.
func TestArbitraryFragmentsAreReadToEnd(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOfN(rapid.SampledFrom(pieces), 1, 80).Draw(t, "pieces"), "") + "\n"
		if _, lines := readTextLog(text); int(lines) > strings.Count(text, "\n") {
			t.Errorf("%d lines", lines)
		}
	})
}
