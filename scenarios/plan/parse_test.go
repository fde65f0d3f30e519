package plan_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/scenarios/plan"
)

const head = "# story\n\ncluster controllers=2 routers=1\nservice web on rtr1\n"

const pair = "# story\n\ncluster controllers=1 routers=2\nservice web on rtr1\n"

// Each scenario has one mistake. The message must say where and what it is, and what to write instead.
func TestParseErrorSaysWhereAndHowToFix(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"", "bad.txt: the file is empty (begin with cluster controllers=3 routers=2)"},
		{"# a\x00b", "bad.txt:1: illegal control character U+0000"},
		{"# a\n# \x1b[2J", "bad.txt:2: illegal control character U+001B"},
		{"# a\n\n# \u009b2J", "bad.txt:3: illegal control character U+009B"},
		{"# a\rb", "bad.txt:1: illegal control character U+000D"},
		{"# a \u202eb", "bad.txt:1: illegal control character U+202E"},
		{"# a\x7f", "bad.txt:1: illegal control character U+007F"},
		{head + "settle 1m\nexpect no-spin\n----\nziti-1.0.0 holds\x08", "bad.txt:8: illegal control character"},
		{"# a\n# \xff", "bad.txt:2: invalid UTF-8 (save the file as UTF-8)"},
		{"# s", "bad.txt:1: cluster: missing line (write cluster controllers=3 routers=2)"},
		{"# s\nseed 7\nsettle 1m", "bad.txt:2: seed: the header must start with the cluster line"},
		{"# s\ncluster controllers=12 routers=1\nsettle 1m", "bad.txt:2: cluster: controllers: 12 is too many (at most 9)"},
		{"# s\ncluster controllers=3 routers=1001\nsettle 1m", "cluster: routers: 1001 is too many (at most 1000)"},
		{"# s\ncluster controllers=3 routers=1000000\nservice a on rtr1001\nservices 500 on routers\nsettle 1m",
			"bad.txt:2: cluster: routers: 1000000 is too many (at most 1000)"},
		{"# s\ncluster controllers=5 routers=1 spares=5\nsettle 1m",
			"cluster: 10 controllers are too many (at most 9, spares included)"},
		{"# s\ncluster controllers=3 routres=1\nservice a on rtr1\n5s crash rtr1\nsettle 1m",
			`cluster: unknown option "routres" (have controllers, routers`},
		{"# s\ncluster controllers=3\nsettle 1m", "bad.txt:2: cluster: both controllers= and routers= are required"},
		{"# s\ncluster controllers=0 routers=1\nsettle 1m", "cluster: controllers: bad count \"0\": write a whole number"},
		{"# s\ncluster controllers=3 routers=1 voters=4\nsettle 1m", "cluster: voters: 4 is too many (at most 3)"},
		{head + "cluster controllers=3 routers=1\nsettle 1m", "bad.txt:5: cluster: cluster is on line 3 already"},
		{head, "bad.txt:4: settle: missing line: it must end the timeline (write settle 45m)"},
		{head + "settle 10", `settle: bad duration "10": it lacks a unit (h, m, s, ms, us)`},
		{head + "settle 0s", "settle: the duration must be longer than 0s"},
		{head + "settle 1m\nsettle 1m", "bad.txt:6: settle: settle is on line 5 already"},
		{head + "settle 1m\n5s crash ctl1", "bad.txt:6: crash: only expect may follow settle"},
		{head + "5x crash ctl1\nsettle 1m", `bad.txt:5: time: bad duration "5x": unknown unit "x" (have h, m, s, ms, us)`},
		{head + "5s\nsettle 1m", "bad.txt:5: time: a directive is missing after 5s"},
		{head + "5s blow up\nsettle 1m", "bad.txt:5: blow: unknown directive (have cluster, service, services, sdk, seed"},
		{head + "5s isolate ctl1\nsettle 1m", "bad.txt:5: isolate: unknown directive (did you mean cut? write TIME cut A->B"},
		{head + "5s Restart ctl1\nsettle 1m", "bad.txt:5: Restart: unknown directive (did you mean restart? write TIME restart NODES"},
		{"# s\nCluster controllers=1 routers=1\nsettle 1m", "bad.txt:2: Cluster: unknown directive (write cluster controllers=N"},
		{head + "5s crash ctl1 for=1,5s\nsettle 1m", `bad duration "1,5s": a fraction has a point: write 1.5s`},
		{head + "at 5s crash ctl1\nsettle 1m", "bad.txt:5: at: unknown directive (a line begins with its time"},
		{head + "5s join ctl3\nsettle 1m", "(have ctl1, ctl2, leader, follower); spares=1 in the cluster line adds one"},
		{head + "5s crash ctl1, ctl9\nsettle 1m", `crash: unknown node "ctl9"`},
		{head + "settle 1m\nexpect no spin\n----", `expect: unknown property "no spin" (write expect no-spin;`},
		{head + "settle 1m\nexpect no-duplicates\n----", "(write expect no-duplicate;"},
		{head + "version ctl1\nsettle 1m", "bad.txt:5: version: expected nodes and a release (write version ctl1,rtr1"},
		{head + "version ctl9 ziti-2.1.0\nsettle 1m", `bad.txt:5: version: unknown node "ctl9" (have ctl1, ctl2, rtr1)`},
		{head + "version ctl1 ziti-9\nsettle 1m", `bad.txt:5: version: unknown release "ziti-9" (have ziti-1.0.0, ziti-1.1.0,`},
		{head + "version leader ziti-2.1.0\nsettle 1m", "bad.txt:5: version: there is no leader at the start"},
		{head + "version ctl1 ziti-2.1.0\nversion all ziti-1.8.0\nsettle 1m",
			"bad.txt:6: version: the version of ctl1 is on line 5 already"},
		{head + "5s version ctl1 ziti-2.1.0\nsettle 1m", "bad.txt:5: version: a header line has no time"},
		{head + "5s upgrade ctl1\nsettle 1m", "bad.txt:5: upgrade: write TIME upgrade NODES RELEASE [down=SPAN]"},
		{head + "5s upgrade ctl1 ziti-9\nsettle 1m", `bad.txt:5: upgrade: unknown release "ziti-9" (have ziti-1.0.0,`},
		{head + "5s upgrade ctl1 newest\nsettle 1m", `unknown release "newest" (have ziti-1.0.0`},
		{head + "5s upgrade ctl1 ziti-2.1.0 down=0s\nsettle 1m", "bad.txt:5: upgrade: down must be longer than 0s"},
		{head + "5s slow ctl1->rtr9 by=1s\nsettle 1m", `bad.txt:5: slow: unknown node "rtr9" (have ctl1, ctl2, rtr1)`},
		{head + "5s slow ctl1->rtr1\nsettle 1m", "slow: by= is missing (write TIME slow A->B by=SPAN [for=SPAN])"},
		{head + "5s slow ctl1 by=1s\nsettle 1m", `slow: "ctl1" is no link (write a->b or a<->b, and several as a->b,a->c)`},
		{head + "5s slow ctl1->ctl1 by=1s\nsettle 1m", "slow: ctl1 is linked to itself"},
		{pair + "5s slow rtr1->rtr2 by=1s\nsettle 1m", "slow: rtr1->rtr2 is not a link: routers do not talk to routers"},
		{pair + "5s stall routers<->rtr2\nsettle 1m", "stall: routers<->rtr2 is not a link: routers do not talk to routers"},
		{pair + "link rtr1->rtr2 latency=1s\nsettle 1m", "link: rtr1->rtr2 is not a link: routers do not talk to routers"},
		{pair + "5s break leader->leader\nsettle 1m", "break: leader is linked to itself"},
		{pair + "5s break ctl1->leader\nsettle 1m", "break: ctl1->leader is not a link: both ends are the same controller"},
		{pair + "5s cut ctl1 | ctl1\nsettle 1m", "cut: there is no link between these groups"},
		{pair + "5s cut controllers | leader\nsettle 1m", "cut: there is no link between these groups"},
		{pair + "5s heal rtr1 | rtr2\nsettle 1m", "heal: there is no link between these groups"},
		{head + "1m toggle web on rtr1 every=1us until=60m\nsettle 1m",
			"bad.txt:5: toggle: 3540000001 repetitions are too many (at most 10000): write a longer every= or an earlier until="},
		{head + "1m watch web every=1us until=60m\nsettle 1m", "bad.txt:5: watch: 3540000001 repetitions are too many (at most 10000)"},
		{head + "services 4000 on rtr1\n1m toggle services on rtr1 every=1s until=2m\nsettle 1m",
			"bad.txt:6: toggle: the timeline now has 244000 policy changes, which is too many (at most 200000)"},
		{head + "services 11 on rtr1\n1m host services on rtr1 terminators=10000\nsettle 1m",
			"bad.txt:6: host: 110001 terminators are too many (at most 100000)"},
		{head + "5s slow ctl1->rtr1 by=1s of=2\nsettle 1m", `slow: unknown option "of" (have by, for)`},
		{head + "5s slow ctl1->rtr1 by=1s by=2s\nsettle 1m", "slow: by is given twice"},
		{head + "5s slow ctl1->rtr1 by=\nsettle 1m", "slow: by= has no value"},
		{head + "5s slow ctl1->rtr1 by=30h\nsettle 1m", "slow: by: 30h is too long (at most 24h)"},
		{head + "5s crash\nsettle 1m", "crash: write TIME crash NODES [after=N]"},
		{head + "crash ctl1\nsettle 1m", "crash: missing time (write TIME crash NODES [after=N] [for=SPAN])"},
		{head + "5s crash ctl1,ctl1\nsettle 1m", "crash: ctl1 is named twice"},
		{head + "5s crash ctl1..ctl2,ctl2\nsettle 1m", "crash: ctl2 is named twice"},
		{head + "5s crash ctl2..ctl1\nsettle 1m", `crash: bad range "ctl2..ctl1" (write n1..n4)`},
		{head + "5s crash ctl1..rtr1\nsettle 1m", `crash: bad range "ctl1..rtr1" (write n1..n4)`},
		{head + "5s crash ctl1..\nsettle 1m", `crash: bad range "ctl1.." (write n1..n4)`},
		{head + "5s crash ctl1..ctl9\nsettle 1m", `crash: unknown node "ctl9"`},
		{head + "5s crash ctl1 after=0\nsettle 1m", `crash: after: bad count "0"`},
		{head + "5s crash ctl1->rtr1\nsettle 1m", "crash: expected nodes, not the link ctl1->rtr1"},
		{head + "5s lag rtr1 by=3s\nsettle 1m", "lag: rtr1 is not a controller (have ctl1, ctl2, leader, follower)"},
		{head + "5s wipe sdk1\nsettle 1m", `wipe: unknown node "sdk1" (have rtr1)`},
		{head + "5s listen rtr1\nsettle 1m", "listen: rtr1 is not an SDK process (have none)"},
		{head + "sdk web on rtr1\nsettle 1m", "sdk: expected a service and routers (write sdk web via rtr1,rtr2)"},
		{head + "sdk web via ctl1\nsettle 1m", "sdk: ctl1 is not a router (have rtr1)"},
		{head + "sdk web via rtr1 x=0\nsettle 1m", "sdk: x: bad count"},
		{head + "sdk web via rtr1\n5s wipe sdk1\nsettle 1m", "wipe: sdk1 is not a router (have rtr1)"},
		{head + "sdk web via rtr1\n5s lag sdk1 by=1s\nsettle 1m", "lag: sdk1 is not a controller"},
		{head + "sdk web via rtr1 x=2\n5s break sdk1<->sdk2\nsettle 1m", "break: sdk1<->sdk2 is not a link: programs with SDKs talk to"},
		{head + "5s wipe ctl1\nsettle 1m", "wipe: ctl1 is not a router (have rtr1)"},
		{pair + "5s clone rtr1\nsettle 1m", `clone: "rtr1" is no link (write a->b or a<->b, and several as a->b,a->c)`},
		{pair + "5s clone rtr1<->rtr2\nsettle 1m", "clone: rtr1<->rtr2: it has one direction (write rtr1->rtr2)"},
		{pair + "5s clone routers->rtr2\nsettle 1m", "clone: it takes one name, not routers"},
		{pair + "5s clone rtr1->rtr1\nsettle 1m", "clone: rtr1 is linked to itself"},
		{pair + "5s clone ctl1->rtr1\nsettle 1m", "clone: ctl1 is not a router (have rtr1, rtr2)"},
		{head + "5s tunneler-off ctl1\nsettle 1m", "tunneler-off: ctl1 is not a router (have rtr1)"},
		{head + "5s connect ctl1->rtr1\nsettle 1m", "connect: ctl1 is not a router (have rtr1)"},
		{head + "5s connect rtr1<->ctl1\nsettle 1m", "connect: rtr1<->ctl1: it has one direction (write rtr1->ctl1)"},
		{head + "5s seed 7\nsettle 1m", "seed: a header line has no time (write seed N)"},
		{head + "5s crash ctl1\nseed 7\nsettle 1m", "bad.txt:6: seed: a header line must come before the first line"},
		{head + "5s crash ctl1\n4s crash ctl2\nsettle 1m", "bad.txt:6: crash: 4s is earlier than the previous line (5s)"},
		{head + "5s crash ctl1\n4s settle 1m", "bad.txt:6: settle: 4s is earlier than the previous line (5s)"},
		{head + "seed x\nsettle 1m", `seed: bad seed "x": write a decimal number below 2^64`},
		{head + "seed 1\nseed 2\nsettle 1m", "bad.txt:6: seed: seed is on line 5 already"},
		{head + "set latency=1\nsettle 1m", `set: latency: bad duration "1": it lacks a unit`},
		{head + "set speed=1\nsettle 1m", `set: unknown setting "speed" (have latency, jitter, `},
		{head + "set latency=1s latency=2s\nsettle 1m", "set: latency is on line 5 already"},
		{head + "link ctl1->rtr1\nsettle 1m", "link: latency= is missing"},
		{head + "link leader->rtr1 latency=1s\nsettle 1m", "link: there is no leader at the start"},
		{head + "service web on rtr1\nsettle 1m", "bad.txt:5: service: service web is on line 4 already"},
		{head + "service 9 on rtr1\nsettle 1m", `service: bad service name "9": write a name like web.ziti, of up to 253 letters, digits and signs _-.:@`},
		{head + "service db at rtr1\nsettle 1m", "service: expected a name and routers (write service web on rtr1)"},
		{head + "services 9000 on rtr1\nsettle 1m", "services: number: 9000 is too many (at most 5000)"},
		{head + "5s retire db on rtr1\nsettle 1m", `retire: unknown service "db" (have web; host, bind and allow declare`},
		{head + "5s retire web at rtr1\nsettle 1m", "retire: write TIME retire SERVICE on HOSTS"},
		{head + "5s toggle web on rtr1 every=1s\nsettle 1m", "toggle: until= is missing"},
		{head + "5s toggle web on rtr1 every=1s until=3s\nsettle 1m", "toggle: until=3s is earlier than 5s"},
		{head + "5s toggle web on rtr1 every=0s until=9s\nsettle 1m", "toggle: every must be longer than 0s"},
		{head + "5s read-only maybe\nsettle 1m", `read-only: "maybe" is neither on nor off`},
		{head + "5s join ctl2 voter\nsettle 1m", `join: unexpected "voter" (write TIME join CTL [non-voter])`},
		{head + "5s elect ctl1,ctl2\nsettle 1m", "elect: it takes one name, not ctl1,ctl2"},
		{head + "connect rtr1->ctl1\nsettle 1m", "connect: the header allows only connect manual; other forms need a time"},
		{head + "settle 1m\nexpect luck\n----", `expect: unknown property "luck" (have no-spin`},
		{head + "settle 1m\nexpect no-spin\nziti-1.0.0 holds", "bad.txt:7: expect: the next line must be ----"},
		{head + "settle 1m\nexpect no-spin\n\n----", "bad.txt:8: expect: ---- comes once, directly below expect"},
		{head + "settle 1m\nexpect no-spin\n----\nziti-9 holds", `bad.txt:8: expect: unknown algorithm "ziti-9" (have ziti-`},
		{head + "settle 1m\nexpect no-spin\n----\nziti-1.0.0", "bad.txt:8: expect: ziti-1.0.0: missing verdict"},
		{head + "settle 1m\nexpect no-spin\n----\n\nexpect no-spin\n----", "bad.txt:9: expect: no-spin is on line 6 already"},
	} {
		_, err := plan.Parse("bad.txt", c.text)
		if err == nil {
			t.Errorf("%q: no error, want %q", c.text, c.want)
		} else if got := err.Error(); !strings.Contains(got, c.want) {
			t.Errorf("%q:\n got %s\nwant %s", c.text, got, c.want)
		} else if strings.Count(got, "\n") > 0 {
			t.Errorf("%q: one mistake, several messages:\n%s", c.text, got)
		}
	}
	if _, err := plan.Parse("long", "# s"+strings.Repeat("\n", 20_001)); err == nil {
		t.Error("a plan with too many lines was taken")
	}
}

