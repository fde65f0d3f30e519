// Package wrapper hides Ginkgo from the tests.
package wrapper

import (
	"testing"

	g "github.com/onsi/ginkgo/v2"
)

func Run(t *testing.T) { g.RunSpecs(t, "Wrapped") }

func Spec(text string, holds func() bool) bool {
	return g.It(text, func() {
		if !holds() {
			g.Fail("it does not hold")
		}
	})
}
