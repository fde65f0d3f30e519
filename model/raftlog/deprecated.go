package raftlog

import (
	"gyre/model"
	"gyre/sim"
)

// NewEtcd is the old name of New.
//
// Deprecated: use New.
func NewEtcd(self sim.NodeID, cfg *model.Config, host Host) Log { return New(self, cfg, host) }
