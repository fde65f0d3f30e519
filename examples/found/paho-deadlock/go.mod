module gyre/examples/found/paho-deadlock

go 1.27.0

require (
	github.com/eclipse/paho.mqtt.golang v1.3.4 // this example reproduces a bug of this version
	github.com/mochi-mqtt/server/v2 v2.7.9
)

require (
	github.com/gorilla/websocket v1.5.0 // indirect
	github.com/rs/xid v1.4.0 // indirect
	golang.org/x/net v0.33.0 // indirect
	gopkg.in/yaml.v3 v3.0.1 // indirect
)
