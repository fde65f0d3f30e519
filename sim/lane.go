package sim

// lane is a Lane at work.
type lane[M Canonical] struct {
	Lane
	stream  Stream
	busy    int
	waiting ring[task[M]]
}

// task is work that waits for a worker.
type task[M Canonical] struct {
	msg   M
	cause uint64
	root  uint32
}

func (l *lane[M]) clear() {
	l.busy = 0
	l.waiting.clear()
}

// deferTask submits a task to a worker pool (lane) of h. The task starts if a worker is free, and otherwise waits in
// the queue. If the queue is full, it returns to the node as an Overflow input.
func (w *World[M]) deferTask(h *host[M], id LaneID, msg *M) {
	if int(id) >= len(h.lanes) {
		Fail("host %s has no lane %d", h.name, id)
	}
	pool := &h.lanes[id]
	workerFree := pool.Workers == 0 || pool.busy < pool.Workers // 0 is unlimited
	queueFull := pool.Queue > 0 && pool.waiting.len() >= pool.Queue
	switch {
	case workerFree:
		w.startTask(h, id, msg, w.cause, w.root)
	case queueFull:
		slot := w.storePayload(Input[M]{Kind: Overflow, Lane: id, Msg: *msg}, h.life)
		w.schedule(w.now, evInput, h.id, slot, laneSource(h.id, id))
	default:
		pool.waiting.push(task[M]{msg: *msg, cause: w.cause, root: w.root})
	}
}

// startTask occupies a worker of a worker pool (lane) and schedules the end of the task after a random duration, scaled
// by the host's overload factor.
func (w *World[M]) startTask(h *host[M], id LaneID, msg *M, cause uint64, root uint32) {
	pool := &h.lanes[id]
	pool.busy++
	duration := pool.Min
	if pool.Max > pool.Min {
		duration = pool.stream.Between(pool.Min, pool.Max)
		w.draws++
	}
	duration *= h.slowdown
	slot, stored := w.allocPayload()
	stored.in.Msg = *msg
	stored.in.Kind, stored.in.Lane, stored.life = Work, id, h.life
	var e event
	e.at, e.cause, e.root, e.host, e.payload, e.kind, e.lane = w.now.Add(duration), cause, root, h.id, slot, evWork, id
	// Simultaneous events keep their order if they have the same source, as the tasks of a single worker must. Those of
	// several workers may finish in any order, so each task with a random duration gets a source of its own.
	source := laneSource(h.id, id)
	if concurrent := pool.Workers != 1; concurrent {
		durationsDrawn := pool.stream.n
		source |= durationsDrawn << 16
	}
	w.enqueue(&e, source)
}

// finishTask handles the end of a task in a worker pool (lane): the worker starts the next waiting task, and the node
// gets a Work input. Tasks of a process that has since ended are dropped.
func (w *World[M]) finishTask(h *host[M], e *event) {
	if !h.runs(w.payloads[e.payload].life) {
		w.freePayload(e.payload)
		return
	}
	pool := &h.lanes[e.lane]
	if pool.busy <= 0 {
		Fail("host %s: lane %s finished more than it began", h.name, pool.Name)
	}
	pool.busy--
	if pool.waiting.len() > 0 {
		next := pool.waiting.pop()
		w.startTask(h, e.lane, &next.msg, next.cause, next.root)
	}
	w.deliver(h, e.payload)
}

// ring is a queue that keeps its memory.
type ring[T any] struct {
	items []T
	head  int
}

func (r *ring[T]) len() int { return len(r.items) - r.head }

func (r *ring[T]) push(v T) {
	if r.head > 32 && r.head*2 > len(r.items) {
		n := copy(r.items, r.items[r.head:])
		clear(r.items[n:])
		r.items, r.head = r.items[:n], 0
	}
	r.items = append(r.items, v)
}

func (r *ring[T]) pop() T {
	var zero T
	v := r.items[r.head]
	r.items[r.head] = zero
	r.head++
	if r.head == len(r.items) {
		r.items, r.head = r.items[:0], 0
	}
	return v
}

func (r *ring[T]) clear() {
	clear(r.items)
	r.items, r.head = r.items[:0], 0
}

// at returns the i-th waiting item.
func (r *ring[T]) at(i int) *T { return &r.items[r.head+i] }
