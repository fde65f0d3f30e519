// Package stores has the properties about the controllers' stores, which only runs with gossip have. Their deadlines
// are rows of the table in package liveness.
package stores
