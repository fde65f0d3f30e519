package main

import (
	"fmt"
	"os"
	"strings"
	"time"
)

// shop takes orders, and sends a mail for each, once it is safe. The bug: it notes that a mail was sent before it is.
func shop() {
	l, lines := open("orders")
	var orders []string
	sent := 0
	for _, line := range lines {
		if line == "sent" {
			sent++
		} else {
			orders = append(orders, line)
		}
	}
	go every(20*time.Millisecond, func() {
		mutex.Lock()
		if sent == len(orders) {
			mutex.Unlock()
			return
		}
		order := orders[sent]
		if buggy {
			l.add("sent")
		}
		mutex.Unlock()
		for _, err := ask("mail", time.Second, order); err != nil; _, err = ask("mail", time.Second, order) {
			time.Sleep(50 * time.Millisecond)
		}
		mutex.Lock()
		if sent++; !buggy {
			l.add("sent")
		}
		mutex.Unlock()
	})
	serve(func(words []string) string {
		if words[0] != "all" && (len(orders) == 0 || orders[len(orders)-1] != words[0]) {
			l.add(words[0])
			orders = append(orders, words[0])
		}
		return "has " + strings.Join(orders, " ")
	})
}

// buyer gives some orders. It repeats each until it has an answer.
func buyer() {
	for n := 1; n <= 20; time.Sleep(200 * time.Millisecond) {
		if _, err := ask("shop", time.Second, n); err == nil {
			n++
		}
	}
}

// mailed checks that there is a mail for each order. Host mail runs seen.
func mailed() {
	orders, err := ask("shop", time.Second, "all")
	mails, wrong := ask("mail", time.Second, "all")
	if err != nil || wrong != nil || strings.Join(orders[1:], " ") != strings.Join(mails[1:], " ") {
		fmt.Println("orders", orders, err, "mails", mails, wrong)
		os.Exit(1)
	}
}
