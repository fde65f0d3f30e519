package known

import (
	"strings"

	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/zitibase/facts"
)

// inspection is the bug that makes routers delete the terminators of programs.
var inspection = Bug{
	Name: "B38", Scenario: "sdk-inspect", Release: "ziti-2.1.0+B38",
	Why: "The router asks the program whether it still listens and does not understand the answer of its SDK: " +
		`"post-create inspect: timed out waiting for response, closing terminator" (ziti#4011).`,
	Versions: versions("B38") + " SDK: " + versions("answers-old-way"),
	Until:    "update the SDK of the program, or the routers.",
}

// rehostAdvice tells how to make a router recreate a terminator that it believes to exist. The router compares a
// service's hosting configuration, not its tags.
const rehostAdvice = "change the host configuration of the service, or take its service policy of type Bind from the " +
	"router and give it back."

// causes lists the likely causes of missing or orphaned terminators, the most certain first. Quotations are from
// OpenZiti's logs.
var causes = []struct {
	fits func(f *oscillation.Finding) bool
	bug  Bug
}{
	{deletedByInspection, inspection},
	{func(f *oscillation.Finding) bool { return f.Failure == oscillation.BindRefused }, Bug{
		Why: "The program may host the service, and no router takes it: the edge router policy of its identity or the " +
			`service edge router policy is missing ("invalid edge router for session").`,
		Until: "ziti edge policy-advisor identities IDENTITY SERVICE says which policy is missing.",
	}},
	{func(f *oscillation.Finding) bool {
		return stillMissing(f) && f.Host != f.Router && f.Before == oscillation.Leadership
	}, Bug{
		Name: "B52", Scenario: "dead-session", Release: "ziti-2.1.0+B47+B52",
		Why: "The session of the program ended with its controller, and the SDK does not learn of it. It binds with the " +
			`old session and logs "established listener" over and over.`,
		Versions: "programs with sdk-golang: " + versions("B52"),
		Until:    "restart the program.",
	}},
	{func(f *oscillation.Finding) bool {
		operator := stillMissing(f) && f.Router != "" && f.Deletes == nil
		return operator && f.Host == f.Router && mayHave("S03", f.Version)
	}, Bug{
		Name: "S03", Scenario: "scenarios/suspects/S03-deleted-for-ever.txt", Release: "ziti-2.1.0",
		Why:      "The router does not learn that an operator deleted its terminator.",
		Versions: versions("S03"),
		Until:    rehostAdvice,
	}},
	{func(f *oscillation.Finding) bool {
		return stillMissing(f) && f.Host == f.Router && f.Deletes != nil && mayHave("stale-yes", f.Version)
	}, Bug{
		Name: "B26", Scenario: "stale-yes", Release: "ziti-1.4.0",
		Why:      "A controller with old data told the router that the terminator exists.",
		Versions: versions("stale-yes"),
		Until:    rehostAdvice,
	}},
	{func(f *oscillation.Finding) bool {
		return f.Verdict.Property == oscillation.NoOrphan && f.Host == f.Router && mayHave("B28", f.Version)
	}, Bug{
		Name: "B28", Scenario: "new-ids", Release: "ziti-2.1.0",
		Why:      "The router forgot the ids of its terminators when it restarted, and generated new ones.",
		Versions: versions("B28"),
		Until:    "restart the router once more, when all controllers are up.",
	}},
	{func(f *oscillation.Finding) bool { return stillMissing(f) && f.Offline() && f.Asked != "" }, Bug{
		General: true,
		Why: "The routers of its terminators are connected to other controllers, but not to the one that the client's " +
			"router asks.",
		Until: "check their logs for why they do not reach that controller. Restart them if they do not try.",
	}},
	{func(f *oscillation.Finding) bool { return stillMissing(f) && f.Offline() }, Bug{
		General: true,
		Why: "The routers of its terminators do not run, or do not reach the controllers. The programs behind them may " +
			"be fine.",
		Until: "start the routers. If they run, their logs say why they do not connect.",
	}},
	{func(f *oscillation.Finding) bool { return stillMissing(f) && f.Router == "" }, Bug{
		General: true,
		Why:     "No router and no program hosts the service: none runs, is connected and is allowed to.",
		Until: "ziti edge policy-advisor services SERVICE says who may host it and what is missing. If nothing is, restart " +
			"the program that should host it.",
	}},
}

// Explain returns the likely cause of a terminator that is missing or left over, or nil.
func Explain(f *oscillation.Finding) *Bug {
	for i := range causes {
		if causes[i].fits(f) {
			return &causes[i].bug
		}
	}
	return nil
}

func stillMissing(f *oscillation.Finding) bool {
	return f.Going && f.Verdict.Property == oscillation.NoMissing
}

// deletedByInspection reports whether the router may have deleted the terminator after a failed post-create
// inspection (B38).
func deletedByInspection(f *oscillation.Finding) bool {
	sdk, version, _ := strings.Cut(f.SDK, " ")
	return stillMissing(f) && f.FitsFailedInspection() && mayHave("B38", f.Version) &&
		(f.SDK == "" || strings.Contains(sdk, "golang") && mayHave("answers-old-way", version))
}

// mayHave reports whether a version may have the fact with this id. An unknown version may.
func mayHave(id, version string) bool {
	f := facts.Of(id)
	return facts.Numbers(version) == nil || f.Has(version)
}

func versions(id string) string {
	f := facts.Of(id)
	return f.Versions()
}
