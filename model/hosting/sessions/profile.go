// Package sessions has the hosting registries of ziti-1.0.0 to ziti-1.1.8.
//
// There is no run loop. Each terminator has a created flag. A goroutine that wants a terminator created asks a
// controller again and again until the flag is set, the terminator is closed, or 15 minutes have passed. Goroutines
// start when a service is hosted, when any controller connects, and when a session has ended. One terminator may have
// several at once.
//
// Until ziti-1.1.8 every terminator belongs to an edge session, which only the controller that created it knows. If any
// other controller says that it does not know the session, the router removes the terminator and creates it anew. This
// is the spin of ziti#2121 (B01).
//
// Files: profile.go what differs between the releases, registry.go state and interface, establish.go creating,
// remove.go closing and removing, session.go edge sessions, reconnect.go what happens when a controller connects,
// validation, and the removal of closed terminators.
//
// The example SessionsRegistry of [gyre/scenarios/play.Run] shows this package in a whole cluster.
package sessions

import "gyre/model"

// profile is what a release does differently from the others of this generation. The code is that of ziti-1.0.0:
// router/xgress_edge_tunnel/fabric.go and tunneler.go, and router/state/manager.go, at the parent of 4085c3200
// (2024-04-16).
type profile struct {
	// tracksSessions: a terminator belongs to an edge session and is created anew when the session has ended
	// (router/state/manager.go until 094542732, 2024-07-23). From then on there are no sessions. The callback that
	// forgot the session when a terminator was closed removes the terminator instead, so closing removes it twice
	// (router/xgress_edge_tunnel_v2/fabric.go).
	tracksSessions bool

	// exemptsBearers: sessions whose token is a bearer token are not tracked, because no controller stores them
	// (common.IsBearerToken, 4085c3200). This ended the spin of SDKs. The sessions of edge routers have UUIDs as tokens
	// and still spin; with the setting bearer-tokens=1 they have bearer tokens, too.
	exemptsBearers bool
}

// profileOf returns the row of a release. A release without a row of its own has that of the release before it.
func profileOf(r model.Release) profile {
	switch {
	case r < model.Ziti110:
		return profile{tracksSessions: true}
	case r < model.Ziti118:
		return profile{tracksSessions: true, exemptsBearers: true}
	default:
		return profile{}
	}
}
