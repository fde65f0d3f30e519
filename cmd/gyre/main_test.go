package main

import (
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
)

func TestMain(m *testing.M) { cmdtest.Main(m) }
