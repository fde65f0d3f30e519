package attribution

import (
	"slices"
	"strings"

	"gyre/model"
	"gyre/scenarios/plan"
)

// A Bug is something to which violations are attributed.
type Bug struct {
	Name  string // S11 or B24
	Title string // what goes wrong, in one line
	// Known is why the release may have the bug. It is empty for a regression.
	Known string
}

// A suspect is a documented bug of the newest release that has a fix.
type suspect struct {
	id     model.Suspect
	breaks string // the properties that the bug can violate, separated by spaces
	title  string
}

// Groups of properties that one kind of failure violates.
const (
	missing     = "converges no-missing agree reachable"
	leftOver    = "converges no-orphan no-duplicate"
	staleAnswer = "session-reads linearizable"
	delayed     = "reachable no-stuck"
	storm       = "no-storm no-missing converges " + delayed // endless deletes fill the limiter, so creates wait too
)

// suspects lists the bugs that docs/openziti/open-bugs.md documents. If several fixes remove a violation, the first
// one counts, so narrow fixes come before those that include them.
var suspects = []suspect{
	{79, "same-values reachable", "a router holds back updates for ever, because the answer to a create was lost"},
	{4, missing + " same-values", "a router considers a terminator created when a controller asks whether it hosts it"},
	{12, missing + " " + staleAnswer, "a controller confirms a failed create, because its stale copy has the row"},
	{65, staleAnswer, "a new leader confirms a terminator before it has applied its log"},
	{42, staleAnswer, "a leader that is behind its log confirms a terminator that is gone"},
	{16, missing + " no-storm", "a router checks too early whether the leader is back, and so does not notice it"},
	{32, missing + " " + staleAnswer, "a follower confirms a program's terminator that is gone"},
	{68, delayed, "a program's create waits for minutes after a follower has tried to update a row that is gone"},
	{69, missing + " " + leftOver, "a follower that cannot write refuses a program's terminator that exists"},
	{2, missing + " no-storm no-stuck", "a router believes a deposed leader, whose announcement has come last"},
	{3, missing, "a router never recreates a terminator that an operator has deleted"},
	{55, missing + " stays-converged linearizable no-spin", "one program's lost permission ends the binds of others"},
	{81, "stays-converged no-spin " + leftOver, "a follower refuses a repeated create whose row it has yet to apply"},
	{57, "no-spin", "a validation establishes a program's terminator, and the router does not tell the program"},
	{45, "no-spin", "late copies of a forwarded create bring a deleted terminator back"},
	{56, delayed + " no-spin", "a router repeats a forwarded create at once, although the leader still has it"},
	{48, missing + " no-stuck", "a program keeps a session that only a removed controller knew (withdrawn)"},
	{64, storm + " " + leftOver, "a refused delete of a program's terminator is sent again at once"},
	{11, storm + " " + leftOver, "a refused delete is sent again at once"},
	{67, leftOver + " " + delayed, "the removal of a program's terminator waits for minutes if its channel is lost"},
	{53, leftOver, "a router forgets a program's terminator that is no longer confirmed, and leaves its row"},
	{62, leftOver, "a removal overtakes its create, or drops out of the queue"},
	{5, leftOver, "a new leader does not know which terminators are still to be validated"},
	{6, leftOver, "a restarted router makes new ids, and its old terminators stay"},
	{43, leftOver, "nobody validates the terminators of a router that is connected only to followers"},
	{35, "stays-converged no-spin " + staleAnswer, "a new leader resets a router to older policies"},
	{31, "linearizable", "editing a service takes its terminators away for two seconds"},
	{36, "linearizable", "a router that starts without its ids loses its terminators for a moment"},
	{66, storm + " no-spin",
		"the delete of a program's terminator never ends if its answer takes longer than its timeout"},
	{37, storm + " no-spin", "a delete whose answer takes longer than its timeout never ends"},
	{33, delayed, "a router is not told when an edge-router policy allows its create"},
	{19, delayed, "a create waits for minutes because its controller did not know the service"},
	{9, delayed, "a create waits for minutes after a failed write"},
	{15, delayed, "a create that was lost with its connection waits for minutes"},
	{14, delayed, "a create that finds no controller waits for the next full minute"},
	{1, delayed, "a router sends its creates to a leader that is dead"},
	{34, delayed, "a create that gets no answer waits for minutes"},
	{38, delayed, "a router sends few creates at a time, long after the controllers were busy"},
	{27, delayed, "an abandoned create counts toward a router's limit on concurrent requests for up to a minute"},
	{39, delayed, "a controller drops changes of policy that wait for a full send queue (withdrawn)"},
	{30, delayed, "a delete that found no controller keeps waiting after one is back"},
	{40, missing + " no-storm", "a program cannot host, because a controller offers it only routers connected to itself"},
	{44, missing, "a program that has lost its permission to host does not host again when that is restored"},
	{46, "no-storm " + delayed, "a router ignores the leader, because a restarted follower's list of members seems newer"},
	{41, "no-storm", "a program repeats a refused bind at once"},
	{47, missing, "a program keeps asking a controller that has left the cluster"},
	{49, "reachable", "a program waits for minutes before it dials a router or a controller that is back"},
	{50, storm + " " + leftOver, "with one worker, forwarded writes time out in the leader's queue (withdrawn)"},
	{51, missing, "a router deletes the terminator of a silent program, and does not tell it"},
	{82, missing, "a program with ziti-sdk-jvm does not notice that its channel to a router is dead"},
	{52, storm, "a router keeps sending its writes to a controller that is cut off from the leader"},
	{54, missing, "a controller that has not seen a new permission keeps refusing it"},
	{58, missing + " no-storm no-stuck", "a follower's old list of members makes a router drop the leader"},
	{59, missing, "a router never dials a standalone controller again after it has closed a silent channel"},
	{60, missing, "a leader that has started from a snapshot sends an old list of members"},
	{80, missing + " " + leftOver, "a router that cannot reach the leader keeps a controller that has been removed"},
	{61, delayed, "a takeover loses a create that has not been sent yet"},
	{83, delayed, "the creates that need a missing controller hold up those of other programs"},
	{84, storm + " no-spin",
		"programs give their binds up after a minute, and so keep a slow leader from catching up"},
	{85, "no-spin", "a router keeps closing a slow control channel, and has its rows written after each reconnect"},
	{63, "reachable", "a controller keeps choosing a terminator that is being closed"},
	{73, "same-values", "a router loses a program's update of the cost or precedence"},
	{74, "same-values reachable", "a terminator that a bind takes over keeps the old cost, precedence and key"},
	{75, "same-values", "a router creates a terminator again without the cost and precedence of its health check"},
	{77, "same-values", "a restarted router's terminator keeps the precedence that an earlier health check has set"},
	{78, "same-values no-spin", "an older update of a terminator is written last, and nobody notices"},
}

