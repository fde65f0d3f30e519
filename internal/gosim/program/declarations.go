package program

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"gyre/sim"
)

// A head is a line that takes no time. Its usage begins with its word.
type head struct {
	usage, text string
	read        func(p *Plan, rest string) error
}

func (h head) verb() string {
	verb, _, _ := strings.Cut(h.usage, " ")
	return verb
}

// free reports whether the line has text of other languages: commands, paths, regular expressions.
func (h head) free() bool {
	return !slices.Contains([]string{"link", "seed", "date", "disk", "clock", "settle"}, h.verb())
}

// heads returns the lines of a scenario that are not on the timeline.
func heads() []head {
	group := func(usage, text string) head {
		h := head{usage: usage, text: text}
		h.read = func(p *Plan, rest string) error { return p.group(h.verb(), usage, rest) }
		return h
	}
	return []head{
		group("host NODES [at TIME] [every SPAN] runs COMMAND",
			"Servers: an end with an error is a failure. With every, they may give up and start again."),
		group("client NODES [at TIME] [every SPAN] runs COMMAND", "Programs that may fail, and may start again and again."),
		group("test NODE runs COMMAND", "A program that judges the others: the run ends with it."),
		{"role NAME says REGEXP", "A name for the host whose program was the last to print a match.", (*Plan).role},
		{"files DIR", "Each host begins with a copy of the folder in DIR that has its name.", (*Plan).files},
		{"link A->B latency=SPAN [jitter=SPAN]",
			"A link that is slower or faster than the others; A<->B is both directions.", (*Plan).link},
		{"seed N", "The number that all chance comes from: decimal, hexadecimal, or a commit hash.",
			func(p *Plan, rest string) (err error) { p.Seed, err = sim.ParseSeed(rest); return err }},
		{"date YYYY-MM-DD", "The day on the clocks when the run begins.",
			func(p *Plan, rest string) (err error) {
				if p.Date, err = time.Parse(time.DateOnly, rest); err != nil {
					err = errors.New("date: write date 2026-12-31")
				}
				return err
			}},
		{"disk ext4|strict", "What a loss of power leaves of the last changes: what ext4 does, or all that POSIX allows.",
			func(p *Plan, rest string) error {
				p.Disk = rest
				if rest != strict && rest != "ext4" {
					return errors.New("disk: write disk ext4, which is the usual, or disk strict")
				}
				return nil
			}},
		{"clock moves|stands",
			"Whether time passes while a program runs. It does, unless an earlier release has stored the scenario.",
			(*Plan).clock},
		{"settle SPAN", "Ends every fault, and judges after this long.",
			func(p *Plan, rest string) (err error) {
				const most = 366 * 24 * sim.Hour
				if p.Settle, err = sim.ParseDuration(rest); err == nil && p.Settle > most {
					err = errors.New("it is too long (at most a year)")
				}
				if err != nil {
					err = fmt.Errorf("settle: %w", err)
				}
				return err
			}},
		{"expect", "", (*Plan).expect}, // see Expectations
	}
}

func (p *Plan) files(dir string) error {
	p.Files = dir
	if info, err := os.Stat(p.path(dir)); err != nil || !info.IsDir() {
		return fmt.Errorf("files: there is no folder %q (it has a folder for each host that needs files)", dir)
	}
	return nil
}

// Directives returns the usage of every line that a scenario can have, and what it does.
func Directives() [][2]string {
	var all [][2]string
	for _, h := range heads() {
		if h.text != "" {
			all = append(all, [2]string{h.usage, h.text})
		}
	}
	for _, e := range Expectations() {
		all = append(all, [2]string{"expect " + e[0], e[1]})
	}
	for _, r := range rows() {
		all = append(all, [2]string{string(r.Usage), r.Text})
	}
	return all
}
