package staleread

import (
	"errors"
	"fmt"
	"testing"

	"gyre/sim"
	"gyre/simtest"
	"gyre/simtest/raftkv"
)

func TestReconciler(t *testing.T) {
	simtest.Test(t, simtest.Config{}, func(b *simtest.Bed[raftkv.Message]) {
		store := raftkv.Add(b, "s1", "s2", "s3")
		b.AddProcess("reconciler", func(p *simtest.Process[raftkv.Message]) {
			kv, mine := store.Client(p), raftkv.Response{} // mine is the row after the latest write.
			written := func(r raftkv.Response, err error) {
				if err == nil || errors.Is(err, raftkv.ErrConflict) {
					mine = r
				}
			}
			p.Every(2*sim.Second, func() {
				kv.At("s3").GetStale("row", func(seen raftkv.Response, err error) {
					switch {
					case mine.Value == "": // Create the row.
						kv.CompareAndSwap("row", 0, fmt.Sprint("id", mine.Revision), written)
					case seen.Revision < mine.Revision: // The replica is behind, so its answer says nothing.
					case err == nil && seen.Value != mine.Value: // The row seems to be wrong, so delete it.
						kv.CompareAndDelete("row", mine.ModRevision, written)
					}
				})
			})
		})
		b.Stable("the row", func() (value, wanted any) { return store.Values(), nil })
	})
}
