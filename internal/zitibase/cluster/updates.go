package cluster

import (
	"slices"

	"gyre/internal/zitibase/attr"
	"gyre/model"
)

const noUpdatesInGossip = "has no updates in ziti-gossip (write drain)"

// updateDirectives returns the directives that change the cost, precedence or peer data of terminators. Each On
// function returns why it changed nothing, or "" on success.
func updateDirectives() []row {
	return []row{
		{
			Usage:  "TIME cost SERVICE on HOSTS to N",
			Text:   "The programs, or the routers' health checks, set the cost of their terminators.",
			Reason: "a documented bug does, S73",
			On: func(c *Cluster, d *directive, t target) string {
				return c.update(t, attr.Values{Cost: uint16(d.Count)}.Only(attr.CostField))
			},
		},
		{
			Usage:  "TIME precedence SERVICE on HOSTS to default|required|failed",
			Text:   "They set the precedence. A host forgets both when it restarts, listens anew or hosts the service anew.",
			Reason: "a documented bug does, S78",
			On: func(c *Cluster, d *directive, t target) string {
				to := map[string]attr.Precedence{"required": attr.Required, "failed": attr.Failed}[d.Word]
				return c.update(t, attr.Values{Precedence: to}.Only(attr.PrecedenceField))
			},
		},
		{
			Usage:  "TIME rekey SDKS",
			Text:   "The programs make a new key, and bind again under the same listener id, to take the terminators over.",
			Reason: "a documented bug does, S74",
			On: func(c *Cluster, _ *directive, t target) string {
				if c.config.Gossips() {
					return c.Timeline.LeaveOut(t, noUpdatesInGossip)
				}
				return c.sendCommands(t.Host, model.OpRekey)
			},
		},
	}
}

// update has a program or a router's health check change the values of its terminators of a service.
func (c *Cluster) update(t target, u attr.Update) string {
	key := subjectOf(t)
	program := slices.Index(c.config.SDKs, t.Host)
	switch {
	case c.config.Gossips():
		return c.Timeline.LeaveOut(t, noUpdatesInGossip)
	case !c.Up(t.Host):
		return "is down"
	case program < 0 && c.policies.hosted[key] == 0, program >= 0 && c.config.Hosted[program].Service != key.service:
		return "does not host it"
	case program >= 0 && c.config.Hosted[program].Client.Kind != model.GoClient:
		return c.Timeline.LeaveOut(t, "does not use sdk-golang, the only SDK whose updates are modelled")
	}
	c.Command(t.Host, model.Msg{Kind: model.OpUpdate, Service: key.service, Body: &u})
	return ""
}
