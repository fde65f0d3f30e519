package proxy

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"gyre/internal/gosim/kube/protocol"
)

// parseRequest returns the verb and the object of a request, as the authorizer of Kubernetes sees them. It reports
// false if the request is not for a resource, like those for discovery.
func parseRequest(r *http.Request) (request protocol.Request, isResource bool) {
	// A path is /api/VERSION or /apis/GROUP/VERSION, followed by [/namespaces/NAME]/RESOURCE[/NAME[/SUBRESOURCE]].
	parts := strings.Split(strings.Trim(r.URL.Path, "/"), "/")
	switch {
	case len(parts) > 2 && parts[0] == "api":
		parts = parts[2:]
	case len(parts) > 3 && parts[0] == "apis":
		request.Group, parts = parts[1], parts[3:]
	default:
		return request, false
	}
	// The subresources status and finalize belong to the namespace itself, and are not resources within it.
	if len(parts) > 2 && parts[0] == "namespaces" && parts[2] != "status" && parts[2] != "finalize" {
		request.Namespace, parts = parts[1], parts[2:]
	}
	parts = append(parts, "", "") // the name and the subresource are optional
	request.Resource, request.Name, request.Subresource = parts[0], parts[1], parts[2]
	request.Verb = verbs[r.Method]
	isWatch, _ := strconv.ParseBool(r.URL.Query().Get("watch"))
	switch {
	case request.Verb == "get" && isWatch:
		request.Verb = "watch"
	case request.Verb == "get" && request.Name == "":
		request.Verb = "list"
	case request.Verb == "delete" && request.Name == "":
		request.Verb = "deletecollection"
	}
	return request, true
}

var verbs = map[string]string{
	http.MethodGet: "get", http.MethodPost: "create", http.MethodPut: "update", http.MethodPatch: "patch",
	http.MethodDelete: "delete",
}

// denial matches the message with which the authorizer refuses a request. Admission controllers answer with the same
// status and reason, so only the text tells the two apart. It occurs verbatim in a protobuf reply, too.
var denial = regexp.MustCompile(`is forbidden: User \\?"[^"]*" cannot \w+ resource`)

// setResult completes a request with the server's reply.
func setResult(r *protocol.Request, code int, body []byte) {
	r.Code = code
	if code < http.StatusBadRequest {
		return
	}
	var status struct{ Message string }
	_ = json.Unmarshal(body, &status) // a reply in protobuf is reported without its message
	r.Message, r.Denied = status.Message, code == http.StatusForbidden && denial.Match(body)
}
