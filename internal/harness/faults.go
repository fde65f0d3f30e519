package harness

// Faults returns the directives for faults that any host or link may have. Each simulated system adds them to its own.
func Faults[W World]() []Row[W] {
	return append(hostFaults[W](), linkFaults[W]()...)
}

// hostFaults returns the scenario directives for faults of a single host: crash, pause, resume, clock skew and
// overload. In each row, On injects the fault and returns why it changed nothing, or "" on success. End undoes it.
// Starts makes a timed fault end with a restart of the host, and Level marks a setting that outlives the host's
// process.
func hostFaults[W World]() []Row[W] {
	return []Row[W]{
		{
			Usage:   "TIME crash NODES [after=N] [for=SPAN]",
			Effects: KillsProcess,
			Text:    "Kills the processes: at once, or in the middle of their next step, after N effects.",
			On: func(w W, d *Directive, t Target) string {
				switch {
				case !w.Up(t.Host):
					return "is down"
				case d.Count > 0:
					w.CrashAfter(t.Host, d.Count)
				default:
					w.Crash(t.Host)
				}
				return ""
			},
			End: func(w W, t Target) {
				// If the same process still runs, CrashAfter is waiting for a step that never came.
				if w.Up(t.Host) && w.Life(t.Host) == t.Life {
					w.Crash(t.Host)
				}
			},
			Starts: true,
		},
		{
			Usage:   "TIME pause NODES [for=SPAN]",
			Effects: FreezesProcess,
			Text:    "Freezes the processes, as SIGSTOP does.",
			On: func(w W, _ *Directive, t Target) string {
				switch {
				case !w.Up(t.Host):
					return "is down"
				case w.Paused(t.Host):
					return "is paused"
				}
				w.Pause(t.Host)
				return ""
			},
			End: func(w W, t Target) {
				if w.Paused(t.Host) {
					w.Resume(t.Host)
				}
			},
		},
		{
			Usage: "TIME resume NODES",
			Text:  "Resumes paused processes; they receive what arrived in the meantime.",
			Ends:  "pause",
		},
		{
			Usage:   "TIME skew NODES by=[-]SPAN [for=SPAN]",
			Effects: SkewsClock,
			Text:    "Sets the hosts' clocks ahead by this much, or behind (by=-2s); 0s ends it.",
			On:      func(w W, d *Directive, t Target) string { w.Skew(t.Host, d.Span); return "" },
			End:     func(w W, t Target) { w.Skew(t.Host, 0) },
			Level:   true,
		},
		{
			Usage:   "TIME overload NODES x=N [for=SPAN]",
			Effects: Delays,
			Text:    "Makes the hosts' work take N times as long; 1 ends it.",
			On:      func(w W, d *Directive, t Target) string { w.Overload(t.Host, d.Count); return "" },
			End:     func(w W, t Target) { w.Overload(t.Host, 1) },
			Level:   true,
		},
	}
}

// linkFaults returns the scenario directives for network faults: partitions, delays, and stalled, broken or half-open
// connections. In each row, On injects the fault into the direction from t.Host to t.Peer and returns "" for success,
// and End undoes it. Ends lists the faults that a repairing directive ends. Level marks a setting, which changes
// nothing if it is repeated.
func linkFaults[W World]() []Row[W] {
	return []Row[W]{
		{
			Usage:   "TIME cut A->B[,C<->D] or cut A,B | C [for=SPAN]",
			Effects: SilencesLink,
			Text:    "Partitions the network on these links or between these groups (also: partition).",
			On:      func(w W, _ *Directive, t Target) string { w.Cut(t.Host, t.Peer); return "" },
			End:     func(w W, t Target) { w.Mend(t.Host, t.Peer) },
			Level:   true,
		},
		{
			Usage: "TIME heal [A->B] or heal A,B | C",
			Text:  "Ends cut, slow and stall: on the links, between the groups, everywhere.",
			Ends:  "cut slow stall",
		},
		{
			Usage:   "TIME slow A->B by=SPAN [for=SPAN]",
			Effects: Delays,
			Text:    "Messages take this much longer; 0s ends it.",
			On:      func(w W, d *Directive, t Target) string { w.Slow(t.Host, t.Peer, d.Span); return "" },
			End:     func(w W, t Target) { w.Slow(t.Host, t.Peer, 0) },
			Level:   true,
		},
		{
			Usage:   "TIME stall A->B [for=SPAN]",
			Effects: SilencesLink,
			Text:    "Existing connections stop delivering, and neither end is told.",
			On:      func(w W, _ *Directive, t Target) string { w.Stall(t.Host, t.Peer); return "" },
			End:     func(w W, t Target) { w.Unstall(t.Host, t.Peer) },
		},
		{
			Usage: "TIME unstall A->B",
			Text:  "Lets stalled connections deliver again.",
			Ends:  "stall",
		},
		{
			Usage:   "TIME break A<->B",
			Effects: BreaksConnections,
			Text:    "The connections break and both ends are told.",
			On:      func(w W, _ *Directive, t Target) string { w.Break(t.Host, t.Peer); return "" },
		},
		{
			Usage:   "TIME half-open A->B",
			Effects: BreaksOneEnd,
			Text:    "A's ends of the connections to B break; B is told nothing.",
			On:      func(w W, _ *Directive, t Target) string { w.HalfOpen(t.Host, t.Peer); return "" },
		},
	}
}

// Wipe returns the scenario directive that erases the disks of hosts, crashing and restarting those that are running.
// nodes is the placeholder for its targets in the syntax line, such as ROUTERS.
func Wipe[W World](nodes string) Row[W] {
	return Row[W]{
		Usage:   Usage("TIME wipe " + nodes + " [for=SPAN]"),
		Effects: KillsProcess,
		Text:    "Erases the hosts' disks. A running host is killed first, and restarts at once or after for=.",
		On: func(w W, d *Directive, t Target) string {
			up := w.Up(t.Host)
			if up {
				w.Crash(t.Host)
			}
			w.Wipe(t.Host)
			// With for=, the timeline restarts the host when that time is over (see Starts).
			if up && d.For == 0 {
				w.Start(t.Host)
			}
			return ""
		},
		Starts: true,
	}
}

// CanonicalVerb returns the verb that a word in a scenario stands for: cut for its synonym partition, and otherwise the
// word itself. Parsers store the canonical verb, so printed and saved scenarios never contain a synonym.
func CanonicalVerb(word string) string {
	if word == "partition" {
		return "cut"
	}
	return word
}
