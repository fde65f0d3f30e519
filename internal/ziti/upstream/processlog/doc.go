// Package processlog checks that the model of OpenZiti can do what real routers and controllers have logged.
//
// [Read] turns the lines of their logs into records, by the table in kinds.go, and an observer turns runs of the model
// into the same records. From there on both sides take one way. A narrator describes each record without the names and
// numbers that are a matter of chance: a controller has a role, an index is higher or lower than another, and a
// terminator is known by what the same process has last logged about it.
//
// [Validate] then looks for each real event in runs of the scenario, with more and more seeds. An event is explained if
// some run has one with the same description, at about the same time, and about as long after the event that it
// follows. Between two steps of the scenario, the logs must also have each description about as often as the runs do,
// so what the model always does must be there. Different events may be explained by different runs.
package processlog
