package runreport

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/checker/outage"
	"gyre/internal/cli"
	"gyre/scenarios/play"
)

// hostsShown is how many hosts of an unreachable service are named.
const hostsShown = 3

// printOutages explains why clients cannot reach a service at the end of a run. Runs with the same causes share
// one explanation.
func (r *Report) printOutages() {
	var texts, reasons []string
	algorithmsByReason := map[string][]string{}
	for _, o := range slices.Concat(r.Runs, r.Others) {
		for _, s := range play.Outages(o.Outcome) {
			name, reason := o.Names.Services[s.Service], ""
			for _, h := range s.Hosts { // reason is only a key that is equal for equal causes and remedies
				reason += h.Host + h.Ends + h.Played + h.Cause
			}
			reason += name
			if algorithmsByReason[reason] == nil {
				reasons, texts = append(reasons, reason), append(texts, outageText(name, &s))
			}
			algorithmsByReason[reason] = append(algorithmsByReason[reason], o.Algorithm.Label())
		}
	}
	for i, reason := range reasons {
		fmt.Fprintf(r.W, "%s  in %s\n", texts[i], cli.Few(algorithmsByReason[reason]))
	}
	if len(texts) > 0 {
		fmt.Fprintln(r.W)
	}
}

// outageText formats the error that clients of a service get, and for the first few hosts the obstacle and its
// remedy.
func outageText(name string, s *outage.Service) string {
	text := "clients cannot reach " + name + ": service " + name + " " + s.Says + "\n"
	for i, h := range s.Hosts {
		if i == hostsShown {
			return text + fmt.Sprintf("  and %d more hosts\n", len(s.Hosts)-i)
		}
		line := fmt.Sprintf("%s, since %s: %s", h.Host, h.Since.Clock(), h.Why)
		if remedy := cmp.Or(h.Played, h.Ends); remedy != "" {
			line += "; remedy: " + remedy
		}
		text += "  " + cli.Hang(line, cli.Width(cli.PageWidth), 4)
	}
	return text
}
