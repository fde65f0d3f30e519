package scenario

import "slices"

// suggestVerb returns the directive that the user probably intended by an unknown word: one for which the word is a
// common synonym, or one that is a single typo away. It returns "" if none of knownVerbs fits.
func suggestVerb(word string, knownVerbs []string) string {
	for verb, synonyms := range map[string][]string{
		"crash":      {"kill", "kill9", "sigkill", "die", "restart", "reboot", "fail"},
		"unplug":     {"poweroff", "power-off", "powerfail", "power-loss"},
		"stop":       {"terminate", "term", "sigterm", "shutdown", "quit", "end"},
		"pause":      {"freeze", "suspend", "sigstop", "hang", "sleep"},
		"cut":        {"partition", "isolate", "disconnect", "drop", "split", "block"},
		"heal":       {"mend", "repair", "reconnect", "join"},
		"slow":       {"delay", "latency", "lag"},
		"break":      {"reset", "close"},
		"skew":       {"clock", "time"},
		"full-disk":  {"disk-full", "enospc", "fill"},
		"wipe":       {"erase", "delete", "format"},
		"wrong-bits": {"corrupt", "bitrot", "flip"},
		"tell":       {"type", "send", "say"},
	} {
		if slices.Contains(synonyms, word) && slices.Contains(knownVerbs, verb) {
			return verb
		}
	}
	for _, verb := range knownVerbs {
		if oneTypoApart(word, verb) {
			return verb
		}
	}
	return ""
}

// oneTypoApart reports whether a and b differ by exactly one insertion, deletion, substitution or swap of adjacent
// letters.
func oneTypoApart(a, b string) bool {
	// Skip the common prefix, so that the typo is at the first letter.
	start := 0
	for start < min(len(a), len(b)) && a[start] == b[start] {
		start++
	}
	a, b = a[start:], b[start:]
	switch {
	case len(a) == len(b)+1:
		return a[1:] == b
	case len(b) == len(a)+1:
		return b[1:] == a
	case len(a) != len(b) || a == "":
		return false
	}
	substituted := a[1:] == b[1:]
	swapped := len(a) > 1 && a[0] == b[1] && a[1] == b[0] && a[2:] == b[2:]
	return substituted || swapped
}
