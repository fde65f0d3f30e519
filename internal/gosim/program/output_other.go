//go:build !linux

package program

import "os"

// freePrefix does nothing off Linux, where no programs run.
func freePrefix(*os.File, int64) {}

// writeWithoutBlocking does nothing off Linux, where no programs run.
func writeWithoutBlocking(*os.File, string) {}