func TestParseKeepsDescription(t *testing.T) {
	p, err := plan.Parse("x/y/tale.txt", "#   tale: a thing.\n#\n# More.\n\n# not the story\n"+head[8:]+"# nor this\nsettle 1m\n")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"  tale: a thing.", "", "More."}, p.Story); diff != "" || p.Name != "tale" {
		t.Errorf("name %q, story:\n%s", p.Name, diff)
	}
}

// These are no mistakes: a byte order mark, Windows line ends, a group some of whose links exist, and the greatest
// number of repetitions.
func TestParseAcceptsEdgeCases(t *testing.T) {
	for _, text := range []string{
		"\ufeff" + head + "settle 1m\n",
		strings.ReplaceAll(head+"settle 1m\n", "\n", "\r\n"),
		"# a\ttab, a stra\u00dfe, a \ufffd\n" + head[8:] + "settle 1m\n",
		pair + "5s cut all->all\n5s cut ctl1 | ctl1,routers\n5s slow leader->all by=1s\n5s cut leader | rtr1\nsettle 1m",
		pair + "link controllers<->controllers latency=1s\nsettle 1m",
		head + "5s cut controllers->controllers\n5s cut ctl1->leader\n5s cut leader | controllers\nsettle 1m",
		head + "1m toggle web on rtr1 every=1ms until=1m9s999ms\nsettle 1m",
	} {
		p, err := plan.Parse("good.txt", text)
		if err != nil {
			t.Errorf("%q: %v", text, err)
		} else if _, err := plan.Parse("good.txt", p.String()); err != nil {
			t.Errorf("%q, printed: %v", text, err)
		}
	}
}

