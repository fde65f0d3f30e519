package oscillation_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"time"
)

// entry is an entry of a controller's text log.
type entry struct {
	now               time.Time
	since             time.Duration // the program started
	function, message string
	fields            string // as in a=b c=[d]
}

// text is how a program writes to a terminal.
func (e *entry) text() string {
	return fmt.Sprintf("[%8.3f]    INFO ziti/controller/handler_edge_ctrl.%s [ch{er1}->u{classic}]: {%s} %s", e.since.Seconds(),
		e.function, e.brackets(), e.message)
}

func (e *entry) brackets() string {
	var all []string
	for field := range strings.FieldsSeq(e.fields) {
		name, value, _ := strings.Cut(field, "=")
		all = append(all, name+"=["+value+"]")
	}
	return strings.Join(all, " ")
}

// json is how it writes to anything else.
func (e *entry) json() string {
	line := fmt.Sprintf(`{"file":"x.go:1","func":"example.org/ziti/v2/controller/handler_edge_ctrl.%s","level":"info",`+
		`"msg":"%s"`, e.function, e.message)
	for field := range strings.FieldsSeq(e.fields) {
		name, value, _ := strings.Cut(field, "=")
		line += fmt.Sprintf(`,%q:`, name)
		if ids, list := strings.CutPrefix(value, "["); list {
			line += `["` + strings.TrimSuffix(ids, "]") + `"]`
		} else {
			line += `"` + value + `"`
		}
	}
	return line + `,"time":"` + e.now.Format("2006-01-02T15:04:05.000Z07:00") + `"}`
}

func quoted(text string) string {
	b, err := json.Marshal(text)
	if err != nil {
		panic(err)
	}
	return string(b)
}

// tellers write an entry as people have it.
var tellers = map[string]func(e *entry) string{
	"a terminal": func(e *entry) string {
		return fmt.Sprintf("\x1b[34m[%8.3f]\x1b[0m \x1b[37m   INFO\x1b[0m \x1b[36mziti/controller/handler_edge_ctrl.%s\x1b[0m: "+
			"\x1b[36m{%s} \x1b[0m%s", e.since.Seconds(), e.function, e.brackets(), e.message)
	},
	"a mail": func(e *entry) string { return "> " + e.text() + "\r" },
	"absolute times": func(e *entry) string {
		_, text, _ := strings.Cut(e.text(), "]")
		return e.now.Format("[2006-01-02 15:04:05.000]") + text
	},
	"logrus, in whole seconds": func(e *entry) string {
		fields := strings.ReplaceAll(strings.ReplaceAll(e.fields, "=[", `="[`), "]", `]"`)
		return fmt.Sprintf("time=%q level=info msg=%q func=\"example.org/ziti/controller/handler_edge_ctrl.%s\" %s",
			e.now.Format(time.RFC3339), e.message, e.function, fields)
	},
	"journalctl": func(e *entry) string { return e.now.Format(time.Stamp) + " ctrl1 ziti[814]: " + e.text() },
	"journalctl -o short-unix": func(e *entry) string {
		return fmt.Sprintf("%.6f ctrl1 ziti[814]: %s", float64(e.now.UnixMicro())/1e6, e.text())
	},
	"journalctl -o json": func(e *entry) string {
		return fmt.Sprintf(`{"__REALTIME_TIMESTAMP":"%d","MESSAGE":%s,"_COMM":"ziti"}`, e.now.UnixMicro(), quoted(e.text()))
	},
	"kubectl logs --prefix --timestamps": func(e *entry) string {
		return "[pod/ziti-controller-0/ziti-controller] " + e.now.Format(time.RFC3339Nano) + " " + e.text()
	},
	"docker compose": func(e *entry) string { return "ziti-controller-1  | " + e.json() },
	"docker's json-file": func(e *entry) string {
		return fmt.Sprintf(`{"log":%s,"stream":"stderr","time":%q}`, quoted(e.json()+"\n"), e.now.Format(time.RFC3339Nano))
	},
	"CSV": func(e *entry) string {
		return fmt.Sprintf(`%d,ziti-controller-0,"%s"`, e.now.UnixNano(), strings.ReplaceAll(e.json(), `"`, `""`))
	},
	"the source of a page": func(e *entry) string { return strings.ReplaceAll(e.json(), `"`, "&quot;") },
	"jq": func(e *entry) string {
		var b bytes.Buffer
		if err := json.Indent(&b, []byte(e.json()), "", "  "); err != nil {
			panic(err)
		}
		return b.String()
	},
}

// undated has the forms without dates.
var undated = map[string]bool{"a terminal": true, "a mail": true}
