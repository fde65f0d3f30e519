package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

// api is a small API server. It has pods and nothing else.
type api struct {
	lag  time.Duration // watches tell of a change so much later
	file *os.File      // has all changes

	mu      sync.Mutex
	more    *sync.Cond // signals another change
	changes []change   // the first makes version 1
	pods    map[string]*corev1.Pod
}

// change is what a watch tells.
type change struct {
	Type   watch.EventType `json:"type"`
	Object *corev1.Pod     `json:"object"`
	at     time.Time
}

// serve runs a minimal Kubernetes API server for pods, whose watches report each change after lag. It restores its
// state from a log of changes in the working directory.
func serve(lag time.Duration) error {
	file, err := os.OpenFile("changes.json", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return err
	}
	a := &api{lag: lag, file: file, pods: map[string]*corev1.Pod{}}
	a.more = sync.NewCond(&a.mu)
	for d := json.NewDecoder(file); ; {
		var c change
		if err := d.Decode(&c); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		a.apply(c)
	}
	http.HandleFunc("GET /api/v1/pods", a.watch)
	http.HandleFunc("POST /api/v1/namespaces/default/pods", a.create)
	http.HandleFunc("GET /api/v1/namespaces/default/pods/{name}", a.get)
	http.HandleFunc("DELETE /api/v1/namespaces/default/pods/{name}", a.delete)
	return http.ListenAndServe(":8001", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		http.DefaultServeMux.ServeHTTP(w, r)
	}))
}

// watch streams all changes after the requested version, including future ones. A client that asks for the initial
// events gets all changes from the beginning, and a bookmark when it has caught up.
func (a *api) watch(w http.ResponseWriter, r *http.Request) {
	version, _ := strconv.Atoi(r.FormValue("resourceVersion"))
	wantsInitialEvents, current := r.FormValue("sendInitialEvents") == "true", 0
	if wantsInitialEvents {
		a.mu.Lock()
		version, current = 0, len(a.changes)
		a.mu.Unlock()
	}
	for send := json.NewEncoder(w); ; version++ {
		if wantsInitialEvents && version == current {
			mark := &corev1.Pod{TypeMeta: kind, ObjectMeta: metav1.ObjectMeta{
				ResourceVersion: strconv.Itoa(current),
				Annotations:     map[string]string{metav1.InitialEventsAnnotationKey: "true"},
			}}
			_ = send.Encode(change{Type: watch.Bookmark, Object: mark})
		}
		if err := http.NewResponseController(w).Flush(); err != nil {
			return
		}
		c := a.after(version)                   // blocks until there is such a change
		time.Sleep(time.Until(c.at.Add(a.lag))) // Each change is reported late, so that the client's cache is stale.
		_ = send.Encode(c)
	}
}

// after waits for the change that follows a version.
func (a *api) after(version int) change {
	a.mu.Lock()
	defer a.mu.Unlock()
	for len(a.changes) <= version {
		a.more.Wait()
	}
	return a.changes[version]
}

// create adds the pod in the request, unless one with its name exists.
func (a *api) create(w http.ResponseWriter, r *http.Request) {
	pod := &corev1.Pod{}
	if err := json.NewDecoder(r.Body).Decode(pod); err != nil {
		refuse(w, apierrors.NewBadRequest(err.Error()))
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.pods[pod.Name] != nil {
		refuse(w, apierrors.NewAlreadyExists(resource, pod.Name))
		return
	}
	pod.Namespace = "default"
	a.change(w, watch.Added, pod)
}

func (a *api) get(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if pod := a.pods[r.PathValue("name")]; pod != nil {
		_ = json.NewEncoder(w).Encode(pod)
	} else {
		refuse(w, apierrors.NewNotFound(resource, r.PathValue("name")))
	}
}

func (a *api) delete(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if pod := a.pods[r.PathValue("name")]; pod != nil {
		a.change(w, watch.Deleted, pod.DeepCopy())
	} else {
		refuse(w, apierrors.NewNotFound(resource, r.PathValue("name")))
	}
}

// change saves a change of a pod to disk, applies it, wakes the watches, and answers with the pod.
func (a *api) change(w http.ResponseWriter, what watch.EventType, pod *corev1.Pod) {
	pod.ResourceVersion = strconv.Itoa(len(a.changes) + 1)
	c := change{what, pod, time.Now()}
	if err := errors.Join(json.NewEncoder(a.file).Encode(c), a.file.Sync()); err != nil {
		refuse(w, apierrors.NewInternalError(err))
		return
	}
	a.apply(c)
	a.more.Broadcast()
	fmt.Println("state", slices.Sorted(maps.Keys(a.pods))) // Gyre shows this line as the state of the program.
	_ = json.NewEncoder(w).Encode(pod)
}

func (a *api) apply(c change) {
	a.changes = append(a.changes, c)
	if a.pods[c.Object.Name] = c.Object; c.Type == watch.Deleted {
		delete(a.pods, c.Object.Name)
	}
}

var (
	kind     = metav1.TypeMeta{Kind: "Pod", APIVersion: "v1"}
	resource = corev1.Resource("pods")
)

// refuse answers with an error.
func refuse(w http.ResponseWriter, err *apierrors.StatusError) {
	w.WriteHeader(int(err.ErrStatus.Code))
	_ = json.NewEncoder(w).Encode(err.ErrStatus)
}
