package main

import (
	"fmt"
	"log"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"
)

// runMailer stands in for a mail service. Every five seconds it tells Gyre which mails it has got.
func runMailer() {
	var mu sync.Mutex
	received := map[string]bool{}
	http.HandleFunc("POST /mails/{mail}", func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		received[r.PathValue("mail")] = true
	})
	go func() { log.Fatal(http.ListenAndServe(":8025", nil)) }()
	for range time.Tick(5 * time.Second) {
		fmt.Println("call members mails")
		mu.Lock()
		fmt.Println("return", slices.Sorted(maps.Keys(received)))
		mu.Unlock()
	}
}
