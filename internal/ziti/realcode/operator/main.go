// Operator stands for the people who run an OpenZiti cluster. It is a host of a played scenario, and sends requests to
// the management interface of the controllers at given times. Package code builds it, so it needs nothing but the
// standard library.
//
// The arguments are the addresses of the controllers. The file orders has an order in each line, in order of time.
package main

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"time"
)

// Order is a request. Things are named TYPE/NAME, as in services/web.
type Order struct {
	At     time.Duration   // since the start
	Text   string          // the order in words
	Method string          // POST, PATCH, DELETE
	Path   string          // TYPE, TYPE/NAME, TYPE?FILTER for all that match, or its names from the root on, newest first
	Body   json.RawMessage // {TYPE/NAME} in it stands for an id
	Fine   string          // an answer with this text means that all is well already
	Save   string          // a field of the thing that is written to a file with its name, instead of a request
}

// An order is repeated, each time at another controller, until it succeeds or there is no hope.
const (
	again    = 500 * time.Millisecond
	patience = time.Minute
)

const api = "/edge/management/v1/"

func main() {
	file, err := os.Open("orders")
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	start, failed := time.Now(), false
	o := operator{controllers: os.Args[1:], tokens: map[string]string{}, client: http.Client{
		Timeout: 10 * time.Second, Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}},
	}}
	for lines := bufio.NewReader(file); ; {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			break
		}
		var order Order
		if err := json.Unmarshal(line, &order); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		time.Sleep(time.Until(start.Add(order.At)))
		if err := o.carryOut(&order); err != nil {
			failed = true
			fmt.Printf("given up: %s: %s\n", order.Text, err)
			continue
		}
		fmt.Println("done:", order.Text)
	}
	if failed {
		os.Exit(1)
	}
}

type operator struct {
	controllers []string
	tokens      map[string]string // by controller
	client      http.Client
	tries       int
}

// refused is an answer that will be the same next time.
type refused struct{ error }

func (o *operator) carryOut(order *Order) error {
	for start := time.Now(); ; time.Sleep(again) {
		at := o.controllers[o.tries%len(o.controllers)]
		err := o.try(at, order)
		if err != nil && order.Fine != "" && strings.Contains(err.Error(), order.Fine) {
			return nil
		}
		if err == nil || errors.As(err, &refused{}) || time.Since(start) > patience {
			return err
		}
		delete(o.tokens, at)
		o.tries++
	}
}

// try carries an order out at one controller.
func (o *operator) try(at string, order *Order) error {
	body, err := o.resolve(at, order.Body)
	if err != nil {
		return err
	}
	if order.Path[0] == '/' || order.Method == http.MethodPost {
		paths, err := o.resolve(at, []byte(order.Path))
		if err != nil {
			return err
		}
		for _, path := range strings.Fields(string(paths)) {
			if _, err = o.ask(at, order.Method, path, body); err == nil || !strings.HasPrefix(err.Error(), "404") {
				break
			}
		}
		return err
	}
	all, err := o.find(at, order.Path)
	if err != nil {
		return err
	}
	kind, _, _ := strings.Cut(strings.Replace(order.Path, "?", "/", 1), "/")
	for _, thing := range all {
		if order.Save != "" {
			err = save(thing, order.Save)
		} else {
			_, err = o.ask(at, order.Method, kind+"/"+thing["id"].(string), body)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func save(thing map[string]any, field string) error {
	text, ok := thing[field].(string)
	if !ok {
		return fmt.Errorf("%s has no %s", thing["name"], field)
	}
	return os.WriteFile(fmt.Sprint(thing["name"]), []byte(text), 0o666)
}

var reference = regexp.MustCompile(`\{([a-z-]+/[^{}"]+)\}`)

// resolve replaces references by ids.
func (o *operator) resolve(at string, body []byte) (with []byte, err error) {
	with = reference.ReplaceAllFunc(body, func(name []byte) []byte {
		all, wrong := o.find(at, string(name[1:len(name)-1]))
		if wrong != nil {
			err = wrong
			return name
		}
		return []byte(all[0]["id"].(string))
	})
	return with, err
}

// find returns what a path names.
func (o *operator) find(at, path string) ([]map[string]any, error) {
	kind, filter, several := strings.Cut(path, "?")
	if !several {
		kind, filter, _ = strings.Cut(path, "/")
		filter = fmt.Sprintf("name=%q", filter)
	}
	data, err := o.ask(at, http.MethodGet, kind+"?filter="+url.QueryEscape(filter+" limit none"), nil)
	if err != nil {
		return nil, err
	}
	var all []map[string]any
	if err := json.Unmarshal(data, &all); err != nil {
		return nil, err
	}
	if len(all) == 0 && !several {
		return nil, fmt.Errorf("%s does not know %s", at, path)
	}
	return all, nil
}

// ask sends a request to a controller and returns the data of the answer.
func (o *operator) ask(at, method, path string, body []byte) (json.RawMessage, error) {
	if o.tokens[at] == "" {
		who := `{"username":"admin","password":"admin"}`
		data, err := o.send(at, http.MethodPost, "authenticate?method=password", []byte(who))
		if err != nil {
			return nil, err
		}
		var session struct{ Token string }
		if err := json.Unmarshal(data, &session); err != nil {
			return nil, err
		}
		o.tokens[at] = session.Token
	}
	return o.send(at, method, path, body)
}

func (o *operator) send(at, method, path string, body []byte) (json.RawMessage, error) {
	if path[0] != '/' {
		path = api + path
	}
	request, err := http.NewRequest(method, "https://"+at+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("zt-session", o.tokens[at])
	response, err := o.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	var answer struct{ Data json.RawMessage }
	switch status := response.StatusCode; {
	case status == http.StatusBadRequest:
		return nil, refused{fmt.Errorf("%s: %s", response.Status, text)}
	case status >= http.StatusMultipleChoices:
		return nil, fmt.Errorf("%s: %s", response.Status, text)
	}
	err = json.Unmarshal(text, &answer)
	return answer.Data, err
}
