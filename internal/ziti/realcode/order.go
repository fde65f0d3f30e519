package realcode

import (
	"encoding/json"
	"fmt"
	"strings"

	"gyre/sim"
)

// Order is an order of the operator, as its program reads it.
type Order struct {
	At     int64 // ns
	Text   string
	Method string
	Path   string
	Body   json.RawMessage `json:",omitempty"`
	Fine   string          `json:",omitempty"`
	Save   string          `json:",omitempty"`
}

type object = map[string]any

func order(at sim.Time, text, method, path string, body any) Order {
	o := Order{At: int64(at) * 1000, Text: text, Method: method, Path: path}
	if body != nil {
		o.Body, _ = json.Marshal(body) // strings, numbers and lists of these
	}
	return o
}

// firstRows returns the orders that make the first rows: routers that host services themselves, and services.
func firstRows(routers, services []string, servers map[string]int) (list []Order) {
	add := func(text, path string, body object) { list = append(list, order(0, text, "POST", path, body)) }
	for _, r := range routers {
		add("router "+r, "edge-routers", object{"name": r, "isTunnelerEnabled": true})
		list = append(list, Order{Text: "token of " + r, Path: "edge-routers/" + r, Save: "enrollmentJwt"})
	}
	for _, s := range services {
		list = append(list, config(s, max(1, servers[s])))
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

// config makes a config for the hosts of a service.
func config(name string, servers int) Order {
	return order(0, "config of "+name, "POST", "configs", object{
		"name": name, "configTypeId": "{config-types/host.v2}", "data": backend(servers, 0),
	})
}

// ownConfig gives a router a config of its own for a service.
func ownConfig(service, router string, servers int) []Order {
	name := policy(service, router)
	return []Order{config(name, servers), order(0, "config for "+name, "POST",
		"identities/{identities/"+router+"}/service-configs",
		[]object{{"serviceId": "{services/" + service + "}", "configId": "{configs/" + name + "}"}})}
}

// allowAll lets every router host every service that it is bound to.
func allowAll() Order {
	all := []string{"#all"}
	return order(0, "access to services", "POST", "service-edge-router-policies", object{
		"name": "all", "semantic": "AnyOf", "edgeRouterRoles": all, "serviceRoles": all,
	})
}

// allow lets a router host a service, or not any more.
func allow(at sim.Time, service, router string, on bool) Order {
	if !on {
		return order(at, fmt.Sprintf("deny %s on %s", service, router), "DELETE",
			"service-edge-router-policies/"+policy(service, router), nil)
	}
	return order(at, fmt.Sprintf("allow %s on %s", service, router), "POST", "service-edge-router-policies", object{
		"name": policy(service, router), "semantic": "AnyOf",
		"edgeRouterRoles": []string{"@{edge-routers/" + router + "}"},
		"serviceRoles":    []string{"@{services/" + service + "}"},
	})
}

// backend says where a router finds the servers of a service, each of which gives it a terminator. There are none, and
// nobody calls them.
func backend(servers, edit int) object {
	var all []object
	for i := range servers {
		all = append(all, object{"protocol": "tcp", "address": "localhost", "port": 8000 + 100*i + edit})
	}
	return object{"terminators": all}
}

// bind lets a router see a service, which it then hosts.
func bind(at sim.Time, service, router string) Order {
	return order(at, fmt.Sprintf("host %s on %s", service, router), "POST", "service-policies", object{
		"name": policy(service, router), "type": "Bind", "semantic": "AnyOf",
		"serviceRoles": []string{"@{services/" + service + "}"}, "identityRoles": []string{"@{identities/" + router + "}"},
	})
}

func unbind(at sim.Time, service, router string) Order {
	return order(at, fmt.Sprintf("retire %s on %s", service, router), "DELETE",
		"service-policies/"+policy(service, router), nil)
}

func policy(service, router string) string { return service + " on " + router }

// orders renders orders as the operator reads them.
func orders(list []Order) string {
	var b strings.Builder
	for i := range list {
		line, err := json.Marshal(&list[i])
		sim.Assert(err == nil, "an order of the operator: %v", err)
		b.Write(append(line, '\n'))
	}
	return b.String()
}
