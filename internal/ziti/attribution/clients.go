package attribution

import "gyre/model"

// clientFaults names the faults of the scenario's programs without which the property holds. Only the faults that a
// program's version is documented to have are simulated, so all of them are known. The bugs of the release are fixed
// in these trials, because they have been ruled out as the only cause.
func (e *experiment) clientFaults(property string) (names []string) {
	var key trialKey
	for _, program := range e.failed.Plan.SDKs {
		if client, err := model.ParseClient(program.Client); err == nil {
			key.clientFixes |= client.Faults
		}
	}
	if key.clientFixes == 0 {
		return nil
	}
	key, ok := e.holdsWithSomeFixSet(property, key)
	if !ok {
		return nil
	}
	for _, row := range model.ClientCatalogue() {
		if !key.clientFixes.Has(row.Fault) {
			continue
		}
		fewer := key
		fewer.clientFixes &^= 1 << row.Fault
		if e.holds(property, fewer) {
			key = fewer
		} else {
			names = append(names, row.ID)
		}
	}
	return names
}
