package calibrate

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file reads version 0, in which events are told in words. The words are a closed vocabulary, and are never
// interpreted: an event with others is not understood, and the result says so. In a phrase, N stands for a number, cN
// for a controller, TN for terminators, svcX for a service and "LN" for the id of a listener.

// actionPhrases are the phrases of what a script does.
var actionPhrases = map[string]string{
	"control channel to cN established":                                "connect",
	"controller available":                                             "connect",
	"leader is now cN":                                                 "lead",
	"cN becomes unreachable (underlay lost)":                           "lose",
	"cN reachable again":                                               "regain",
	"control channel to cN closed (registration removed)":              "disconnect",
	"cN black-holed":                                                   "silence",
	"cN stops answering heartbeats":                                    "ignore-heartbeats",
	"cN answers again":                                                 "answer-again",
	"NotifyOfReconnect":                                                "notify",
	"cN: NotifyOfReconnect (control channel (re)connected)":            "notify",
	"cN (leader): NotifyOfReconnect (control channel (re)connected)":   "notify",
	"cN (follower): NotifyOfReconnect (control channel (re)connected)": "notify",
	"queue unrelated work item on the rate limiter pool":               "work",

	"host svcX":              "host",
	"host N services":        "host",
	"host services":          "host",
	"close svcX":             "close",
	"close svcX (TN)":        "close",
	"close called":           "close",
	"close the first handle": "close",
	"close all N":            "close",
	"close all N (sequential calls, one goroutine)": "close",
	"close all N (one goroutine each)":              "close-each",
	"session of svcX ends":                          "end-session",
	"session of svcX is unknown to a controller":    "forget-session",

	`bind svcX listenerId="LN" -> TN replaceExisting=false`: "bind",
	`bind svcX listenerId="LN" -> TN replaceExisting=true`:  "bind",
	"bind N services":       "bind",
	"sdk unbinds svcX":      "unbind",
	"sdk unbinds svcX (TN)": "unbind",
	"sdk channel closes":    "close-sdk",
}

// observationPhrases are the phrases of what was seen, by kind. Other kinds need no phrase.
var observationPhrases = map[string]map[string]string{
	"ctrl-event": {"cN disconnected": "disconnected", "cN reconnected": "reconnected", "cN channel closed": "closed"},
	"create-not-sent": {"TN: channel too busy": "too busy",
		"TN: no controller available, cannot create terminator": "no controller"},
}

// extractArguments handles the free text of a recorded event. It stores the arguments in text, such as c2 (a
// controller) or T1 (a terminator), in e's fields. It returns the text with placeholders (cN, TN) in their place, for
// lookup in the tables of known phrases.
func (e *Event) extractArguments(text string) (phrase string) {
	words := strings.Fields(text)
	for i, word := range words {
		bare := strings.Trim(word, "():,;")
		if at := strings.Index(bare, ":c"); at >= 0 { // an address, as in tls:c1:6262
			bare, _, _ = strings.Cut(bare[at+1:], ":")
		}
		if placeholder := e.parseArgument(bare); placeholder != "" {
			words[i] = strings.Replace(word, bare, placeholder, 1)
		}
	}
	return strings.Join(words, " ")
}

// parseArgument parses one word of a recorded event's free text. If the word is an argument, such as c2 or count=5, it
// stores the value in the matching field of e and returns a placeholder, such as cN or count=N. It returns an empty
// string if the word should stay as it is.
func (e *Event) parseArgument(word string) string {
	key, value, _ := strings.Cut(word, "=")
	switch {
	case key == "count":
		e.Count, _ = strconv.Atoi(value)
		return "count=N"
	case key == "listenerId":
		e.Listener = strings.Trim(value, `"`)
		return `listenerId="LN"`
	case key == "replaceExisting":
		e.Replaces = value == "true"
		return ""
	case key == "timeSinceLastResponse":
		since, _ := time.ParseDuration(value)
		e.IntervalMs = float64(since.Microseconds()) / 1000
		return "timeSinceLastResponse=N"
	case strings.HasPrefix(word, "svc") && word != "svc":
		e.Service = strings.TrimPrefix(word, "svc")
		return "svcX"
	}
	return e.parseNumberedArgument(word)
}

