// Bank keeps one account. When a connection closes, it restores the balance that it had at the start.
package main

import (
	"fmt"
	"net"
	"os"
	"time"
)

type account struct{ balance int }

func (a *account) serve(conn net.Conn) {
	before := a.balance
	for amount := 0; ; {
		if _, err := fmt.Fscanln(conn, &amount); err != nil {
			a.balance = before
			return
		}
		a.balance += amount
		fmt.Fprintln(conn, a.balance)
	}
}

func deposit(amounts ...int) {
	conn, err := net.Dial("tcp", "bank:7000")
	for _, amount := range amounts {
		var balance int
		if err == nil {
			fmt.Fprintln(conn, amount)
			_, err = fmt.Fscanln(conn, &balance)
			fmt.Println("balance", balance)
		}
		time.Sleep(time.Second)
	}
}

func main() {
	if os.Args[1] == "deposit" {
		deposit(10, 20)
		return
	}
	a := new(account)
	listener, _ := net.Listen("tcp", ":7000")
	for {
		conn, _ := listener.Accept()
		go a.serve(conn)
	}
}
