package store

import (
	"flag"
	"sync"
	"testing"
)

var greeting = flag.String("greeting", "hello", "what TestTable logs")

func TestLoad(t *testing.T) {
	var s Store
	var all sync.WaitGroup
	for range 2 {
		all.Go(func() { s.Load() })
	}
	all.Wait()
}

func TestTable(t *testing.T) {
	t.Run("a", func(t *testing.T) { t.Log(*greeting) })
	t.Run("b", func(t *testing.T) { t.Skip("not today") })
}

func TestLong(t *testing.T) {
	if testing.Short() {
		t.Skip("it is long")
	}
}
