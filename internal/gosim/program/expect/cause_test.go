package expect

import (
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/check"
)

func TestCauseHasNoCredential(t *testing.T) {
	c := CauseOf(&scenario.Plan{}, &Violation{Property: "no-crash", Text: "cannot reach postgres://app:horse@db"})
	check.Equal(t, "message", c.Message, "cannot reach postgres://app:***@db")
}
