package gotest

import "testing"

func TestRunIsAloneOnlyIfNoOtherOverlapsIt(t *testing.T) {
	p := &Package{}
	firstAlone, unlockFirst := p.lockDir(false)
	if !firstAlone() {
		t.Error("the first run is not alone")
	}
	secondAlone, unlockSecond := p.lockDir(false)
	if secondAlone() {
		t.Error("a run that begins during another is alone")
	}
	unlockSecond()
	if firstAlone() {
		t.Error("a run is alone although another has begun and ended meanwhile")
	}
	unlockFirst()
	thirdAlone, unlockThird := p.lockDir(false)
	defer unlockThird()
	if !thirdAlone() {
		t.Error("a run that begins after all others have ended is not alone")
	}
}
