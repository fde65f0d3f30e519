package specs_test

import (
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"frameworks/cache"
)

func TestSpecs(t *testing.T) {
	RegisterFailHandler(Fail)
	RunSpecs(t, "Suite")
}

var _ = Describe("Cache", Label("quick"), func() {
	It("sleeps in the kernel", func() { Expect(cache.KernelSleep()).To(BeNumerically(">", time.Millisecond)) })
	DescribeTable("loads", func(most int) { Expect(cache.Loads()).To(BeNumerically("<=", most)) },
		Entry("100% [once]", 1), Entry("100% [once] or twice", 2))
	Context("in order", Ordered, func() {
		want := 0
		It("opens", func() { want = 1 })
		It("loads", func() { Expect(cache.Loads()).To(Equal(want)) })
		It("closes", func() {})
	})
	It("panics", func() {
		c := make(chan int)
		cache.Twice(func() { close(c) })
	})
})
