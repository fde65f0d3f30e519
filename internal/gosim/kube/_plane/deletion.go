package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
)

// hasDeletedInForeground is set once an object has waited for the deletion of its children. From then on the garbage
// collector takes time, since it would otherwise finish before the operator gets its first event.
var hasDeletedInForeground atomic.Bool

// noteForegroundDeletion looks at an object that is about to be stored.
func noteForegroundDeletion(object runtime.Object) {
	m, err := meta.Accessor(object)
	if err == nil && slices.Contains(m.GetFinalizers(), metav1.FinalizerDeleteDependents) {
		hasDeletedInForeground.Store(true)
	}
}

var podPath = regexp.MustCompile(`^/api/v1/namespaces/[^/]+/pods(/[^/]+)?$`)

// withoutGracePeriods gives each deletion of pods a grace period of 0, since no container has to stop. A pod then
// disappears with the request that deletes it, and reports name the sender of that request in place of the kubelet.
func withoutGracePeriods(api http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete && podPath.MatchString(r.URL.Path) {
			r = r.Clone(r.Context())
			clearGracePeriod(r)
		}
		api.ServeHTTP(w, r)
	})
}

// clearGracePeriod changes the options of a deletion, which are in its body or, if that is empty, in its URL. It leaves
// a body that it cannot decode to the server.
func clearGracePeriod(r *http.Request) {
	body, _ := io.ReadAll(r.Body) // a client that is gone needs no answer
	options := &metav1.DeleteOptions{}
	if len(body) == 0 {
		query := r.URL.Query()
		query.Set("gracePeriodSeconds", "0")
		r.URL.RawQuery = query.Encode()
	} else if decoded, _, _ := scheme.Codecs.UniversalDeserializer().Decode(body, nil, options); decoded == options {
		options.GracePeriodSeconds = new(int64(0))
		body, _ = json.Marshal(options) // it has only strings and numbers
		r.Header.Set("Content-Type", "application/json")
	}
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
}
