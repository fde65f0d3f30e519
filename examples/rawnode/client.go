package rawnode

// retryTicks is how long a client waits before it asks the next server.
const retryTicks = 5

// batch is the number of requests after which a client moves on to the next server, to spread the load.
const batch = 4

// A Client has one request under way at a time, and repeats it until it is answered. Its ID must never be reused.
type Client struct {
	Env     Env
	ID      uint64
	Servers []uint64

	request Request
	done    func(value string)
	retries uint64
	waited  int
}

// Idle reports whether the last request has been answered.
func (c *Client) Idle() bool { return c.done == nil }

// Do sends a request, and calls done with its answer. The client must be idle.
func (c *Client) Do(op, key, value string, done func(value string)) {
	c.request, c.done = Request{Client: c.ID, Seq: c.request.Seq + 1, Op: op, Key: key, Value: value}, done
	c.send()
}

func (c *Client) send() {
	c.request.Attempt, c.waited = c.retries, 0
	c.Env.Send(c.Servers[(c.ID+c.retries+c.request.Seq/batch)%uint64(len(c.Servers))], Message{Request: c.request})
}

// Tick must be called every 100 ms.
func (c *Client) Tick() {
	c.waited++
	if !c.Idle() && c.waited >= retryTicks {
		c.retries++
		c.send()
	}
}

// Receive takes an answer.
func (c *Client) Receive(m Message) {
	if done := c.done; done != nil && m.Seq == c.request.Seq {
		c.done = nil
		done(m.Value)
	}
}
