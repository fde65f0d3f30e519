package oscillation

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"gyre/internal/textfile"
	"gyre/internal/ziti/clusterlog/eventlog"
)

// LoadNames loads names of services and routers from the output of commands such as "ziti edge list services", as a
// table or any JSON with id and name fields. The log itself names only what was edited.
func (d *Detector) LoadNames(list []byte) error {
	list = []byte(textfile.PlainOutsideQuotes(string(list)))
	if !utf8.Valid(list) {
		return errors.New("it is not UTF-8")
	}
	if d.loadTableNames(string(list)) {
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(list))
	// The text may be several JSON values in a row, and must have at least one.
	for decoded := 0; ; decoded++ {
		var value any
		err := decoder.Decode(&value)
		switch {
		case decoded > 0 && errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("it is neither what ziti edge list services prints nor JSON: %w", err)
		}
		d.loadJSONNames(value)
	}
}

// loadTableNames loads names from tables whose first columns are ID and NAME, and reports whether it found such a
// table.
func (d *Detector) loadTableNames(list string) (found bool) {
	for line := range strings.Lines(list) {
		cells := strings.FieldsFunc(line, func(r rune) bool { return r == '│' || r == '|' })
		const headLength = 4 // bytes; a line of a table has a vertical bar within them
		startsWithBar := strings.ContainsAny(line[:min(len(line), headLength)], "│|")
		if !startsWithBar || len(cells) < 2 {
			continue
		}
		id, name := strings.TrimSpace(cells[0]), strings.TrimSpace(cells[1])
		if isHeader := id == "ID" && name == "NAME"; isHeader {
			found = true
		}
		if found && id != "" && name != "" {
			d.Names[id] = name
		}
	}
	return found
}

// loadJSONNames walks a decoded JSON value and records the name of every object that has an id and a name.
func (d *Detector) loadJSONNames(value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			d.loadJSONNames(item)
		}
	case map[string]any:
		id, _ := v["id"].(string)
		if name, ok := v["name"].(string); ok && id != "" {
			d.Names[id] = name
		}
		for _, item := range v {
			d.loadJSONNames(item)
		}
	}
}

// updateNames records the name of an event's router or entity, and forgets the name of a deleted entity.
func (d *Detector) updateNames(e *eventlog.Event) {
	switch {
	case e.Author.Name != "" && e.Author.Type == "router":
		d.Names[e.Author.ID] = e.Author.Name
	case e.Name != "" && e.Kind == eventlog.Deleted:
		delete(d.Names, e.ID)
	case e.Name != "":
		d.Names[e.ID] = e.Name
	}
}

// refreshNames copies the current names into p, falling back to ids. p keeps them because the service may be
// deleted before there is a finding.
func (d *Detector) refreshNames(p *placeState) {
	refresh := func(name *string, id string) {
		if current, known := d.Names[id]; known {
			*name = current
		} else if *name == "" {
			*name = id
		}
	}
	refresh(&p.Names.Service, p.Service)
	refresh(&p.Names.Router, p.Router)
	refresh(&p.Names.Host, p.Host)
}
