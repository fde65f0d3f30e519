// Paho-deadlock publishes and receives MQTT messages, and relies on the client to reconnect. The broker is mochi-mqtt.
package main

import (
	"fmt"
	"log"
	"os"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
	mochi "github.com/mochi-mqtt/server/v2"
	"github.com/mochi-mqtt/server/v2/hooks/auth"
	"github.com/mochi-mqtt/server/v2/listeners"
)

func main() {
	if os.Args[1] == "broker" {
		broker := mochi.New(nil)
		broker.AddHook(new(auth.AllowHook), nil)
		broker.AddListener(listeners.NewTCP(listeners.Config{ID: "tcp", Address: ":1883"}))
		if err := broker.Serve(); err != nil {
			log.Fatal(err)
		}
		select {}
	}
	options := mqtt.NewClientOptions().AddBroker("tcp://broker:1883").SetConnectRetry(true).
		SetConnectRetryInterval(5 * time.Second).SetMaxReconnectInterval(10 * time.Second).SetWriteTimeout(10 * time.Second)
	options.SetOnConnectHandler(func(c mqtt.Client) {
		c.Subscribe("readings", 1, func(mqtt.Client, mqtt.Message) { fmt.Println("received") })
	})
	c := mqtt.NewClient(options)
	c.Connect().Wait()
	for range time.Tick(2 * time.Second) {
		for range 10 {
			c.Publish("readings", 1, false, "21.5")
		}
	}
}
