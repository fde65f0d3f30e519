package search

import (
	"testing"

	"gyre/internal/testkit/endtoend"
)

func TestMain(m *testing.M) { endtoend.Main(m) }
