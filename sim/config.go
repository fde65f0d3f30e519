package sim

// Config says what a world is made of besides its hosts.
type Config struct {
	Seed    Seed
	Names   Namer  // names for the trace; nil shows numbers
	Events  uint64 // limit on events; 0 means EventsMax
	Shuffle bool   // draw the order of events of one instant from the seed instead of first come, first served
	Heap    bool   // use the plain heap instead of the list and the timing wheel: slower, the same run
	Link    Link   // for links that SetLink did not change

	Linger   bool // what was sent before a connection was closed leaves its send queue, as it does in TCP
	NoDigest bool // compute no digest, which takes about a seventh of a run's time; Digest returns 0

	// DialsAwaitResume lets a dial to a paused host succeed if the host resumes before the dial times out, as it does if
	// the kernel has accepted the connection and the handshake waits for the process.
	DialsAwaitResume bool

	// NoHistory leaves World.History empty, which saves memory if clients repeat many operations. Observers still see
	// each reply. Such a world cannot be steered.
	NoHistory bool

	// NoZeroMessages keeps World.Digest and World.State from calling Canon on the zero Msg of an input or an effect that
	// has no message. It is not the default because saved digests include those calls.
	NoZeroMessages bool
}

// Link is how messages travel from one host to another, one direction.
type Link struct {
	Latency Duration // the least a message takes
	Jitter  Duration // it takes up to this much longer, drawn per message; 0 draws nothing
	Queue   int      // messages the send queue of a connection holds; 0 means 64
	Loss    uint64   // datagrams only: lost, in 1/1000
	Copies  uint64   // datagrams only: delivered twice, in 1/1000
}

// Lane is a worker pool inside a host. It models work that the real system does in goroutines. Tasks start in
// order; with several workers they may finish in any order.
type Lane struct {
	Name    string
	Workers int      // tasks done at one time; 0 means no bound, each task races on its own
	Queue   int      // tasks waiting; 0 means no bound. A task too many comes back as Overflow
	Min     Duration // the least a task takes
	Max     Duration // the most; drawn per task; equal bounds draw nothing
}
