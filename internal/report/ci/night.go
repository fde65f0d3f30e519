package ci

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"

	"gyre/internal/cli"
)

// A Night is the overview with which the report of a merged campaign begins.
type Night struct {
	Outcome  cli.Outcome
	Headline string
	Ran      string   // a sentence about seeds and shards
	Notes    []string // what has no verdict, and what was left out
	Items    []NightItem
	Advice   []NightAdvice

	// Reach is a sentence about the changed statements that a green night has executed, and Unreached lists the others,
	// laid out for a terminal. Either may be empty.
	Reach, Unreached string

	RunURL, FilesURL string // empty outside of CI
	Fetch            string // the command that downloads the files; may be empty
}

// A NightAdvice is a command, and a sentence without its period that says when to run it.
type NightAdvice struct{ Text, Command string }

// A NightItem is a cause that is open, or has been until this night.
type NightItem struct {
	Label   string // such as "new" or "open since 2026-01-31"
	Title   string
	Origin  string // whether an edit has caused it; empty if it no longer fails
	Command string
}

// These limits keep the overview on one screen, and far below the 65,536 characters of an issue.
const (
	nightItemsMax = 6
	nightNotesMax = 5
)

// shown returns the notes and the items that fit, and a sentence about the others.
func (n *Night) shown() (notes []string, items []NightItem, rest string) {
	notes, items = n.Notes[:min(len(n.Notes), nightNotesMax)], n.Items[:min(len(n.Items), nightItemsMax)]
	if more := len(n.Notes) - len(notes) + len(n.Items) - len(items); more > 0 {
		rest = fmt.Sprintf("The run's summary.md and night.json have %d more.", more)
	}
	return notes, items, rest
}

// Markdown renders the overview for the summary of a job, or for an issue.
func (n *Night) Markdown() string {
	mark := cmp.Or(map[cli.Outcome]string{cli.Holds: "✅", cli.Violated: "❌"}[n.Outcome], "⚠️")
	text := func(s string) string { return escapeMarkdown(truncate(s, itemMax)) }
	var b strings.Builder
	fmt.Fprintf(&b, "## %s gyre: %s\n\n%s", mark, text(n.Headline), text(n.Ran))
	if run, files := linkTarget(n.RunURL), linkTarget(n.FilesURL); run != "" {
		fmt.Fprintf(&b, " See [the run](%s) and [its files](%s).", run, cmp.Or(files, run))
	}
	b.WriteString("\n\n")
	if n.Reach != "" {
		b.WriteString(text(n.Reach) + "\n\n")
	}
	if n.Unreached != "" {
		b.WriteString(codeBlock("text", truncate(n.Unreached, planMax)))
	}
	notes, items, rest := n.shown()
	for _, note := range notes {
		fmt.Fprintf(&b, "> %s\n\n", text(note))
	}
	if n.Fetch != "" {
		b.WriteString("Get the files first:\n" + codeBlock("sh", truncate(n.Fetch, textMax)))
	}
	for _, item := range items {
		fmt.Fprintf(&b, "**%s**: %s. %s\n\n", text(item.Label), text(item.Title), text(item.Origin))
		if item.Command != "" {
			b.WriteString(codeBlock("sh", truncate(item.Command, textMax)))
		}
	}
	if rest != "" {
		b.WriteString(rest + "\n\n")
	}
	for _, a := range n.Advice {
		b.WriteString(text(a.Text) + ":\n" + codeBlock("sh", truncate(a.Command, textMax)))
	}
	return b.String()
}

// linkTarget returns a web address as the destination of a Markdown link, or "" if address is none.
func linkTarget(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" || len(address) > textMax {
		return ""
	}
	return strings.NewReplacer("(", "%28", ")", "%29", " ", "%20", "<", "%3C", `\`, "%5C", "`", "%60").Replace(u.String())
}

// Text renders the overview for a terminal. It never wraps a command.
func (n *Night) Text(width int) string {
	var b strings.Builder
	notes, items, rest := n.shown()
	for _, line := range append([]string{"Result: " + n.Headline + ".", n.Ran}, notes...) {
		b.WriteString(cli.Hang(cli.Printable(line), width, 0))
	}
	if n.Reach != "" {
		b.WriteString(cli.Hang(cli.Printable(n.Reach), width, 0) + n.Unreached)
	}
	for _, item := range items {
		b.WriteString("\n" + cli.Hang(cli.Printable(item.Label+": "+item.Title+". "+item.Origin), width, 2))
		if item.Command != "" {
			fmt.Fprintf(&b, "  %s\n", cli.Printable(item.Command))
		}
	}
	if rest != "" {
		b.WriteString("\n" + rest + "\n")
	}
	for _, a := range n.Advice {
		fmt.Fprintf(&b, "\n%s  %s\n", cli.Hang(a.Text+":", width, 0), cli.Printable(a.Command))
	}
	return b.String()
}
