package oscillation_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// history makes events of short lines: a time in seconds, what happened and to what. The terminators a, b, ... are those
// of service web at router r. Host h hosts those whose names begin with sdk.
func history(t *testing.T, text string) []eventlog.Event {
	var events []eventlog.Event
	at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for line := range strings.Lines(text) {
		var seconds float64
		var what, id string
		if _, err := fmt.Sscan(line, &seconds, &what, &id); err != nil {
			t.Fatal(line, err)
		}
		e := eventlog.Event{Time: at.Add(time.Duration(seconds * float64(time.Second))), ID: id, Change: line}
		terminator := func(kind eventlog.Kind, author eventlog.Author, source string) {
			e.Kind, e.Entity, e.Author, e.Source = kind, eventlog.Terminators, author, source
			e.Terminator = eventlog.Terminator{Service: "web", Router: "r", Host: "r", Binding: "tunnel"}
			if strings.HasPrefix(id, "sdk") {
				e.Terminator.Host, e.Terminator.Binding = "h", "edge"
			}
		}
		router, operator := eventlog.Author{Type: "router", ID: "r", Name: "r"}, eventlog.Author{Type: "identity", Name: "Ann"}
		switch what {
		case "create":
			terminator(eventlog.Created, router, "ctrl.channel")
		case "delete":
			terminator(eventlog.Deleted, router, "ctrl.channel")
		case "deny":
			terminator(eventlog.Deleted, eventlog.Author{Type: "controller", Name: "ctl1"}, "ctrl.channel")
		case "rob":
			terminator(eventlog.Deleted, eventlog.Author{Type: "router", ID: "x"}, "ctrl.channel")
		case "remove":
			terminator(eventlog.Deleted, operator, "rest")
		case "degrade":
			terminator(eventlog.Updated, router, "ctrl.channel")
			e.Terminator.Precedence = "failed"
		case "edit":
			e.Kind, e.Entity, e.Author, e.Source = eventlog.Updated, id, operator, "rest"
			e.ID = map[string]string{"services": "web", "identities": "r"}[id]
		case "connect":
			e.Kind = eventlog.RouterOnline
		case "away", "back": // router r has no connection to this controller any more, or one again
			e.Kind, e.Controller, e.ID = map[string]eventlog.Kind{"away": eventlog.RouterOffline, "back": eventlog.RouterOnline}[what], id, "r"
		case "refused": // by this controller a client, because the router of the terminator is away
			e.Kind, e.Cause, e.Controller = eventlog.CircuitFailed, "NO_ONLINE_TERMINATORS", id
			e.Terminator = eventlog.Terminator{Service: "web"}
		case "from": // router r connects from this machine
			e.Kind, e.Entity, e.ID, e.Address = eventlog.Connected, "router", "r", id+":4711"
		case "lead":
			e.Kind = eventlog.LeadershipGained
		case "later":
			e.Kind = eventlog.Ignored
		case "offline":
			e.Kind = eventlog.HostOffline
		case "online":
			e.Kind = eventlog.HostOnline
		case "ask": // a program wants to host the service
			e.Kind, e.ID, e.Terminator = eventlog.BindAsked, "h", eventlog.Terminator{Service: "web"}
		case "dial": // a client looks for the service, and gets this answer
			e.Kind, e.Cause, e.Terminator = eventlog.CircuitFailed, id, eventlog.Terminator{Service: "web"}
			if id == "OK" {
				e.Kind = eventlog.CircuitCreated
			}
		default:
			t.Fatal(line)
		}
		events = append(events, e)
	}
	return events
}

// repeat writes a history several times, each later than the one before by period seconds.
func repeat(times int, period float64, text string) (all string) {
	for i := range times {
		for line := range strings.Lines(text) {
			var seconds float64
			var what, id string
			fmt.Sscan(line, &seconds, &what, &id)
			all += fmt.Sprintln(seconds+float64(i)*period, what, id)
		}
	}
	return all
}

