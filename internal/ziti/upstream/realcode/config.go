package realcode

import (
	"fmt"
	"strings"
)

// Ports of every host.
const (
	portControl = 6262  // controllers, for routers and for each other
	portWeb     = 1280  // controllers, for the operator
	portAgent   = 10001 // of every process, for the program's own commands
)

// controllerConfig returns the YAML configuration of a controller. The first controller bootstraps a cluster, and
// the others wait to be added to it.
func controllerConfig(name string, first bool) string {
	minClusterSize := 2
	if first {
		minClusterSize = 1
	}
	return fmt.Sprintf(`v: 3
raft: &cluster
  dataDir: data
  minClusterSize: %[2]d
cluster: *cluster # its name in newer releases
identity:
  cert: pki/%[1]s/certs/server.chain.pem
  key: pki/%[1]s/keys/server.key
  ca: pki/%[1]s/certs/%[1]s.chain.pem
ctrl:
  listener: tls:0.0.0.0:%[3]d
  options:
    advertiseAddress: tls:%[1]s:%[3]d
events:
  log:
    subscriptions:
      - type: entityChange
      - type: connect
      - type: router
      - type: cluster
      - type: fabric.routers # their names in older releases
      - type: fabric.cluster
    handler:
      type: file
      format: json
      path: %[5]s
      maxsizemb: 4000
edge:
  api:
    address: %[1]s:%[4]d
    sessionTimeout: 24h
  enrollment:
    signingCert:
      cert: pki/%[1]s/certs/%[1]s.cert
      key: pki/%[1]s/keys/%[1]s.key
    edgeIdentity:
      duration: 72h
    edgeRouter:
      duration: 72h
web:
  - name: all
    bindPoints:
      - interface: 0.0.0.0:%[4]d
        address: %[1]s:%[4]d
    apis:
      - binding: fabric
      - binding: edge-management
      - binding: edge-client
      - binding: edge-oidc
`, name, minClusterSize, portControl, portWeb, eventsFile)
}

// withLogCompaction changes a controller's configuration to compact the raft log early. Otherwise a restarted
// cluster sends routers every membership list from the time when it grew, and they disconnect from the controllers
// that joined late and reconnect.
func withLogCompaction(config string) string {
	return strings.Replace(config, "  dataDir: data\n",
		"  dataDir: data\n  snapshotInterval: 5s\n  snapshotThreshold: 1\n  trailingLogs: 4\n", 1)
}

// eventsFile is the name of a controller's event log within its directory.
const eventsFile = "events.log"

// routerConfig returns the YAML configuration of a router that hosts services with its built-in tunneler.
func routerConfig(name string, controllers []string, ha bool) string {
	var endpoints strings.Builder
	for _, c := range controllers {
		fmt.Fprintf(&endpoints, "    - tls:%s:%d\n", c, portControl)
	}
	return fmt.Sprintf(`v: 3
identity:
  cert: client.pem
  server_cert: server.pem
  key: key.pem
  ca: ca.pem
ctrl:
  endpoints:
%[2]slink:
  dialers:
    - binding: transport
listeners:
  - binding: edge
    address: tls:0.0.0.0:3022
    options:
      advertise: %[1]s:3022
  - binding: tunnel
    options:
      mode: host
edge:
  csr:
    country: US
    province: NY
    locality: Anywhere
    organization: Gyre
    organizationalUnit: Gyre
    sans:
      dns:
        - %[1]s
ha:
  enabled: %[3]t
`, name, endpoints.String(), ha)
}
