// Paho-resend publishes numbers with QoS 1 in a persistent session. Each must reach the broker, which is mochi-mqtt.
package main

import (
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
	mochi "github.com/mochi-mqtt/server/v2"
	"github.com/mochi-mqtt/server/v2/hooks/auth"
	"github.com/mochi-mqtt/server/v2/listeners"
	"github.com/mochi-mqtt/server/v2/packets"
)

func main() {
	if os.Args[1] == "broker" {
		serve()
	}
	c := mqtt.NewClient(mqtt.NewClientOptions().AddBroker("tcp://broker:1883").SetClientID("c").SetCleanSession(false).
		SetMaxReconnectInterval(10 * time.Second))
	for t := c.Connect(); t.Wait() && t.Error() != nil; t = c.Connect() {
		time.Sleep(time.Second)
	}
	for n := 0; ; n++ {
		c.Publish("numbers", 1, false, fmt.Sprint(n))
		time.Sleep(2 * time.Second)
	}
}

// serve runs the broker, and complains about each number that arrives while a smaller one is missing.
func serve() {
	numbers := make(chan int)
	broker := mochi.New(&mochi.Options{InlineClient: true})
	broker.AddHook(new(auth.AllowHook), nil)
	broker.AddListener(listeners.NewTCP(listeners.Config{ID: "tcp", Address: ":1883"}))
	broker.Subscribe("numbers", 1, func(_ *mochi.Client, _ packets.Subscription, p packets.Packet) {
		n, _ := strconv.Atoi(string(p.Payload))
		numbers <- n
	})
	if err := broker.Serve(); err != nil {
		log.Fatal(err)
	}
	arrived, next := map[int]bool{}, 0
	for n := range numbers {
		for arrived[n] = true; arrived[next]; {
			next++
		}
		if n > next {
			fmt.Println("missing", next)
		} else {
			fmt.Println("complete")
		}
	}
}