// parseNumberedArgument is the part of parseArgument for the words that contain a number: terminators (T1 or T1,T2), a
// controller (c2), a request (#3) or a count (5).
func (e *Event) parseNumberedArgument(word string) (placeholder string) {
	n, err := strconv.Atoi(strings.TrimLeft(word, "cT#"))
	isTerminator := err == nil && word == fmt.Sprint("T", n)
	isTerminatorList := strings.HasPrefix(word, "T") && strings.Contains(word, ",")
	switch {
	case isTerminator || isTerminatorList:
		e.Term = word
		return "TN"
	case err != nil || n < 0:
		return ""
	case word == fmt.Sprint("c", n) && n > 0 && n <= ctrlMax:
		e.Controller = n
		return "cN"
	case word == fmt.Sprint("#", n):
		e.Request = n
		return "#N"
	case word == strconv.Itoa(n):
		e.Count = n
		return "N"
	}
	return ""
}

// parseDetail upgrades a recorded event of format version 0, whose Detail is free text, by filling in the event's
// fields from that text. It does nothing if the event has fields already. If the text lacks what this kind of event
// needs, requireUnderstood marks the event as not understood.
func (e *Event) parseDetail() {
	if e.What != "" || e.Term != "" || e.Internals != nil { // it has fields already, and the detail is a remark
		return
	}
	e.Detail = strings.Join(strings.Fields(e.Detail), " ")
	// Split the text into its arguments, such as c2 for a controller, and the phrase with placeholders for them.
	args := Event{}
	phrase := args.extractArguments(e.Detail)
	switch e.Event {
	case action:
		e.parseAction(phrase, &args)
	case createSent, removeSent, "create-attempt", "remove-failed":
		e.Term, e.Request, e.Controller = args.Term, args.Request, args.Controller
		if e.Event == removeSent {
			e.Count = max(args.Count, len(splitNames(args.Term)))
		}
		e.requireUnderstood(e.Term != "" || e.Request > 0 || e.Event == "remove-failed")
	case "heartbeat", "heartbeat-close", "dial-failed":
		e.Controller, e.IntervalMs = args.Controller, args.IntervalMs
		e.requireUnderstood(e.Controller > 0)
	case "limiter-window":
		e.Count = args.Count
		e.requireUnderstood(e.Count > 0)
	case "to-sdk":
		e.What = e.Detail
	case "ctrl-event", "create-not-sent":
		e.What, e.Controller = observationPhrases[e.Event][phrase], args.Controller
		e.requireUnderstood(e.What != "")
	case state: // as in "T1 new->establishing (host called)"
		term, change, _ := strings.Cut(e.Detail, " ")
		e.Term = term
		e.What, e.Why, _ = strings.Cut(strings.TrimSuffix(strings.TrimSpace(change), ")"), " ")
		e.Why = strings.TrimPrefix(e.Why, "(")
		e.requireUnderstood(strings.Contains(e.What, "->") || e.What == "created" || e.What == "removed")
	case "create-reply", "remove-reply": // the result follows the request's number, as in "#3 busy"
		_, result, _ := strings.Cut(e.Detail, "#")
		_, result, _ = strings.Cut(result, " ")
		e.Request, e.What = args.Request, parseReply(result)
		e.requireUnderstood(e.Request > 0 && e.What != "")
	case "validate-sent", "validate-reply":
		e.parseValidation(phrase, &args)
	case "inspect", "sample", "summary":
		e.Internals = parseInternals(e.Detail)
	case "note": // a line of OpenZiti's log; one that reports an error has no counterpart in the model
		if values := parseInternals(e.Detail); values["err"] == nil {
			e.Internals = values
		}
	}
}

func (e *Event) requireUnderstood(known bool) {
	if !known && e.notUnderstood == "" {
		e.notUnderstood = fmt.Sprintf("unknown words %q", e.Detail)
	}
}

