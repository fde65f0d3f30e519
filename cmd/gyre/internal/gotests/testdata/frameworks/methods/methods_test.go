package methods

import (
	"testing"
	"time"

	"github.com/stretchr/testify/suite"

	"frameworks/cache"
)

type Cache struct{ suite.Suite }

func TestCache(t *testing.T) { suite.Run(t, new(Cache)) }

func (s *Cache) TestKernel()    { s.Greater(cache.KernelSleep(), time.Millisecond) }
func (s *Cache) TestLoad()      { s.Require().Equal(1, cache.Loads()) }
func (s *Cache) TestLoadAgain() { s.Positive(cache.Loads()) }
