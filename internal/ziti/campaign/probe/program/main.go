// Program reads a probe.Request as JSON, and writes the probe.Reply.
package main

import (
	"encoding/json"
	"log"
	"os"
	"runtime/debug"

	"gyre/internal/ziti/campaign/probe"
)

func main() {
	log.SetFlags(0)
	debug.SetGCPercent(400) // as in the command gyre
	var request probe.Request
	if err := json.NewDecoder(os.Stdin).Decode(&request); err != nil {
		log.Fatal(err)
	}
	reply, err := probe.Answer(request)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(reply)
	}
	if err != nil {
		log.Fatal(err)
	}
}
