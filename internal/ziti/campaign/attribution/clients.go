package attribution

import "gyre/model"

// clientFaults returns the names of the bugs in the scenario's client programs that cause the violation of property. If
// only the neighbouring seeds fail because of a client, it returns the bug of the release that this seed has met.
//
// Only documented bugs of a client's version are simulated, so all of them are known. The bugs of the OpenZiti release
// are fixed in the trials, because they have been ruled out as the only cause.
func (e *experiment) clientFaults(property string) []string {
	// Begin with all bugs of all clients fixed.
	var key trialKey
	for _, program := range e.failed.Plan.SDKs {
		if client, err := model.ParseClient(program.Client); err == nil {
			key.clientFixes = key.clientFixes.Union(client.Switches())
		}
	}
	if key.clientFixes.Empty() {
		return nil
	}
	withReleaseFixed := trialKey{fixes: e.allFixes().fixes, clientFixes: key.clientFixes}
	if e.holdsForAllSeeds(property, withReleaseFixed) {
		if names := e.neededClientFixes(property, withReleaseFixed); names != nil {
			return names
		}
		if fix := e.singleFix(property, e.listedFixes(property), e.holds); !fix.Empty() {
			return fix.Names()
		}
	}
	// The release's fixes may hide the client's bug with this seed, by shifting its timing.
	if e.holdsForAllSeeds(property, key) {
		return e.neededClientFixes(property, key)
	}
	return nil
}

// neededClientFixes takes back one of the client fixes of key after another, and returns the names of those without
// which the property fails.
func (e *experiment) neededClientFixes(property string, key trialKey) (names []string) {
	for _, row := range model.ClientCatalogue() {
		if !key.clientFixes.Has(row.Fault) {
			continue
		}
		fewer := key
		fewer.clientFixes = key.clientFixes.Without(row.Fault)
		if e.holds(property, fewer) {
			key = fewer
		} else {
			names = append(names, row.ID)
		}
	}
	return names
}
