package proxy

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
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
	switch {
	case request.Verb == "get" && request.Name == "" && isSet(r.URL.Query(), "watch"):
		request.Verb = "watch"
	case request.Verb == "get" && request.Name == "":
		request.Verb = "list"
	case request.Verb == "delete" && request.Name == "":
		request.Verb = "deletecollection"
	}
	return request, true
}

// needsEtcd reports whether a get or a list with the given query fails when etcd does. One that names a resource
// version, as the lists of an informer do, is answered by the watch cache of a real server (cacher.CacheDelegator).
func needsEtcd(query url.Values) bool {
	return query.Get("resourceVersion") == "" && query.Get("continue") == ""
}

// isSet returns a boolean parameter as the server reads it (runtime.Convert_Slice_string_To_bool).
func isSet(query url.Values, name string) bool {
	return query.Has(name) && query.Get(name) != "0" && !strings.EqualFold(query.Get(name), "false")
}

var verbs = map[string]string{
	http.MethodGet: "get", http.MethodPost: "create", http.MethodPut: "update", http.MethodPatch: "patch",
	http.MethodDelete: "delete",
}

// denial matches the message with which the authorizer refuses a request. Admission controllers answer with the same
// status and reason, so only the text tells the two apart.
var denial = regexp.MustCompile(`is forbidden: User "[^"]*" cannot \w+ resource`)

// setResult completes a request with the server's reply.
func setResult(r *protocol.Request, code int, body []byte) {
	r.Code = code
	if code < http.StatusBadRequest {
		return
	}
	var status struct {
		Message string
		Details struct{ Name string }
	}
	if envelope, isProtobuf := bytes.CutPrefix(body, []byte("k8s\x00")); isProtobuf {
		// The numbers are those of runtime.Unknown, metav1.Status and metav1.StatusDetails.
		const raw, message, details, name = 2, 3, 5, 1
		encoded := protobufField(envelope, raw)
		status.Message = string(protobufField(encoded, message))
		status.Details.Name = string(protobufField(protobufField(encoded, details), name))
	} else {
		_ = json.Unmarshal(body, &status) // any other reply is reported without a message
	}
	r.Message, r.Denied = status.Message, code == http.StatusForbidden && denial.MatchString(status.Message)
	// The path of a creation lacks the name. What is not found then is the namespace.
	if r.Verb == "create" && r.Name == "" && code != http.StatusNotFound {
		r.Name = status.Details.Name
	}
}

// protobufField returns the string or message with a number in an encoded message, or nil. It stops at the first field
// that is neither, since all that are needed here come before that.
func protobufField(message []byte, number uint64) []byte {
	const lengthDelimited = 2
	for rest := bytes.NewBuffer(message); ; {
		tag, tagErr := binary.ReadUvarint(rest)
		size, sizeErr := binary.ReadUvarint(rest)
		if tagErr != nil || sizeErr != nil || tag&7 != lengthDelimited || size > uint64(rest.Len()) {
			return nil
		}
		if value := rest.Next(int(size)); tag>>3 == number {
			return value
		}
	}
}
