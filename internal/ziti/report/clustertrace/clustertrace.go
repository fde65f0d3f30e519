// Package clustertrace formats the trace of a simulated OpenZiti cluster.
package clustertrace

import (
	"fmt"
	"io"
	"strings"

	"gyre/internal/trace"
	"gyre/model"
)

// Text is the trace of an OpenZiti cluster.
type Text = trace.Tracer[model.Msg]

// Noise describes what the trace of a cluster leaves out unless Options.ShowNoise is set.
const Noise = "raft packets, heartbeats, polls, log appends, saves, timers and tasks"

// New returns an observer of an OpenZiti cluster that writes to w.
func New(w io.Writer, o trace.Options) *Text {
	if names, ok := o.Names.(*model.Names); ok {
		o.Hosts = len(names.Nodes) - 1
	}
	return trace.Trace(w, o, OpenZiti)
}

// OpenZiti says how the messages of a cluster are shown.
var OpenZiti = trace.Words[model.Msg]{IsNoise: noisy, Reword: shortenRequestID, ReplyReceiver: "the operator"}

func noisy(m *model.Msg) bool {
	switch m.Kind {
	case model.RaftPacket, model.Heartbeat, model.HeartbeatReply, model.ListServices, model.NoteAppended:
		return true
	}
	return false
}

// shortenRequestID rewrites the request number in the text of a message as a serial number that counts from 1 in
// each incarnation of a process. After a restart the incarnation comes first, as in req=2.5.
func shortenRequestID(m *model.Msg, text string) string {
	incarnation, serial := m.Req>>32, m.Req&0xffffffff
	switch {
	case incarnation == 0:
		return text
	case incarnation == 1:
		return strings.Replace(text, fmt.Sprintf("req=%d", m.Req), fmt.Sprintf("req=%d", serial), 1)
	}
	return strings.Replace(text, fmt.Sprintf("req=%d", m.Req), fmt.Sprintf("req=%d.%d", incarnation, serial), 1)
}
