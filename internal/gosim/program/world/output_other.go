//go:build !linux

package world

import "os"

// freePrefix does nothing off Linux, where no programs run.
func freePrefix(*os.File, int64) {}

// writeWithoutBlocking does nothing off Linux, where no programs run.
func writeWithoutBlocking(*os.File, string) {}
