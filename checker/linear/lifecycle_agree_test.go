package linear

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/testkit/planted"
	"gyre/model"
	"gyre/sim"
)

// drawLifeCycle draws the steps of a router that mostly deletes a row only after a cause. Creates and deletes overlap
// with each other and with the edits, which arrive late, in lists, and more than once.
func drawLifeCycle(t *rapid.T) *script {
	s := scriptFor(config(2, 2))
	s.j.Record()
	var begun, rows []model.TermID
	take := func(from *[]model.TermID) model.TermID {
		i := rapid.IntRange(0, len(*from)-1).Draw(t, "which")
		id := (*from)[i]
		*from = slices.Delete(*from, i, i+1)
		return id
	}
	causes := 0 // since the last delete
	for n := range uint32(rapid.SampledFrom([]int{20, 60, 600}).Draw(t, "steps")) {
		switch step := rapid.IntRange(0, 15).Draw(t, "step"); {
		case step < 3 && len(begun) < 3 && len(rows) < 2:
			begun = append(begun, model.NewTermID(rtr1, 1, 1+n))
			s.enter(begun[len(begun)-1], model.Establishing)
		case step < 6 && len(begun) > 0:
			rows = append(rows, take(&begun))
			s.create(rows[len(rows)-1])
		case step < 9 && len(rows) > 0 && (causes > 0 || n%8 == 0):
			id := take(&rows)
			s.enter(id, model.Deleting)
			s.remove(id)
			causes = 0
		case step == 9 || step == 10:
			s.touch()
			causes++
		case step == 11:
			s.fault()
			causes++
		case step == 12:
			s.tell(ctl1, model.Msg{Kind: model.ChangeSet, Index: s.index - min(s.index, uint64(n%8))})
		case step == 13 && n%4 == 0:
			s.at(s.now/int64(sim.Second) + 100)
		case step == 14 && len(rows)+len(begun) > 0:
			s.enter(rapid.SampledFrom(slices.Concat(rows, begun)).Draw(t, "given up"), model.Deleting)
		case step == 15 && n%16 == 0:
			s.boot(rtr1)
		}
	}
	return s
}

// hasOverlappingCauses reports whether porcupine has to choose between two causes.
func hasOverlappingCauses(h *History) bool {
	causes := slices.DeleteFunc(slices.Clone(h.Ops), func(o Op) bool { return o.Act != actCause })
	for i := 1; i < len(causes); i++ {
		if causes[i].Call < causes[i-1].Return && causes[i-1].Call < causes[i].Return {
			return true
		}
	}
	return false
}

func TestRapidPorcupineAgreesOnLifeCycles(t *testing.T) {
	planted.FixSeed(t)
	planted.SetDefault(t, "rapid.checks", "400")
	withChoice := map[bool]int{} // by whether the history is illegal
	rapid.Check(t, func(t *rapid.T) {
		s := drawLifeCycle(t)
		found, rejected := s.j.LifeCycles(), s.j.record.VerifyLifeCycles()
		if found.Violated() != (rejected != nil) {
			t.Fatalf("porcupine finds it illegal: %t, but Gyre's check says: %s", rejected != nil, found.Text)
		}
		if rejected != nil && rejected.Contradiction().Check(Ordered, Steps) != Illegal {
			t.Fatal("porcupine does not reject the excerpt")
		}
		if all := s.j.record.lifeCycles; len(all) > 0 && hasOverlappingCauses(&all[0]) {
			withChoice[found.Violated()]++
		}
	})
	t.Logf("histories with overlapping causes: %d legal, %d illegal", withChoice[false], withChoice[true])
	if !t.Failed() && (withChoice[false] == 0 || withChoice[true] == 0) {
		t.Error("want both verdicts")
	}
}

// This test gives both forms of the specification any intervals, which runs produce only in part.
func TestRapidFastLifeCycleFindsAnOrderIfThereIsOne(t *testing.T) {
	planted.FixSeed(t)
	planted.SetDefault(t, "rapid.checks", "1000")
	verdicts := map[Ruling]int{}
	rapid.Check(t, func(t *rapid.T) {
		var x lifeCycle
		h, isLegal := History{Register: lifeCycleRegister}, true
		var rows []int64
		for now := range int64(rapid.IntRange(4, 30).Draw(t, "steps")) {
			o := Op{Known: true, Call: now + 1, Return: now + 1}
			switch step := rapid.IntRange(0, 3).Draw(t, "step"); {
			case step == 0 && len(x.open) < 4:
				c := cause{Mark: Mark{At: o.Call}}
				x.open = slices.Insert(x.open, rapid.IntRange(0, len(x.open)).Draw(t, "returns as"), openCause{cause: c})
				h.Ops = append(h.Ops, c.operation())
			case step == 1 && len(x.open) > 0:
				h.Ops[slices.IndexFunc(h.Ops, func(o Op) bool { return o.cause == x.open[0].cause })].Return = o.Call
				x.returnFirst(1, o.Call)
			case step == 2 || len(rows) == 0:
				o.Act, o.since = actCreate, o.Call
				h.Ops, rows = append(h.Ops, o), append(rows, o.since)
			default:
				i := rapid.IntRange(0, len(rows)-1).Draw(t, "row")
				o.Act, o.since = actRemove, rows[i]
				h.Ops, rows = append(h.Ops, o), slices.Delete(rows, i, i+1)
				isLegal = x.remove(o.since, o.Call) && isLegal
			}
		}
		ruling := h.Check(Ordered, Steps)
		verdicts[ruling]++
		if ruling == Undecided || isLegal != (ruling == Legal) {
			t.Fatalf("porcupine finds it %s, and the fast form legal: %t", ruling, isLegal)
		}
	})
	if !t.Failed() && (verdicts[Legal] == 0 || verdicts[Illegal] == 0) {
		t.Errorf("the verdicts are %v, want both", verdicts)
	}
}
