package attribution

import "gyre/model"

// clientFaults returns the names of the bugs in the scenario's client programs that cause the violation of property.
// ok is false if fixing all of them does not make it hold for all seeds. If ok is true and there are no names, only the
// neighbouring seeds fail because of a client.
//
// Only documented bugs of a client's version are simulated, so all of them are known. The bugs of the OpenZiti release
// are fixed in the trials, because they have been ruled out as the only cause.
func (e *experiment) clientFaults(property string) (names []string, ok bool) {
	// Begin with all bugs of all clients fixed.
	var key trialKey
	for _, program := range e.failed.Plan.SDKs {
		if client, err := model.ParseClient(program.Client); err == nil {
			key.clientFixes = key.clientFixes.Union(client.Switches())
		}
	}
	if key.clientFixes.Empty() {
		return nil, false
	}
	key, ok = e.holdsWithSomeFixSet(property, key)
	if !ok {
		return nil, false
	}
	// Take back one fix after another. If the property then fails, that bug is a cause, and stays fixed.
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
	return names, true
}
