// Gyre is a deterministic simulation testing tool for Go. It runs Go tests, Go programs and a model of OpenZiti in
// virtual time, injects faults, and reproduces each failure from its seed. Run gyre help for the list of commands.
package main

import "gyre/cmd/gyre/internal/root"

func main() { root.Main() }
