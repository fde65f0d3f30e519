package desk

import "testing"

func ConcurrentHooks(*testing.T) *Hooks { return new(Hooks) }
