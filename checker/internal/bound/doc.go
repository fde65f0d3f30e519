// Package bound computes from a cluster's timeouts how long its recovery may take.
//
// A deadline is the sum of the timeouts that can follow one another. The verdict prints that sum. A missed deadline is
// the weakest proof. The runner can therefore continue the run to 4 and to 16 times the deadline and ask again
// (Reconfirm): if the problem is over by then, the system was slow and not stuck. The runner can also replay the run
// from the last outside event on with other random numbers (Forked). If the violation remains in all of these runs,
// the rung becomes statistical.
package bound