// parseAction fills in the fields of an action event of format version 0 from its free text. phrase is that text
// with placeholders for its arguments, and args holds their values. An unknown phrase marks the event as not
// understood, unless the action only changes how requests or dials are answered.
func (e *Event) parseAction(phrase string, args *Event) {
	e.What = actionPhrases[phrase]
	e.requireUnderstood(e.What != "" || e.Answer != nil || e.Dials != "")
	e.Controller, e.Service, e.Term = args.Controller, args.Service, args.Term
	e.Listener, e.Replaces = args.Listener, args.Replaces
	if e.Count == 0 && e.What != "" {
		e.Count = min(args.Count, servicesMax)
	}
	// A close action uses Request for the number of the handle that it closes, from 1.
	if phrase == "close called" || phrase == "close the first handle" {
		e.Request = 1
	}
	// This phrase names no controller, and stands for the first.
	if phrase == "controller available" {
		e.Controller = 1
	}
}

// parseReply maps the recorded text of a controller's reply to withOK, withBusy, withStartOver or withFailed, or
// to "" if the text is unknown. A router treats all failures alike except busy and start over.
func parseReply(text string) string {
	switch first, _, _ := strings.Cut(text, " "); {
	case slices.Contains([]string{"Success", "ok"}, first), text == "(create notification)":
		return withOK
	case slices.Contains([]string{"FailedBusy", "busy"}, first):
		return withBusy
	case strings.HasSuffix(text, "StartOver"):
		return withStartOver
	case strings.HasPrefix(first, "Failed"), strings.HasPrefix(first, "failed"):
		return withFailed
	}
	return ""
}

// parseValidation fills in the fields of a version 0 event about a validation, in which a controller asks whether
// terminators are still valid: the ids asked about for validate-sent, the router's answer for validate-reply.
// phrase is the event's text with placeholders for its arguments, and args holds their values.
func (e *Event) parseValidation(phrase string, args *Event) {
	e.Term, e.Count, e.Controller = args.Term, args.Count, args.Controller
	if e.Event == "validate-sent" {
		if !slices.Contains([]string{"N unknown ids", "validate known id TN"}, phrase) {
			e.Term, e.Count = "", 0 // Only those two phrases say what was asked. Otherwise the replies show it.
		}
		return
	}
	// A reply is either a count of invalid terminators, as in "3 states", or about one, as in "T1 valid=true".
	name, answer, _ := strings.Cut(e.Detail, " ")
	switch {
	case phrase == "N states":
		e.What = "invalid"
	case strings.HasPrefix(answer, "valid=true"):
		e.Term, e.What, e.Count = name, "valid", 0
	case strings.HasPrefix(answer, "valid=false"):
		e.Term, e.What, e.Count = name, "invalid", 0
	default:
		e.requireUnderstood(false) // marks the event as not understood
	}
}

// parseInternals parses recorded internal values of the router: pairs such as established=3, which belong to a
// terminator or controller if they follow its name, as in "T1 state=established". It also knows a few fixed
// phrases. It returns nil if there are none.
func parseInternals(text string) map[string]any {
	values := map[string]any{}
	prefix := ""
	for _, word := range strings.Fields(text) {
		word = strings.Trim(word, ":,;")
		key, value, isPair := strings.Cut(word, "=")
		placeholder := new(Event).parseArgument(key) // cN for a controller, TN for a terminator
		switch {
		case isPair && placeholder == "cN":
			values[key+".latency"] = value
		case isPair:
			values[prefix+key] = value
		case placeholder == "cN" || placeholder == "TN":
			prefix = word + "."
		}
	}

	// The fixed phrases have forms such as "all creates: 3" and "after close: registry empty".
	label, rest, _ := strings.Cut(text, ": ")
	for _, empty := range []string{"registry empty", "map empty"} {
		if rest == empty || text == empty {
			values["entries"] = "0"
		}
	}
	switch label {
	case "registry entries left":
		values["entries"] = rest
	case "all creates":
		values["creates"] = rest
	case "all removes":
		values["removes"] = rest
	}
	if len(values) == 0 {
		return nil
	}
	return values
}

func splitNames(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, ",")
}
