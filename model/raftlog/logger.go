package raftlog

import "gyre/sim"

// discardLogger is the logger for etcd's raft. It prints nothing, and reports a panic of the library as a bug in
// Gyre.
type discardLogger struct{}

func (discardLogger) Debug(...any)            {}
func (discardLogger) Debugf(string, ...any)   {}
func (discardLogger) Info(...any)             {}
func (discardLogger) Infof(string, ...any)    {}
func (discardLogger) Warning(...any)          {}
func (discardLogger) Warningf(string, ...any) {}
func (discardLogger) Error(...any)            {}
func (discardLogger) Errorf(string, ...any)   {}

func (discardLogger) Fatal(v ...any)                 { sim.Assert(false, "raft: %v", v) }
func (discardLogger) Fatalf(format string, v ...any) { sim.Assert(false, "raft: "+format, v...) }
func (discardLogger) Panic(v ...any)                 { sim.Assert(false, "raft: %v", v) }
func (discardLogger) Panicf(format string, v ...any) { sim.Assert(false, "raft: "+format, v...) }
