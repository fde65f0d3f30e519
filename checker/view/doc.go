// Package view keeps the state of a cluster while a run happens: the policies and rows according to the log, the
// registries and channels according to the routers' notes, who leads, and which services clients can reach.
//
// The checker, the gauge and everything that explains or shows a run ask a View. A View is a sim.Observer. It does
// constant work for each event, allocates nothing in steady state, and calls Changed after each change of a place.
//
// # What should be there, and what is
//
// A place is a terminator that a router may have to host: the n-th one of a service on that router. The policies in
// the log say what is wanted of it:
//
//	wanted     The service is bound to the router, and its rows may be created. There must be exactly one row.
//	tolerated  The service is bound, but rows may not be created. An old row may stay. Both no row and one are right.
//	unwanted   The service is not bound. There must be no row.
//
// A row is a terminator in the controllers' database, as computed from the log. It is hosted if its registry has an
// entry with the same id that is being established or is established. A place is right if it has the right number of
// rows and each of them is hosted.
//
// The cluster is in the desired set if every place of every connected router is right. Nothing is expected of a router
// that the scenario keeps away, because OpenZiti keeps its rows on purpose.
package view
