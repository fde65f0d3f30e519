package proxy

import (
	"context"
	"net/http"
	"slices"
	"time"

	"gyre/internal/gosim/kube/protocol"
)

// A watch is the http.ResponseWriter into which the API server streams events for the operator. It queues them, so that
// they can be delayed or dropped.
type watch struct {
	http.ResponseWriter
	viewer
	proxy     *Proxy
	ctx       context.Context
	end       context.CancelFunc
	code      int           // the HTTP status of the reply
	unflushed []byte        // what the server has written since its last flush
	wake      chan struct{} // signals a new chunk

	// These are guarded by proxy.mu.
	queue       []chunk   // oldest first
	silentSince time.Time // when the first event was dropped; zero if none was
}

// A chunk is the data of one flush.
type chunk struct {
	data         []byte
	written, due time.Time
}

// SetWatchFault replaces the fault that applies to the watches of a resource. A silent fault drops all their events.
// When such a fault ends, the watches that it affected are closed and cannot be resumed, so that their clients list the
// resource again.
func (p *Proxy) SetWatchFault(f protocol.WatchFault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	wasSilent := slices.DeleteFunc(slices.Clone(p.watches), func(w *watch) bool { return !p.faultOf(w.resource).Silent })
	p.watchFaults[f.Resource] = f
	for _, w := range wasSilent {
		if !p.faultOf(w.resource).Silent {
			p.expired[w.viewer]++ // register refuses the next attempt to resume
			w.end()
		}
	}
}

// faultOf combines the fault of a resource with that of all resources. The caller holds p.mu.
func (p *Proxy) faultOf(resource string) protocol.WatchFault {
	own, all := p.watchFaults[resource], p.watchFaults[protocol.AllResources]
	return protocol.WatchFault{Delay: max(own.Delay, all.Delay), Silent: own.Silent || all.Silent}
}

// behind returns how stale the view v is, which one replica of the operator has of one resource. That is the age of the
// oldest watch event that a fault has dropped or is delaying, or 0 if there is none. But it is at most the time since
// the replica last read the resource directly from the server.
func (p *Proxy) behind(v viewer) (age time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.watches {
		if w.viewer != v {
			continue
		}
		if hasDroppedEvents := !w.silentSince.IsZero(); hasDroppedEvents {
			age = max(age, time.Since(w.silentSince))
		}
		if oldestIsDelayed := len(w.queue) > 0 && w.queue[0].due.After(w.queue[0].written); oldestIsDelayed {
			age = max(age, time.Since(w.queue[0].written))
		}
	}
	return min(age, time.Since(p.lastRead[v]))
}

// serveWatch serves a watch request of the operator. The API server writes its events into a queue, from which they go
// to the client when they are due, so that a fault can delay or drop them. A request that resumes a watch that has
// missed events gets 410 Gone.
func (p *Proxy) serveWatch(client http.ResponseWriter, r *http.Request, request protocol.Request) {
	w := &watch{ResponseWriter: client, viewer: viewer{request.Writer, request.Resource}, proxy: p}
	w.ctx, w.end = context.WithCancel(r.Context())
	w.wake = make(chan struct{}, 1)
	defer w.end()
	query := r.URL.Query()
	resumes := query.Get("resourceVersion") != "" && query.Get("sendInitialEvents") != "true"
	if !p.register(w, resumes) {
		writeStatus(client, http.StatusGone, "Expired", "too old resource version")
		return
	}
	defer p.unregister(w)
	// The API server writes to w in a goroutine of its own, while this one delivers the queued events.
	served := make(chan struct{})
	go func() {
		defer close(served)
		p.api.ServeHTTP(w, r.WithContext(w.ctx))
		// If RBAC has denied the watch, the error is in what the server has written without flushing.
		p.reportDenial(request, w.code, w.unflushed)
		w.Flush()
	}()
	for ended := false; !ended; {
		select {
		case <-w.wake: // the queue has grown
		case <-served:
			ended = true
		}
		w.deliver() // also after the end, for what is still queued
	}
}

// register adds a watch to those that faults affect. It reports false if the watch must be refused, because it resumes
// one that has missed events.
func (p *Proxy) register(w *watch, resumes bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if resumes && p.expired[w.viewer] > 0 {
		p.expired[w.viewer]--
		return false
	}
	if !p.watched[w.resource] {
		p.watched[w.resource] = true
		p.report(protocol.Record{Watched: w.resource})
	}
	p.watches = append(p.watches, w)
	return true
}

func (p *Proxy) unregister(w *watch) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.watches = slices.DeleteFunc(p.watches, func(other *watch) bool { return other == w })
	// A client that has missed events must not resume from a bookmark, even if the server has ended the watch.
	if !w.silentSince.IsZero() && p.expired[w.viewer] == 0 {
		p.expired[w.viewer]++
	}
}

// deliver sends the queued chunks to the client, each when it is due. It gives up when the watch is ended.
func (w *watch) deliver() {
	for w.ctx.Err() == nil {
		w.proxy.mu.Lock()
		queue := w.queue
		w.proxy.mu.Unlock()
		if len(queue) == 0 {
			return
		}
		if wait := time.Until(queue[0].due); wait > 0 {
			select {
			case <-time.After(wait):
			case <-w.ctx.Done():
				return
			}
		}
		w.proxy.mu.Lock()
		w.queue = w.queue[1:]
		w.proxy.mu.Unlock()
		_, _ = w.ResponseWriter.Write(queue[0].data) // if the client is gone, the context ends
		_ = http.NewResponseController(w.ResponseWriter).Flush()
	}
}

func (w *watch) WriteHeader(code int) {
	w.code = code
	w.ResponseWriter.WriteHeader(code)
}

func (w *watch) Write(data []byte) (int, error) {
	w.unflushed = append(w.unflushed, data...)
	return len(data), nil
}

// Flush implements http.Flusher. It queues what the API server has written since the last flush, with the delay of the
// current fault. If a fault drops events, this and all later events of the watch are dropped.
func (w *watch) Flush() {
	now := time.Now()
	c := chunk{data: w.unflushed, written: now, due: now}
	w.unflushed = nil
	w.proxy.mu.Lock()
	defer w.proxy.mu.Unlock()
	if hasEvents := len(c.data) > 0 && w.code < http.StatusBadRequest; hasEvents {
		fault := w.proxy.faultOf(w.resource)
		if fault.Silent && w.silentSince.IsZero() {
			w.silentSince = now
		}
		if !w.silentSince.IsZero() {
			return
		}
		c.due = now.Add(fault.Delay)
	}
	w.queue = append(w.queue, c)
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// CloseNotify exists because the API server streams only into writers that have it.
func (w *watch) CloseNotify() <-chan bool {
	closed := make(chan bool, 1)
	context.AfterFunc(w.ctx, func() { closed <- true })
	return closed
}