// TestNodeListsMayContainSpaces: nodes may be listed with blanks.
func TestNodeListsMayContainSpaces(t *testing.T) {
	for list, want := range map[string]string{
		"crash ctl1, ctl2 for=3s": "crash ctl1,ctl2 for=3s", "crash ctl1 ctl2,rtr1": "crash ctl1,ctl2,rtr1",
		"host db on rtr1, rtr2": "host db on rtr1,rtr2", "cut ctl1 | ctl2 rtr1": "cut ctl1 | ctl2,rtr1",
	} {
		text := "# s\n\ncluster controllers=2 routers=2\n5s %s\nsettle 1m\n"
		have, err := plan.Parse("list.txt", strings.Replace(text, "%s", list, 1))
		if err != nil {
			t.Errorf("%s: %v", list, err)
			continue
		}
		same, err := plan.Parse("list.txt", strings.Replace(text, "%s", want, 1))
		if err != nil || have.String() != same.String() {
			t.Errorf("%s: %v\n%s\nwant\n%s", list, err, have, same)
		}
	}
}

func TestPartitionIsReadAndPrintedAsCut(t *testing.T) {
	text := head + "5s cut ctl1 | ctl2,rtr1 for=3s\n9s cut ctl1->rtr1\nsettle 1m\n"
	want, err := plan.Parse("x", text)
	if err != nil {
		t.Fatal(err)
	}
	have, err := plan.Parse("x", strings.ReplaceAll(text, "cut", "partition"))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, have); diff != "" || strings.Contains(have.String(), "partition") {
		t.Errorf("%s\n%s", have, diff)
	}
}

