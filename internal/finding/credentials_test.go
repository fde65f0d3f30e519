package finding

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
)

// withPassword returns a failure whose message has a password. Its normalization breaks the syntax of the message.
func withPassword(password string) Occurrence {
	o := inTest("TestA", "")
	o.Cause.SetMessage("no pool for postgres://app:"+password+"@db", strings.NewReplacer("//app", "PATH").Replace)
	return o
}

func TestCauseDoesNotDependOnACredential(t *testing.T) {
	o := withPassword("horse")
	check.Equal(t, "message", o.Cause.Message, "no pool for postgres:PATH:***@db")
	check.Equal(t, "ID", o.Cause.ID(), withPassword("staple").Cause.ID())
	text := fileOf(o, "later").Insert("seed 1\n")
	check.Equal(t, text, strings.Contains(text, "horse"), false)

	var l Ledger
	l.Register(fileOf(o, "later"))
	check.Equal(t, "with another password", l.Judge(withPassword("staple")).State, Known)
}

func TestAcceptanceWithACredentialCoversWhatItCovered(t *testing.T) {
	text := fileOf(inTest("TestA", "no pool for postgres:PATH:horse@db"), "later").Insert("seed 1\n")
	record, _, err := Split(text)
	check.Must(t, err)
	check.Equal(t, "the file after a refresh", record.Insert("seed 1\n"), text)

	for passwords, want := range map[string]State{"horse": Known, "staple": New, "horse staple": New, "staple horse": New} {
		var l Ledger
		l.Register(Saved{Source: Source{Path: "f", Package: "seats"}, Record: record})
		for password := range strings.FieldsSeq(passwords) {
			l.Observe(withPassword(password))
		}
		all := l.Findings()
		check.Equal(t, passwords, []any{len(all), all[0].State, all[0].ID}, []any{1, want, withPassword("any").Cause.ID()})
		check.Equal(t, passwords+" is shown", strings.Contains(fmt.Sprint(all), "horse"), false)
	}
}

func TestAcceptanceOutlastsTheMaskingOfVariables(t *testing.T) {
	const message = "invalid token madeupStaple for password=horse"
	failure := func(text string) Occurrence {
		o := inTest("TestA", "")
		o.Cause.SetMessage(text, func(text string) string { return text })
		return o
	}
	var files []string
	for _, stored := range []string{message, "invalid token madeupStaple for password=***"} {
		files = append(files, fileOf(inTest("TestA", stored), "later").Insert("seed 1\n"))
	}
	t.Setenv("API_TOKEN", "madeupStaple")
	t.Setenv("OTHER_TOKEN", "madeupClip")
	check.Equal(t, "message", failure(message).Cause.Message, "invalid token *** for password=***")
	for _, text := range files {
		record, _, err := Split(text)
		check.Must(t, err)
		check.Equal(t, "the file after a refresh", record.Insert("seed 1\n"), text)
		for seen, want := range map[string]State{message: Known, strings.Replace(message, "Staple", "Clip", 1): New} {
			var l Ledger
			l.Register(Saved{Source: Source{Path: "f", Package: "seats"}, Record: record})
			l.Observe(failure(seen))
			check.Equal(t, text+seen, l.Findings()[0].State, want)
			check.Equal(t, "it is shown", strings.Contains(fmt.Sprint(l.Findings()), "madeup"), false)
		}
	}
}

func TestMaskingLeavesWhatAReplayNeeds(t *testing.T) {
	t.Setenv("DB_PASS", "scenario")
	const needed = "# TestA replays this scenario before it tries seeds.\nscenario kv.txt\n"
	check.Equal(t, "text", MaskComments(needed+"# it has printed scenario\n"), needed+"# it has printed ***\n")
}
