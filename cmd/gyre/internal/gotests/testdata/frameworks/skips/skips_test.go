package skips

import (
	"net"
	"testing"

	. "github.com/onsi/ginkgo/v2"
)

func TestSuite(t *testing.T) { RunSpecs(t, "Suite") }

var _ = It("passes", func() {})

var _ = It("is not written", func() { Skip("later") })

var _ = It("needs a store", func() {
	if _, err := net.Dial("tcp", "127.0.0.1:5432"); err != nil {
		Skip("no store")
	}
})
