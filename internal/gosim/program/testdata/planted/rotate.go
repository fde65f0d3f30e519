package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// rotate writes lines to a log that begins a new file after each ten, and tells the witness of each line that is safe.
// When it starts it looks whether all of them are there. The bug: it numbers the old files from 1 again.
func rotate() {
	have, files := map[string]bool{}, 0
	names, _ := filepath.Glob("log*")
	for _, file := range names {
		l, lines := open(file)
		l.file.Close()
		for _, line := range lines {
			have[line] = true
		}
		if strings.HasPrefix(file, "log.") && !buggy {
			files++
		}
	}
	var kept []string
	for len(kept) == 0 {
		kept, _ = ask("seen", time.Second, "all")
	}
	for _, line := range kept[1:] {
		if !have[line] {
			fmt.Println("lost", line)
		}
	}
	l, lines := open("log")
	for n := len(kept); n <= 60; n++ {
		if len(lines) >= 10 {
			files++
			if err := os.Rename("log", fmt.Sprint("log.", files)); err != nil {
				panic(err)
			}
			l.file.Close()
			l, lines = open("log")
		}
		l.add(n)
		lines = append(lines, "")
		for _, err := ask("seen", time.Second, n); err != nil; _, err = ask("seen", time.Second, n) {
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(100 * time.Millisecond)
	}
	select {}
}

// seen is the witness: it remembers lines.
func seen() {
	l, lines := open("lines")
	serve(func(words []string) string {
		if words[0] != "all" && (len(lines) == 0 || lines[len(lines)-1] != words[0]) {
			l.add(words[0])
			lines = append(lines, words[0])
		}
		return "seen " + strings.Join(lines, " ")
	})
}
