package realcode

import (
	"encoding/json"
	"fmt"
	"strings"

	"gyre/sim"
)

// A Request is a timed call of the management API, in the form that the operator program reads. See
// operator/main.go for the fields.
type Request struct {
	At            int64 // ns
	Text          string
	Method        string
	Path          string
	Body          json.RawMessage `json:",omitempty"`
	AcceptedError string          `json:"Fine,omitempty"`
	SaveField     string          `json:"Save,omitempty"`
}

type object = map[string]any

func newRequest(at sim.Time, text, method, path string, body any) Request {
	o := Request{At: int64(at) * 1000, Text: text, Method: method, Path: path}
	if body != nil {
		o.Body, _ = json.Marshal(body) // strings, numbers and lists of these
	}
	return o
}

// setupRequests returns the requests that create the initial entities: tunneler-enabled routers, services with
// their configs, and an edge router policy for all. They also save each router's enrollment token.
func setupRequests(routers, services []string, servers map[string]int) (list []Request) {
	add := func(text, path string, body object) { list = append(list, newRequest(0, text, "POST", path, body)) }
	for _, r := range routers {
		add("router "+r, "edge-routers", object{"name": r, "isTunnelerEnabled": true})
		list = append(list, Request{Text: "token of " + r, Path: "edge-routers/" + r, SaveField: "enrollmentJwt"})
	}
	for _, s := range services {
		list = append(list, createConfig(s, max(1, servers[s])))
		add("service "+s, "services", object{
			"name": s, "encryptionRequired": true, "configs": []string{"{configs/" + s + "}"},
		})
	}
	all := []string{"#all"}
	add("access", "edge-router-policies", object{
		"name": "all", "semantic": "AnyOf", "edgeRouterRoles": all, "identityRoles": all,
	})
	return list
}

// createConfig returns the request that creates a host.v2 config with the given number of terminators.
func createConfig(name string, servers int) Request {
	return newRequest(0, "config of "+name, "POST", "configs", object{
		"name": name, "configTypeId": "{config-types/host.v2}", "data": backendConfig(servers, 0),
	})
}

// createRouterConfig returns the requests that give one router its own config for a service.
func createRouterConfig(service, router string, servers int) []Request {
	name := policyName(service, router)
	return []Request{createConfig(name, servers), newRequest(0, "config for "+name, "POST",
		"identities/{identities/"+router+"}/service-configs",
		[]object{{"serviceId": "{services/" + service + "}", "configId": "{configs/" + name + "}"}})}
}

// allowAll returns the request that lets every router host every service that it is bound to.
func allowAll() Request {
	all := []string{"#all"}
	return newRequest(0, "access to services", "POST", "service-edge-router-policies", object{
		"name": "all", "semantic": "AnyOf", "edgeRouterRoles": all, "serviceRoles": all,
	})
}

// allowRequest returns the request that creates or deletes the policy that lets a router host a service.
func allowRequest(at sim.Time, service, router string, on bool) Request {
	if !on {
		return newRequest(at, fmt.Sprintf("deny %s on %s", service, router), "DELETE",
			"service-edge-router-policies/"+policyName(service, router), nil)
	}
	return newRequest(at, fmt.Sprintf("allow %s on %s", service, router), "POST", "service-edge-router-policies", object{
		"name": policyName(service, router), "semantic": "AnyOf",
		"edgeRouterRoles": []string{"@{edge-routers/" + router + "}"},
		"serviceRoles":    []string{"@{services/" + service + "}"},
	})
}

// backendConfig returns config data with one backend address per terminator; edit varies the ports. Nothing
// listens on these addresses, and nothing dials them.
func backendConfig(servers, edit int) object {
	var all []object
	for i := range servers {
		all = append(all, object{"protocol": "tcp", "address": "localhost", "port": 8000 + 100*i + edit})
	}
	return object{"terminators": all}
}

// bindRequest returns the request that creates a Bind policy, which makes the router host the service.
func bindRequest(at sim.Time, service, router string) Request {
	return newRequest(at, fmt.Sprintf("host %s on %s", service, router), "POST", "service-policies", object{
		"name": policyName(service, router), "type": "Bind", "semantic": "AnyOf",
		"serviceRoles": []string{"@{services/" + service + "}"}, "identityRoles": []string{"@{identities/" + router + "}"},
	})
}

func unbindRequest(at sim.Time, service, router string) Request {
	return newRequest(at, fmt.Sprintf("retire %s on %s", service, router), "DELETE",
		"service-policies/"+policyName(service, router), nil)
}

func policyName(service, router string) string { return service + " on " + router }

// encodeRequests encodes requests as JSON lines for the operator program.
func encodeRequests(list []Request) string {
	var b strings.Builder
	for i := range list {
		line, err := json.Marshal(&list[i])
		sim.Assert(err == nil, "an order of the operator: %v", err)
		b.Write(append(line, '\n'))
	}
	return b.String()
}
