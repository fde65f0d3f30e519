package program

import (
	"context"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"gyre/internal/campaign/journal"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/shard"
	"gyre/internal/testkit/programtest"
)

const emptyJournal = `{"schema":"` + journalSchema + `","flags":["-v"]}` + "\n"

func TestJournalIsReadUpToItsFirstDamagedLine(t *testing.T) {
	const valid = emptyJournal + `{"seeds":1}` + "\n"
	for _, rest := range []string{"", `{"seeds":2}`, "{\n" + `{"seeds":2}` + "\n"} {
		header, lines, n, err := parseJournal("kv.journal", []byte(valid+rest))
		if err != nil || len(header.Flags) != 1 || !reflect.DeepEqual(lines, []progress{{Seeds: 1}}) || n != len(valid) {
			t.Errorf("%q: %+v, %+v, %d valid bytes, %v", rest, header, lines, n, err)
		}
	}
}

func TestResumeFindsTheJournalThatIsMeant(t *testing.T) {
	second := shard.Shard{Index: 2, Count: 2}
	whole := shard.Shard{}.JournalName("kv")
	one, two := shard.Shard{Index: 1, Count: 2}.JournalName("kv"), second.JournalName("kv")
	for _, c := range []struct {
		files     []string
		part      shard.Shard
		want, err string
	}{
		{[]string{whole, one}, shard.Shard{}, whole, ""},
		{[]string{one, one + ".bak", "other" + one}, shard.Shard{}, one, ""},
		{[]string{one, two}, second, two, ""},
		{[]string{one, two}, shard.Shard{}, "", "the journals of 2 shards"},
		{[]string{one}, second, "", "no campaign to resume"},
		{nil, shard.Shard{}, "", "no campaign to resume"},
	} {
		p := newProject(t)
		for _, name := range c.files {
			p.write(name, emptyJournal)
		}
		flags, path, err := JournaledFlags(p.dir, &scenario.Plan{Name: "kv"}, c.part)
		programtest.WantError(t, strings.Join(c.files, " "), err, c.err)
		if err == nil && (filepath.Base(path) != c.want || len(flags) != 1) {
			t.Errorf("%q: the flags %q of %s, want those of %s", c.files, flags, path, c.want)
		}
	}
}

// openJournal has a campaign open its journal, and close it without a run.
func (c *testCampaign) openJournal(t *testing.T) error {
	driver, err := c.NewCampaign()
	if err == nil {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_, err = driver.Run(ctx)
	}
	return err
}

func TestOnlyAnEndedOrEmptyJournalIsOverwritten(t *testing.T) {
	name := shard.Shard{}.JournalName("kv")
	for text, want := range map[string]string{
		"":           "",
		emptyJournal: "",
		emptyJournal + "{}\n" + `{"ended":true}` + "\n": "",
		emptyJournal + `{"ended":true}` + "\n{}\n":      "an unfinished campaign",
		"notes\n": "unsupported journal version",
	} {
		p := newProject(t)
		p.write(name, text)
		c := p.campaign(p.corpus("."))
		programtest.WantError(t, text, c.openJournal(t), want)
		if got := p.read(name); (got == text) != (want != "") || want == "" && strings.Count(got, "\n") != 1 {
			t.Errorf("%q has become %q", text, got)
		}
	}
}

func TestResumeRestoresTheTotalsOfTheSameScenarioAndSeed(t *testing.T) {
	p, name := newProject(t), shard.Shard{}.JournalName("kv")
	c := p.campaign(p.corpus("."))
	programtest.WantError(t, "start", c.openJournal(t), "")
	total := progress{
		Seeds: 3, Virtual: 7, Missing: []string{"m"}, Unjudged: []string{"u"}, Asserts: []assertion.Assertion{{Kind: "k"}},
	}
	later := progress{
		Missing: []string{"m"}, Unjudged: []string{"u", "v"},
		Asserts: []assertion.Assertion{{Kind: "k", Met: true}},
	}
	added := later.since(total)
	added.Seeds, added.Virtual = 2, 2
	valid := p.read(name) + journal.Lines(total, added)
	p.write(name, valid+`{"see`)

	for _, x := range []struct {
		change func(c *testCampaign)
		err    string
	}{
		{func(c *testCampaign) { c.First++ }, "has changed"},
		{func(c *testCampaign) { c.Base.Settle++ }, "has changed"},
		{func(c *testCampaign) { c.Base.Story = []string{"a new comment"} }, ""},
	} {
		c = p.campaign(p.corpus("."), x.change)
		c.Resume = true
		programtest.WantError(t, "resume", c.openJournal(t), x.err)
	}
	if !reflect.DeepEqual(c.totals(), later) || c.result.Resumed != 5 || c.result.Virtual != 9 || len(c.savedEarlier) > 0 ||
		p.read(name) != valid {
		t.Errorf("have %+v\nwant %+v\nfrom %s", c.totals(), later, p.read(name))
	}
}

func TestResumeCommandNamesTheShard(t *testing.T) {
	for count, want := range map[int]string{1: "", 2: " --shard 1/2"} {
		c := &Subject{Scenario: "-kv.txt", Corpus: "my corpus"}
		c.Shard = shard.Shard{Index: 1, Count: count}
		if got, want := c.ResumeCommand(), "gyre fuzz ./-kv.txt --resume --corpus 'my corpus'"+want; got != want {
			t.Errorf("have %s, want %s", got, want)
		}
	}
}
