package scenario

import (
	"slices"

	"gyre/internal/cli"
)

// suggestVerb returns the directive that the user probably intended by an unknown word: one for which the word is a
// common synonym, or one that is spelled alike. It returns "" if none of knownVerbs fits.
func suggestVerb(word string, knownVerbs []string) string {
	for verb, synonyms := range map[string][]string{
		"crash":      {"kill", "kill9", "sigkill", "die", "restart", "reboot", "fail"},
		"unplug":     {"poweroff", "power-off", "powerfail", "power-loss"},
		"stop":       {"terminate", "term", "sigterm", "shutdown", "quit", "end"},
		"pause":      {"freeze", "suspend", "sigstop", "hang", "sleep"},
		"cut":        {"partition", "isolate", "disconnect", "drop", "split", "block"},
		"heal":       {"mend", "repair", "reconnect", "join"},
		"slow":       {"delay", "latency", "lag", "overload"},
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
	return cli.Closest(word, knownVerbs)
}