// An error names the file as it was given.
func TestParseErrorNamesFileAsGiven(t *testing.T) {
	for name, want := range map[string]string{
		"/dev/null": "/dev/null: the file is empty (begin with cluster controllers=3 routers=2)",
		"Makefile":  "Makefile: the file is empty (begin with cluster controllers=3 routers=2)",
	} {
		if _, err := plan.Parse(name, ""); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// TestUpdateCompletesBareExpectLines: a user may write the lines of expect alone. Update adds the rest.
func TestUpdateCompletesBareExpectLines(t *testing.T) {
	text := head + "settle 1m\nexpect no-spin\nexpect converges\n\nexpect no-storm\n"
	p, err := plan.Parse("bare.txt", text)
	if err != nil || len(p.Expect) != 3 {
		t.Fatalf("%v, %v", err, p)
	}
	updated := plan.Update(text, func(string) []plan.Line {
		return []plan.Line{{Algorithm: "ziti-2.1.0", Text: "holds"}}
	})
	again, err := plan.Parse("bare.txt", updated)
	if err != nil || strings.Count(updated, "----\nziti-2.1.0   holds\n\nexpect") != 2 || len(again.Expect) != 3 || len(again.Expect[0].Lines) != 1 {
		t.Errorf("%v\n%s", err, updated)
	}
}

// TestParseToleratesPastedText: a scenario says the same after an editor, a mail or a chat has passed it on.
func TestParseToleratesPastedText(t *testing.T) {
	text := head + "link ctl1<->rtr1 latency=5ms jitter=1.5ms\n\n5s       cut ctl1->rtr1,ctl2<->rtr1 for=3s\nsettle 10m\n\n" +
		"expect no-spin\n----\nziti-2.1.0 holds\n\nexpect converges\n----\nziti-2.1.0 holds\n"
	want, err := plan.Parse("x", text)
	if err != nil {
		t.Fatal(err)
	}
	for name, typed := range map[string]string{
		"tabs":          strings.ReplaceAll(text, " ", "\t"),
		"arrows":        strings.NewReplacer("<->", "↔", "->", "→").Replace(text),
		"half arrows":   strings.ReplaceAll(text, "->", "→"),
		"apart":         strings.NewReplacer("<->", " <-> ", "->", " -> ").Replace(text),
		"long dashes":   strings.ReplaceAll(text, "--", "—"),
		"comments":      strings.NewReplacer("holds", "holds # note", "for=3s", "for=3s # note").Replace(text),
		"a page":        "```text\n" + text + "```\n",
		"a mail":        "> " + strings.ReplaceAll(text, "\n", "\n> "),
		"no-break":      strings.ReplaceAll(text, " ", "\u00a0"),
		"Windows":       strings.ReplaceAll(text, "\n", "\r\n"),
		"blanks around": " \n\n  " + strings.ReplaceAll(text, "\n", "  \n  "),
	} {
		have, err := plan.Parse("x", typed)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if have.String() != want.String() {
			t.Errorf("%s:\n%s", name, have)
		}
	}
}

func TestEveryTerminatorCountsAgainstTheLimit(t *testing.T) {
	for _, c := range []struct {
		lines string
		over  int // how many terminators the error names; 0 if there is none
	}{
		{"sdk app via routers x=5000 max=20", 0},
		{"sdk app via routers x=5001 max=20", 100_020},
		{"sdk app via routers x=7500", 0},
		{"sdk app via rtr1,rtr2 x=7500 max=40", 0},
		{"sdk app via routers x=7500 client=zrok-0.4.0", 300_000},
		{"sdk app via routers x=3000 max=20\nsdk web via routers x=3000 max=20", 120_000},
		{"services 2500 on routers\nsdk app via routers", 100_003},
		{"sdk app via routers\nservices 2500 on routers", 100_003},
		{"sdk app via routers x=5000 max=20\n1m host web on rtr1", 100_001},
		{"sdk app via routers x=5000 max=20\n1m host app on sdks", 0},
		{"services 3000 on rtr1\n1m host services on routers", 120_000},
		{"services 3000 on rtr1\n1m toggle services on routers every=1h until=2m", 120_000},
		{"services 2500 on routers\n1m host services on rtr1", 0},
		{"services 2500 on routers\n1m retire svc1 on rtr1\n2m host web on rtr1", 0},
	} {
		_, err := plan.Parse("s.txt", "cluster controllers=3 routers=40\n"+c.lines+"\nsettle 1m")
		want := fmt.Sprintf(" %d terminators are too many", c.over)
		if (err == nil) != (c.over == 0) || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s\nhas the error %v, want%s", c.lines, err, want)
		}
	}
}