// sharedIdentity is the bug of two routers with one identity. Its fix also acts after any half-open connection, so it
// names only the failures of scenarios with twins.
var sharedIdentity = suspect{24, "", "two routers with one identity delete each other's terminators"}

// suspectsFor returns the suspects that can violate a property in a scenario, the preferred name first.
func suspectsFor(p *plan.Plan, property string) (list []suspect) {
	if len(p.Twins) > 0 {
		list = append(list, sharedIdentity)
	}
	for _, s := range suspects {
		if slices.Contains(strings.Fields(s.breaks), property) {
			list = append(list, s)
		}
	}
	return list
}

// CanBreak reports whether a bug is documented to violate a property.
func CanBreak(bug, property string) bool {
	return slices.ContainsFunc(suspects, func(s suspect) bool {
		return s.id.String() == bug && slices.Contains(strings.Fields(s.breaks), property)
	})
}

// broaderFixes returns the fixes that can act in the place of that of s.
func (s suspect) broaderFixes() (fixes []model.Switches) {
	byNarrow := map[model.Suspect][]model.Suspect{12: {3}, 19: {54}, 33: {54}, 45: {56, 37}, 57: {4, 84}, 79: {4}}
	for _, broader := range byNarrow[s.id] {
		fixes = append(fixes, model.SwitchesOf(broader))
	}
	return fixes
}

// followUps returns the fixes of the bugs that OpenZiti's fix of s has brought. They act only together with that.
func (s suspect) followUps() (fixes model.Switches) {
	for _, later := range map[model.Suspect][]model.Suspect{32: {68, 69}, 66: {67}}[s.id] {
		fixes = fixes.With(later)
	}
	return fixes
}

// Named returns the bug with a name, or the zero Bug if there is none. The name may be that of a documented bug of
// OpenZiti (a suspect), of a limit of its design, of a fault of an SDK, or of a bug that the model can switch on.
func Named(name string) Bug {
	if name == "" {
		return Bug{}
	}
	for _, s := range append(slices.Clip(suspects), sharedIdentity) {
		if s.id.String() == name {
			return Bug{Name: name, Title: s.title,
				Known: "the release is documented to have it, in docs/openziti/open-bugs.md"}
		}
	}
	for _, limit := range limits {
		if limit.Name == name {
			return limit
		}
	}
	for _, row := range model.ClientCatalogue() {
		if row.ID == name {
			return Bug{Name: name, Title: "a program " + row.What, Known: "its SDK has this fault: " + row.Versions}
		}
	}
	if IsCatalogued(name) {
		return Bug{Name: name, Title: titles[name]}
	}
	for _, row := range model.SwitchTable(model.UpstreamFix) {
		if row.Name == name {
			return Bug{Name: name, Title: "a part of a fix: " + row.What}
		}
	}
	return Bug{}
}
