package diagnose

import "testing"

func TestLineAfterLoggedStackIsKept(t *testing.T) {
	const frame = "m.f()\n\t/m/a.go:1 +0x1\n"
	text, stacks := SplitStacks("goroutine 8 [running]:\n" + frame + "...9 frames elided...\n" + frame + "next\n\tline\n")
	if text != "next\n\tline" || len(stacks) != 1 || len(stacks[0].frames) != 2 {
		t.Errorf("%q, %+v", text, stacks)
	}
}
