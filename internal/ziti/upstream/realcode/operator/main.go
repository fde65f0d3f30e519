// Operator simulates the administrator of an OpenZiti cluster. It runs as a host of a scenario and sends requests to
// the controllers' management API at given times. Package realcode builds it from this one file, so it may import only
// the standard library.
//
// The arguments are the controllers' addresses. The file "orders" has one JSON request per line, sorted by time.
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

// An Order is a timed request. Entities are named TYPE/NAME, as in services/web.
type Order struct {
	At     time.Duration // since the start
	Text   string        // the order in words
	Method string        // POST, PATCH, DELETE
	// TYPE, TYPE/NAME, TYPE?FILTER, or absolute paths to try in turn, newest first
	Path          string
	Body          json.RawMessage // {TYPE/NAME} in it stands for an id
	AcceptedError string          `json:"Fine"` // an error response that contains this text counts as success
	// if set, write this field of the entity to a file named after it, and send nothing
	SaveField string `json:"Save"`
}

// A failed request is retried every retryDelay until retryTimeout has passed.
const (
	retryDelay   = 500 * time.Millisecond
	retryTimeout = time.Minute
)

const api = "/edge/management/v1/"

// main sends each request of the file "orders" at its time, and exits with status 1 if any of them failed.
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
		if err := o.sendWithRetry(&order); err != nil {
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

// A rejectedError is a 400 response, which a retry would not change.
type rejectedError struct{ error }

// A notFoundError is a 404 response. The path may have another name in this release.
type notFoundError struct{ error }

// sendWithRetry executes an order. After a failure it tries the next controller, until the order succeeds, is
// rejected or times out.
func (o *operator) sendWithRetry(order *Order) error {
	for start := time.Now(); ; time.Sleep(retryDelay) {
		controller := o.controllers[o.tries%len(o.controllers)]
		err := o.execute(controller, order)
		if err == nil {
			return nil
		}
		// An earlier attempt may have succeeded, so that this one fails with, say, "already exists".
		if order.AcceptedError != "" && strings.Contains(err.Error(), order.AcceptedError) {
			return nil
		}
		if errors.As(err, &rejectedError{}) || time.Since(start) > retryTimeout {
			return err
		}
		// The session may be the cause of the failure, so log in again next time.
		delete(o.tokens, controller)
		o.tries++
	}
}

// execute carries out an order at one controller. A POST, or an order with an absolute path, is sent as it is. Any
// other order selects entities by its path and is applied to each of them.
func (o *operator) execute(controller string, order *Order) error {
	// resolve replaces each {TYPE/NAME} with the id of that entity.
	body, err := o.resolve(controller, order.Body)
	if err != nil {
		return err
	}
	if order.Path[0] == '/' || order.Method == http.MethodPost {
		return o.sendToFirstPath(controller, order, body)
	}
	return o.applyToEntities(controller, order, body)
}

// sendToFirstPath sends body to the first of the order's paths, which are separated by blanks, for which the controller
// does not answer 404.
func (o *operator) sendToFirstPath(controller string, order *Order, body []byte) error {
	paths, err := o.resolve(controller, []byte(order.Path))
	if err != nil {
		return err
	}
	for _, path := range strings.Fields(string(paths)) {
		_, err = o.sendAuthenticated(controller, order.Method, path, body)
		if !errors.As(err, &notFoundError{}) {
			break
		}
	}
	return err
}

// applyToEntities carries out an order for each entity that its path selects, until one fails.
func (o *operator) applyToEntities(controller string, order *Order, body []byte) error {
	entities, err := o.find(controller, order.Path)
	if err != nil {
		return err
	}
	// The path is TYPE/NAME or TYPE?FILTER, and kind is its TYPE.
	kind, _, _ := strings.Cut(strings.Replace(order.Path, "?", "/", 1), "/")
	for _, entity := range entities {
		if order.SaveField != "" { // the order only asks for a field to be written to a file
			err = saveField(entity, order.SaveField)
		} else {
			_, err = o.sendAuthenticated(controller, order.Method, kind+"/"+entity["id"].(string), body)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func saveField(entity map[string]any, field string) error {
	text, ok := entity[field].(string)
	if !ok {
		return fmt.Errorf("%s has no %s", entity["name"], field)
	}
	return os.WriteFile(fmt.Sprint(entity["name"]), []byte(text), 0o666)
}

var reference = regexp.MustCompile(`\{([a-z-]+/[^{}"]+)\}`)

// resolve replaces each {TYPE/NAME} in body with that entity's id.
func (o *operator) resolve(controller string, body []byte) (resolved []byte, err error) {
	resolved = reference.ReplaceAllFunc(body, func(name []byte) []byte {
		all, findErr := o.find(controller, string(name[1:len(name)-1]))
		if findErr != nil {
			err = findErr
			return name
		}
		return []byte(all[0]["id"].(string))
	})
	return resolved, err
}

// find returns the entities that path selects. TYPE/NAME must match one, whereas TYPE?FILTER may match none.
func (o *operator) find(controller, path string) ([]map[string]any, error) {
	kind, filter, isFilter := strings.Cut(path, "?")
	if !isFilter {
		kind, filter, _ = strings.Cut(path, "/")
		filter = fmt.Sprintf("name=%q", filter)
	}
	data, err := o.sendAuthenticated(controller, http.MethodGet, kind+"?filter="+url.QueryEscape(filter+" limit none"),
		nil)
	if err != nil {
		return nil, err
	}
	var all []map[string]any
	if err := json.Unmarshal(data, &all); err != nil {
		return nil, err
	}
	if len(all) == 0 && !isFilter {
		return nil, fmt.Errorf("%s does not know %s", controller, path)
	}
	return all, nil
}

// sendAuthenticated is like send, but first logs in as admin if there is no session with the controller.
func (o *operator) sendAuthenticated(controller, method, path string, body []byte) (json.RawMessage, error) {
	if o.tokens[controller] == "" {
		who := `{"username":"admin","password":"admin"}`
		data, err := o.send(controller, http.MethodPost, "authenticate?method=password", []byte(who))
		if err != nil {
			return nil, err
		}
		var session struct{ Token string }
		if err := json.Unmarshal(data, &session); err != nil {
			return nil, err
		}
		o.tokens[controller] = session.Token
	}
	return o.send(controller, method, path, body)
}

// send makes one HTTP request to a controller and returns the data field of the response. A relative path is taken
// from the management API's root.
func (o *operator) send(controller, method, path string, body []byte) (json.RawMessage, error) {
	if path[0] != '/' {
		path = api + path
	}
	request, err := http.NewRequest(method, "https://"+controller+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("zt-session", o.tokens[controller])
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
		return nil, rejectedError{fmt.Errorf("%s: %s", response.Status, text)}
	case status == http.StatusNotFound:
		return nil, notFoundError{fmt.Errorf("%s: %s", response.Status, text)}
	case status >= http.StatusMultipleChoices:
		return nil, fmt.Errorf("%s: %s", response.Status, text)
	}
	err = json.Unmarshal(text, &answer)
	return answer.Data, err
}
