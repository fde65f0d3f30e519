package world

import (
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/flow"
	"gyre/sim"
)

func record(kind overlay.Kind, arg uint64, body string) string {
	return string(overlay.AppendRecord(nil, kind, arg, body))
}

// tagFor returns the tag of a dial or a datagram to a port of a host.
func tagFor(host sim.NodeID, port byte) string {
	const sourcePort = 99
	return string([]byte{byte(host), 0, 0, 0, port, 0, sourcePort, 0, 0, 0, 0, 0})
}

func TestTraceMasksCredentials(t *testing.T) {
	const text = `POST /a?token=abc {"password":"abc"}`
	for _, m := range []Message{
		{Kind: Output, Text: text}, {Kind: Typed, Text: text}, {Kind: Packet, Text: tagFor(1, 2) + text},
		{Kind: Records, Text: record(overlay.Data, 1, text)}, {Kind: Decoded, Text: text, Event: &flow.Event{Text: "***"}},
	} {
		for _, whole := range []bool{false, true} {
			if got := m.format(whole); strings.Contains(got, "abc") || !strings.Contains(got, "***") {
				t.Errorf("kind %d, whole %t: %s", m.Kind, whole, got)
			}
		}
	}
}

func TestMessagesInATrace(t *testing.T) {
	data := func(text string) string { return record(overlay.Data, 1, text) }
	open, fin := record(overlay.Open, 1, ""), record(overlay.Fin, 1, "")
	forty := strings.Repeat("x", 40)
	for m, want := range map[Message]string{
		{Kind: Output, Text: "hi\a"}:              `| hi\a`,
		{Kind: Exit, Text: "exit status 1"}:       "exit status 1",
		{Kind: Missing, Text: "mmap\a"}:           `not simulated: mmap\a`,
		{Kind: Typed, Text: "go 1"}:               "typed go 1",
		{Kind: Signal, Text: "15"}:                "signal 15",
		{Kind: Asserts, Text: "no JSON\a"}:        `no JSON\a`,
		{Kind: Packet, Text: tagFor(1, 2) + "hi"}: `datagram of 2 bytes "hi"`,

		{Kind: Asserts, Text: `{"antithesis_setup":{}}`}: "asserts that all is set up",

		{Kind: Records, Text: open + data("a") + data("b") + fin}: `open, end, 2 bytes "ab"`,

		{Kind: Records, Text: record(overlay.Reset, 1, "")}:    "reset",
		{Kind: Records, Text: record(overlay.Broken, 1, "")}:   "the connection is broken",
		{Kind: Records, Text: record(overlay.NoAnswer, 1, "")}: "nobody answers",
		{Kind: Records, Text: record(overlay.Credit, 1, "")}:   "",
		{Kind: Records, Text: data(forty)}:                     `40 bytes "` + forty + `"`,
		{Kind: Records, Text: data(forty + "y")}:               `41 bytes "` + forty + `"...`,
		{Kind: Records, Text: data(forty) + data("y")}:         `41 bytes "` + forty + `"...`,

		// Data counts as binary if more than a quarter of it is not printable.
		{Kind: Records, Text: data("abc\x00")}:    `4 bytes "abc\x00"`,
		{Kind: Records, Text: data("ab\x1f\x7f")}: "4 bytes",
		{Kind: Records, Text: data(" ~\n")}:       `3 bytes " ~\n"`,
		{Kind: Records, Text: data("\r\t")}:       `2 bytes "\r\t"`,
	} {
		if got := Words().Reword(&m, ""); got != want {
			t.Errorf("have %s, want %s", got, want)
		}
		if noise := Words().IsNoise(&m); noise != (want == "") {
			t.Errorf("%s: IsNoise is %t", want, noise)
		}
	}
	if got, want := Whole().Reword(&Message{Kind: Records, Text: data("\x00\x01")}, ""), `2 bytes "\x00\x01"`; got != want {
		t.Errorf("in full: have %s, want %s", got, want)
	}
}

func TestOnlyDataRecordsCarryData(t *testing.T) {
	open, data := record(overlay.Open, 1, ""), record(overlay.Data, 1, "ab")
	for records, want := range map[string]string{data + open + data: "abab", open: ""} {
		if got := (Message{Text: records}).data(); string(got) != want {
			t.Errorf("%q has the data %q", records, got)
		}
	}
}

func TestInputsBecomeRecords(t *testing.T) {
	type input = sim.Input[Message]
	const sender = 3
	sent, seen := Message{Text: tagFor(2, 80)}, tagFor(sender, 80)
	for _, c := range []struct {
		in   input
		want string
	}{
		{input{Kind: sim.Command, Msg: Message{Kind: Records, Text: "records"}}, "records"},
		{input{Kind: sim.Command, Msg: Message{Kind: Typed, Text: "line"}}, ""},
		{input{Kind: sim.Expire}, ""},
		{input{Kind: sim.Deliver, Msg: sent}, record(overlay.Datagram, 0, seen)},
		{input{Kind: sim.Deliver, Conn: 7, Msg: Message{Kind: Records, Text: "records"}}, "records"},
		{input{Kind: sim.Up, Conn: 7, Accepted: true, Msg: sent}, record(overlay.Accepted, 7, seen)},
		{input{Kind: sim.Up, Conn: 7, Msg: sent}, record(overlay.Up, 7, sent.Text)},
		{input{Kind: sim.Down, Conn: 7, Network: true}, record(overlay.Broken, 7, "")},
		{input{Kind: sim.Down, Conn: 7}, record(overlay.Down, 7, "")},
		{input{Kind: sim.DialFailed, Network: true, Msg: sent}, record(overlay.NoAnswer, 0, sent.Text)},
		{input{Kind: sim.DialFailed, Msg: sent}, record(overlay.Refused, 0, sent.Text)},
	} {
		if got := string(appendInputRecords([]byte("before"), &c.in, sender)); got != "before"+c.want {
			t.Errorf("%+v: have %q, want %q appended", c.in, got, c.want)
		}
	}
}