// TestOscillationsAndLookalikes: what the detector says of short histories. For each kind of oscillation there is a history that looks like it
// and is none.
func TestOscillationsAndLookalikes(t *testing.T) {
	for _, c := range []struct{ name, history, want string }{
		{"spin", "1 create a\n" + repeat(20, 0.1, "10 delete a\n10.05 create a\n"), "no-spin violated: by its router"},
		{"slow spin with new ids", "0 edit apiSessions\n0 connect r\n1 create a\n" + repeat(1, 1, "700 delete a\n702 create b\n1400 delete b\n1402 create c\n"+
			"2100 delete c\n2102 create d\n2800 delete d\n2802 create e\n3500 delete e\n3502 create f\n"), "no-spin violated: by its router"},
		{"a log that begins in the middle", repeat(20, 0.1, "10 delete a\n10.05 create a\n"), "no-spin violated: by its router"},
		{"twice is not over and over", "1 create a\n" + repeat(2, 0.1, "10 delete a\n10.05 create a\n"), ""},
		{"nor is four times", "1 create a\n" + repeat(4, 0.1, "10 delete a\n10.05 create a\n"), "no-spin holds: too few times"},
		{"nobody knows who edits", repeat(5, 60, "10 delete a\n12 create a\n"), "no-spin unknown: does not show who edits services and policies and when routers connect"},
		{"nobody knows who restarts", "0 edit apiSessions\n" + repeat(1, 1, "1 create a\n60 deny a\n61 create b\n120 deny b\n121 create c\n"+
			"180 deny c\n181 create d\n240 deny d\n241 create e\n300 deny e\n301 create f\n"),
			"no-spin unknown: does not show when routers connect"},
		{"twins", repeat(5, 120, "0 connect r\n1 create a\n30 deny a\n40 create b\n90 connect r\n100 deny b\n"),
			"no-spin violated: two processes"},
		{"twins on two machines", repeat(5, 120, "0 from 10.0.0.5\n1 create a\n30 deny a\n40 create b\n90 from 10.0.0.7\n100 deny b\n"),
			"no-spin violated: connect from 10.0.0.5 and 10.0.0.7"},
		{"a router that restarts and keeps its ids", "0 edit apiSessions\n1 create a\n" +
			repeat(6, 1200, "1200 connect r\n1202 deny a\n1205 create a\n"), "no-spin holds: 6 connections of the router"},
		{"a router that restarts", "0 connect r\n" + repeat(1, 1, "10 connect r\n11 create a\n12 deny z\n70 connect r\n71 create b\n72 deny a\n"+
			"130 connect r\n131 create c\n132 deny b\n190 connect r\n191 create d\n192 deny c\n"), "no-spin holds: 3 connections of the router"},
		{"toggles of a service", "1 create a\n" + repeat(9, 10, "10 edit services\n10.1 delete a\n12 edit services\n14 create a\n"),
			"no-spin holds: 9 edits of the service (edits by Ann)"},
		{"an operator who deletes", "1 create a\n" + repeat(9, 10, "10 remove a\n12 create a\n"), "no-spin holds: 9 deletes by an operator"},
		{"changes of the leader", "1 create a\n" + repeat(9, 10, "10 lead x\n10.1 delete a\n14 create a\n"), "no-spin holds: 9 changes of the leader"},
		{"a spin that somebody edits meanwhile", "1 create a\n" + repeat(20, 1, "10 delete a\n10.5 create a\n") + "30 edit services\n" +
			repeat(20, 1, "31 delete a\n31.5 create a\n"), "no-spin violated: by its router"},
		{"an application that may do it", "0 edit apiSessions\n0 connect r\n1 create sdk\n" + repeat(9, 10, "10 delete sdk\n12 create sdk\n"),
			"no-spin unknown: does not show when the application stops and starts to listen"},
		{"faster than any application does it", "0 edit apiSessions\n0 connect r\n1 create sdk\n" +
			repeat(9, 0.1, "10 delete sdk\n10.05 create sdk\n"), "no-spin violated: by its router"},
		{"health checks", "1 create a\n" + repeat(9, 10, "10 degrade a\n"), ""},
		{"missing", "1 create a\n10 remove a\n900 later x\n", "no-missing violated: no terminator since 00:00:10, when Ann deleted it"},
		{"missing for a while", "1 create a\n10 remove a\n850 create a\n", "no-missing violated: for 14 minutes until 00:14:10"},
		{"the service is deleted", "1 create a\n10 remove a\n10 edit services\n900 later x\n", ""},
		{"deleted by another router", "1 create a\n10 rob a\n", "own-delete violated: deleted at 00:00:10 by x"},
		{"left over", "1 create a\n10 connect r\n12 create b\n900 later x\n", "no-orphan violated: an old terminator is left"},
		{"left over for a while", "1 create a\n10 connect r\n12 create b\n640 deny a\n", "no-orphan violated: for 10 minutes until 00:10:40"},
		{"two of one process", "10 connect r\n12 create a\n12.1 create b\n900 later x\n", ""},
		{"deleted for ever", "0 edit apiSessions\n1 create sdk\n10 delete sdk\n900 later x\n",
			"no-missing unknown: the log does not show whether the program still runs"},
		{"deleted for ever, and the program runs", "0 edit apiSessions\n0 online h\n1 create sdk\n10 delete sdk\n900 later x\n",
			"no-missing unknown: the log does not show whether the program has stopped to listen"},
		{"deleted for ever, and the program came back before", "0 edit apiSessions\n0 online h\n1 create sdk\n5 offline h\n" +
			"6 online h\n10 delete sdk\n900 later x\n",
			"no-missing unknown: the log does not show whether the program has stopped to listen"},
		{"the program has ended", "0 edit apiSessions\n0 online h\n1 create sdk\n10 delete sdk\n12 offline h\n900 later x\n", ""},
		{"the program has moved", "0 edit apiSessions\n1 create sdk1\n10 delete sdk1\n200 create sdk2\n900 later x\n", ""},
		{"deleted, and clients want it", "0 edit apiSessions\n1 create sdk\n10 delete sdk\n20 dial NO_TERMINATORS\n900 later x\n",
			`no-missing violated: clients were told once that the "service web has no terminators"`},
		{"deleted twelve minutes after its begin", "0 edit apiSessions\n1 create sdk\n721 delete sdk\n1900 later x\n",
			"no-missing violated: when its router deleted it 12 minutes after it had been created"},
		{"deleted just before the log ends", "0 edit apiSessions\n1 create sdk\n10 delete sdk\n12 later x\n",
			"no-missing unknown: the log does not show what happened afterwards"},
		{"deleted after twelve minutes, and the log ends", "0 edit apiSessions\n1 create sdk\n721 delete sdk\n",
			"no-missing violated: 12 minutes after it had been created"},
		{"taken away", "0 edit apiSessions\n1 create sdk\n10 edit services\n11 delete sdk\n900 later x\n", ""},
		{"its router deleted it", "0 edit apiSessions\n1 create a\n10 delete a\n900 later x\n",
			"no-missing violated: the router has not created it again"},
		{"clients in vain", "0 dial NO_TERMINATORS\n5 dial NO_TERMINATORS\n", "no-missing violated: since 00:00:00; clients were told 2 times"},
		{"clients who come too early", "0 dial NO_TERMINATORS\n1 create a\n900 later x\n", ""},
		{"clients who find it later", "0 dial NO_ONLINE_TERMINATORS\n5 dial OK\n900 later x\n", ""},
		{"the router is away", "0 back ctl1\n1 create a\n60 away ctl1\n90 refused ctl1\n900 later x\n",
			"no-missing violated: its terminators exist, but r is offline since 00:01:00; clients were told once"},
		{"the router is away from one controller", "0 back ctl1\n0 back ctl2\n1 create a\n60 away ctl1\n90 refused ctl1\n900 later x\n",
			"no-missing violated: its terminators exist, but r is not connected to ctl1 since 00:01:00"},
		{"the router came back", "0 back ctl1\n1 create a\n60 away ctl1\n90 refused ctl1\n99 back ctl1\n900 later x\n", ""},
		{"the router came back to another controller", "0 back ctl1\n1 create a\n60 away ctl1\n90 refused ctl1\n99 back ctl2\n900 later x\n",
			"no-missing violated: r is not connected to ctl1 since 00:01:00"},
		{"nobody knows which routers are away", "0 refused ctl1\n", "no-missing violated: but their routers are offline since 00:00:00"},
		{"clients who want another instance", "0 create a\n5 dial NO_TERMINATORS\n900 later x\n", ""},
		{"clients with another problem", "0 dial NO_PATH\n900 later x\n", ""},
		{"a program that is refused", "0 ask x\n60 ask x\n900 ask x\n", "no-missing violated: asks to host the service since 00:00:00, 3 times"},
		{"a program that is accepted", "0 ask x\n60 ask x\n61 create sdk\n900 later x\n", ""},
		{"a program that gives up", "0 online h\n0 ask x\n60 offline h\n900 later x\n", ""},
		{"two of one program", "0 edit apiSessions\n1 create sdk1\n500 create sdk2\n900 later x\n",
			"no-orphan unknown: the log does not show whether two programs host it with this identity"},
		{"one of a program that is gone", "0 online h\n1 create sdk1\n90 offline h\n99 online h\n100 create sdk2\n900 later x\n",
			"no-orphan violated: an old terminator is left"},
		{"the new one comes first", "0 edit apiSessions\n1 create sdk1\n100 create sdk2\n160 delete sdk1\n900 later x\n", ""},
		{"a second one after an edit", "1 create a\n10 connect r\n20 edit configs\n22 create b\n900 later x\n", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			j := oscillation.New()
			for _, e := range history(t, c.history) {
				j.Add(&e)
			}
			findings := j.Findings()
			if c.want == "" {
				if len(findings) > 0 {
					t.Errorf("have %s: %s, want nothing", findings[0].Verdict.Property, findings[0].Text())
				}
				return
			}
			verdict, text, _ := strings.Cut(c.want, ": ")
			if len(findings) != 1 {
				t.Fatalf("%d findings, want 1", len(findings))
			}
			f := &findings[0]
			if have := f.Verdict.Property + " " + f.Verdict.Status.String(); have != verdict || !strings.Contains(f.Text(), text) {
				t.Errorf("have %s: %s\nwant %s", have, f.Text(), c.want)
			}
		})
	}
}

// TestExtremeTimesTerminate: a log may have any time that eventlog accepts. The detector ends all the same.
func TestExtremeTimesTerminate(t *testing.T) {
	j := oscillation.New()
	for i, kind := range []eventlog.Kind{eventlog.Created, eventlog.Deleted, eventlog.Created, eventlog.Deleted, eventlog.Created} {
		e := history(t, "0 create a\n")[0]
		e.Kind, e.Time = kind, time.Date(2000+99*(i/2%2), 1, 1, 0, 0, i, 0, time.UTC)
		j.Add(&e)
	}
	j.Findings()
	if j.Existing() != 1 {
		t.Errorf("%d terminators", j.Existing())
	}
}
