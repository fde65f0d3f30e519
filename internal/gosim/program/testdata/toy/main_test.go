package main

import (
	"testing"
	"testing/synctest"
)

func TestStress(t *testing.T) { synctest.Test(t, func(*testing.T) { stress(nil) }) }
