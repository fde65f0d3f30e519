package runtime

// gyreLookupSwitch returns the next field of the switch that the replayed schedule lists for gp's current operation, or
// 0 if there is none. That field encodes the choice, usually as the ID of the goroutine to run.
func gyreLookupSwitch(shared *gyreSharedMem, gp *g) uint32 {
	gyreLogChoicePoint(gp)
	if s := gyreFindSwitch(shared, gp.gyreID, gp.gyreOps); s != nil {
		return s.next
	}
	return 0
}

// gyreFindSwitch returns the entry of the replayed schedule for an operation of a goroutine, or nil. The list is
// sorted, so this is a binary search.
func gyreFindSwitch(shared *gyreSharedMem, goroutine, operation uint32) *gyreSwitch {
	from, to := uint64(0), shared.listLen
	for from < to {
		i := (from + to) / 2
		s := &shared.list[i]
		switch {
		case s.goroutine == goroutine && s.operation == operation:
			return s
		case s.goroutine < goroutine || s.goroutine == goroutine && s.operation < operation:
			from = i + 1
		default:
			to = i
		}
	}
	return nil
}

// gyreRecordSwitch records a deviation from the default schedule: next runs after gp, where byDefault would have. A
// replay that is no part of a search also describes gp and next for the failure report.
func gyreRecordSwitch(gp, next, byDefault *g) {
	shared := gyre.shared
	choice := next.gyreID
	if gp.gyreHeld {
		choice = gyreHold
	}
	if shared.recordLen < gyreListMax {
		shared.record[shared.recordLen] = gyreSwitch{gp.gyreID, gp.gyreOps, choice, byDefault.gyreID}
	}
	shared.recordLen++
	shared.lastSwitchAt = shared.points
	if shared.replay != 0 && shared.driverFD == 0 {
		gyreDescribeSwitch(gp, next)
	}
}
