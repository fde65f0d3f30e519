// Package lease is an example for package simtest: leader election with a lease. Candidates acquire and renew a lease
// at an API server, as client-go's leaderelection does. The leader writes to a store.
//
// A lease tells who led when it was last read. A leader that pauses for a while, for instance for garbage collection or
// because its machine is suspended, continues where it was, and may write once more although another one leads by now.
// The same happens if a message takes long. client-go warns about this in the first sentence of its documentation. The
// remedy is a fencing token: each write has the number of the leadership, and the store refuses a write with a number
// lower than the highest it has seen.
package lease
