package wrapped

import (
	"testing"

	"frameworks/cache"
	"frameworks/wrapper"
)

func TestWrapped(t *testing.T) { wrapper.Run(t) }

var _ = wrapper.Spec("loads", func() bool { return cache.Loads() > 0 })
var _ = wrapper.Spec("loads once", func() bool { return cache.Loads() == 1 })
