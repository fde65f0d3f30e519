// Package gyre is the root of Gyre: deterministic simulation testing for Go. It is used through the command in
// cmd/gyre or through these packages:
//
//	simtest    tests state machines of your own, in go test
//	gyretest   tests a hosting algorithm of your own in the model of OpenZiti
//	scenarios  runs, generates and shrinks scenarios of that model
//	sim        the simulator on which these are built
package gyre
