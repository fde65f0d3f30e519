package runreport

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// printClientFault prints which bugs of client SDKs, if any, explain a failure. It diagnoses only the last run
// that violates a property.
func (r *Report) printClientFault() {
	runs := slices.Clone(r.Runs)
	for _, v := range r.Versions {
		// When versions are compared, also consider the run of each without the setting ha.enabled, whose index is v.Off.
		runs = append(runs, r.all()[v.Off])
	}
	for _, o := range slices.Backward(runs) {
		if Summarize(o.Outcome, r.mainProperty()).Main.Status == verdict.Violated {
			for _, text := range r.diagnoseClients(o) {
				r.printRemark("client", PlainVersions(text))
			}
			return
		}
	}
}

// diagnoseClients finds the bugs of client SDKs that cause a run's violation, and returns a sentence for each.
func (r *Report) diagnoseClients(o Run) []string {
	main := Summarize(o.Outcome, r.mainProperty()).Main
	if main.Status != verdict.Violated {
		return nil
	}
	var list []string
	for _, c := range doubt.ClientsIn(r.Plan) {
		list = append(list, r.diagnoseClient(o, main.Property, c)...)
	}
	return list
}

// diagnoseClient finds out by reruns whether bugs of the client c make run o violate the property, and says so in
// sentences. It first looks for a newer version of the client with which the property holds. If there is none, it tries
// fixing each bug that is still unfixed upstream.
func (r *Report) diagnoseClient(o Run, property string, c model.Client) []string {
	// holdsWith reruns the scenario with the named client in place of c, and with the given set of bugs fixed.
	holdsWith := func(client string, fixed ...model.Switch) bool {
		options := play.Options{
			Algorithm: o.Algorithm, Set: r.Plan.SettingsFor(o.Algorithm.Version, r.Set...), Seed: &o.Seed, NoDigest: true,
			Supposed: play.Supposed{Fixed: model.SwitchesOf(fixed...)},
		}
		again := judge.Case{Plan: replaceClient(r.Plan, c.Name, client), Options: options}
		d, err := judge.Policy{Use: judge.Compare}.Judge(context.Background(), again)
		return err == nil && !d.Violates(property) && d.Outcome.Report.Verdict(property).Status == verdict.Holds
	}
	upgradeSuffices := func(n newerClient) bool { return holdsWith(n.name) }
	fixingSuffices := func(f model.ClientFaultInfo) bool { return holdsWith(c.Name, f.Fault) }

	newer := newerClients(c)
	if i := slices.IndexFunc(newer, upgradeSuffices); i >= 0 {
		what := describeCulprits(newer[i].faults, fixingSuffices)
		return []string{fmt.Sprintf("with %s %s holds. %s %s", newer[i].name, property, c.Name, what)}
	}
	var list []string
	for _, f := range model.ClientCatalogue() {
		fact := facts.Of(f.ID)
		simulatedInClient := c.Switches().Has(f.Fault) && !f.Lacking
		unfixedUpstream := simulatedInClient && fact.MendedFor(c.Program, c.Version) == ""
		if unfixedUpstream && fixingSuffices(f) {
			list = append(list, fmt.Sprintf("%s %s (%s). Without that %s holds, but no %s up to %s fixes it", c.Name, f.What,
				f.Issue, property, c.Program, facts.Read(c.Program).Stable))
		}
	}
	return list
}

// replaceClient returns a copy of the scenario p in which the applications that use the client from use the client to.
func replaceClient(p *plan.Plan, from, to string) *plan.Plan {
	p = p.Clone()
	for i := range p.SDKs {
		if p.SDKs[i].Client == from {
			p.SDKs[i].Client = to
		}
	}
	return p
}

// describeCulprits describes the bugs that one version of a client fixes. If fixing a single one of them is
// enough, it names only that one.
func describeCulprits(faults []model.ClientFaultInfo, enough func(model.ClientFaultInfo) bool) string {
	var all []string
	for _, f := range faults {
		what := fmt.Sprintf("%s (%s)", f.What, f.Issue)
		if len(faults) > 1 && enough(f) {
			return what
		}
		all = append(all, what)
	}
	return strings.Join(all, ", and ")
}

// newerClient is the first version of a client without some faults.
type newerClient struct {
	name   string
	faults []model.ClientFaultInfo
}

// newerClients returns the later versions of a client that fix at least one of its bugs, oldest first, each with
// the bugs that it fixes.
func newerClients(client model.Client) []newerClient {
	var list []newerClient
	for _, f := range model.ClientCatalogue() {
		fact := facts.Of(f.ID)
		if !client.Switches().Has(f.Fault) {
			continue
		}
		fixedIn := fact.MendedFor(client.Program, client.Version)
		if fixedIn == "" {
			continue
		}
		next := client.Program + "-" + strings.TrimPrefix(fixedIn, "v")
		i := slices.IndexFunc(list, func(n newerClient) bool { return n.name == next })
		if i < 0 {
			i = len(list)
			list = append(list, newerClient{name: next})
		}
		list[i].faults = append(list[i].faults, f)
	}
	// A name has the form PROGRAM-VERSION.
	version := func(c newerClient) string { return c.name[len(client.Program)+1:] }
	slices.SortFunc(list, func(a, b newerClient) int {
		return slices.Compare(facts.Numbers(version(a)), facts.Numbers(version(b)))
	})
	return list
}
