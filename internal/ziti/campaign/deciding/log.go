package deciding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/display"
	"gyre/model"
	"gyre/model/controller"
	"gyre/model/raftlog"
	"gyre/model/router"
	"gyre/sim"
)

// A Step is what a node does in response to one input.
type Step struct {
	At      sim.Time
	Node    string
	Input   string // follows the name of the node, as in "receives create-reply (ok)"
	Actions []Action
	IsCut   bool `json:",omitzero"` // the log ends with this step, although the run goes on

	question // at the end of the step
}

// A question says where the model has last asked for the switches of a log: in this node, or else in any.
type question struct {
	asked       Place
	askedInStep bool
}

// An Action is an effect of a step, or several that are alike.
type Action struct {
	Text  string
	Count int
	// Stack is that of the first, innermost frame first. To keep a long log small, it is set only in the earliest action
	// with each StackID.
	Stack   []Place `json:",omitzero"`
	StackID int     `json:",omitzero"`

	question // before the first
}

// String returns the text of the action, with its count.
func (a Action) String() string {
	if a.Count > 1 {
		return fmt.Sprintf("%s (%d times)", a.Text, a.Count)
	}
	return a.Text
}

func (a Action) isLike(b Action) bool { return a.Text == b.Text && a.Count == b.Count }

// A log ignores the rest of its run after stormSteps steps without an outside event, and after maxSteps in all.
const (
	stormSteps = 20_000
	maxSteps   = 300_000
)

// A Log is an observer that collects the steps of one run.
type Log struct {
	// About is the terminator of interest. The log leaves out what concerns only other services or routers.
	About verdict.Subject

	switches model.Switches // whose questions are recorded
	// needsStacks, unless it is nil, selects the steps whose actions get stacks. Those cost several times the run.
	needsStacks func(sim.Time) bool
	until       sim.Time // at which the log is full, unless it is 0

	questions []question            // for the effects of the current step that are still to come
	asked     map[string]Place      // the last question of each node, and under "" that of any
	others    map[model.TermID]bool // the terminators that are left out

	peers  map[end]string // the names of the nodes at the other ends
	steps  []Step
	config *model.Config

	now        sim.Time
	sinceEvent int            // the number of steps since the last outside event
	stackIDs   map[caller]int // from 1

	current Step
	isNoise bool // the current step counts only if it has an action
	tracer  tracer
}

// An end is a connection as one node has it.
type end struct {
	node sim.NodeID
	conn sim.ConnID
}

// Steps returns the steps so far.
func (l *Log) Steps() []Step {
	l.endStep()
	if l.hasTooManySteps() {
		l.steps[len(l.steps)-1].IsCut = true
	}
	return l.steps
}

// Restart implements play.Restarter.
func (l *Log) Restart() {
	*l = Log{About: l.About, switches: l.switches, needsStacks: l.needsStacks, until: l.until}
}

// NewProcess implements play.ProcessObserver.
func (l *Log) NewProcess(_ sim.NodeID, cfg *model.Config) {
	l.config = cfg
	if l.peers == nil {
		l.peers, l.others, l.asked = map[end]string{}, map[model.TermID]bool{}, map[string]Place{}
		l.stackIDs = map[caller]int{}
	}
	if !l.switches.Empty() {
		cfg.Asked = l.ask
	}
}

// ask records where the model asks for a switch.
func (l *Log) ask(s model.Switch) {
	if !l.switches.Has(s) {
		return
	}
	place := withoutHelpers(currentCaller().places())[0]
	l.current.question = question{place, true}
	l.asked[""], l.asked[l.current.Node] = place, place
}

// isOther reports whether a message concerns only other terminators.
func (l *Log) isOther(m *model.Msg) bool {
	service, router, terms := m.Service, m.Router, []model.TermID{m.Term}
	switch body := m.Body.(type) {
	case *model.Entry:
		service, router, terms = body.Service, body.Router, append([]model.TermID{body.Term}, body.Terms...)
	case *model.TermList:
		terms = body.Terms
	case *model.CheckList:
		terms = nil
		for _, check := range body.Checks {
			terms = append(terms, check.Term)
		}
	}
	differs := func(a, b uint64) bool { return a != 0 && b != 0 && a != b }
	isOtherService := differs(uint64(service), uint64(l.About.Service))
	if isOtherService || service != 0 && differs(uint64(l.config.Identity(router)), uint64(l.About.Router)) {
		if len(terms) == 1 && terms[0] != 0 {
			l.others[terms[0]] = true
		}
		return true
	}
	terms = slices.DeleteFunc(slices.Clone(terms), func(t model.TermID) bool { return t == 0 })
	return len(terms) > 0 && !slices.ContainsFunc(terms, func(t model.TermID) bool { return !l.others[t] })
}

// Event implements sim.Observer.
func (l *Log) Event(sim.Time, sim.Outside) {
	l.endStep()
	if !l.IsFull() {
		l.sinceEvent = 0
	}
}

// Requested implements sim.EffectTracer.
func (l *Log) Requested() {
	if l.IsFull() {
		return
	}
	if l.needsStacks == nil || l.needsStacks(l.current.At) {
		l.tracer.Requested()
	}
	l.questions = append(l.questions, l.current.question)
}

// IsFull reports whether the log ignores the rest of its run.
func (l *Log) IsFull() bool { return l.hasTooManySteps() || l.until > 0 && l.now > l.until }

func (l *Log) hasTooManySteps() bool { return l.sinceEvent >= stormSteps || len(l.steps) >= maxSteps }

// Input implements sim.Observer.
func (l *Log) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	l.endStep()
	l.now = s.At
	if l.IsFull() {
		return
	}
	l.tracer.Reset()
	l.current = Step{At: s.At, Node: l.config.Names.Nodes[s.Node]}
	l.current.asked, l.questions = cmp.Or(l.asked[l.current.Node], l.asked[""]), nil
	l.current.Input, l.isNoise = l.describeInput(s.Node, in)
	l.isNoise = l.isNoise || l.isOther(&in.Msg)
	if in.Kind == sim.Up {
		l.peers[end{s.Node, in.Conn}] = l.config.Names.Nodes[in.From]
	}
}

func (l *Log) endStep() {
	if l.current.Input != "" && (!l.isNoise || l.current.Actions != nil) {
		l.steps = append(l.steps, l.current)
		l.sinceEvent++
	}
	l.current = Step{}
}

// Effect implements sim.Observer.
func (l *Log) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if l.IsFull() {
		return
	}
	from, asked := l.tracer.Next(), l.current.question
	if len(l.questions) > 0 {
		asked, l.questions = l.questions[0], l.questions[1:]
	}
	text, actions := l.describeEffect(s.Node, e), l.current.Actions
	switch i := slices.IndexFunc(actions, func(a Action) bool { return a.Text == text }); {
	case text == "":
	case i >= 0:
		actions[i].Count++
	default:
		action := Action{Text: text, Count: 1, StackID: l.stackIDs[from], question: asked}
		if action.StackID == 0 {
			action.Stack, action.StackID = from.places(), len(l.stackIDs)+1
			l.stackIDs[from] = action.StackID
		}
		l.current.Actions = append(actions, action)
	}
}

// fillStacks gives every action the stack that only the earliest with its StackID has.
func fillStacks(steps []Step) {
	stacks := map[int][]Place{}
	for _, s := range steps {
		for i := range s.Actions {
			if a := &s.Actions[i]; a.Stack != nil {
				stacks[a.StackID] = a.Stack
			} else {
				a.Stack = stacks[a.StackID]
			}
		}
	}
}

const (
	aController = "a controller"
	aRouter     = "a router"
	aProgram    = "a program"
)

func roleOf(name string) string {
	switch {
	case strings.HasPrefix(name, "ctl"):
		return aController
	case strings.HasPrefix(name, "rtr"):
		return aRouter
	}
	return aProgram
}

// timerName returns what a timer is for, or "" for one that only drives raft or heartbeats.
func (l *Log) timerName(node sim.NodeID, timer sim.TimerID) string {
	word := ""
	switch roleOf(l.config.Names.Nodes[node]) {
	case aController:
		word = controller.TimerWord(timer)
	case aRouter:
		word = router.TimerWord(timer, len(l.config.Controllers)+len(l.config.Spares))
	}
	switch word {
	case "raft", "heartbeat", "silence", "mesh":
		return ""
	case "":
		return "a timer"
	}
	return "a timer (" + word + ")"
}

func isNoise(m *model.Msg) bool {
	switch m.Kind {
	case model.RaftPacket, model.Heartbeat, model.HeartbeatReply, model.NoteAppended:
		return true
	}
	return false
}

// describeInput says why a node takes a step. noise reports that the input itself is of no interest.
func (l *Log) describeInput(node sim.NodeID, in *sim.Input[model.Msg]) (text string, noise bool) {
	switch in.Kind {
	case sim.Boot:
		return "starts", false
	case sim.Deliver:
		return "receives " + l.describeMessage(&in.Msg), isNoise(&in.Msg)
	case sim.Command:
		return "is given the command " + l.describeMessage(&in.Msg), false
	case sim.Up:
		return "gains a connection", false
	case sim.Down:
		return "loses a connection", false
	case sim.DialFailed:
		return "fails to connect", false
	case sim.Overflow:
		return "has no room for " + l.describeMessage(&in.Msg), false
	case sim.Work:
		return "takes up " + l.describeMessage(&in.Msg), isNoise(&in.Msg)
	}
	if name := l.timerName(node, in.Timer); name != "" {
		return "is woken by " + name, false
	}
	return "is woken by the timer for raft or heartbeats", true
}

// describeEffect says what a node does, or returns "" if that is of no interest.
func (l *Log) describeEffect(node sim.NodeID, e *sim.Effect[model.Msg]) string {
	if isNoise(&e.Msg) || l.isOther(&e.Msg) {
		return ""
	}
	switch e.Kind {
	case sim.Send, sim.Datagram:
		if peer := l.peers[end{node, e.Conn}]; peer != "" && e.Kind == sim.Send {
			return "sends " + l.describeMessage(&e.Msg) + " to " + peer
		}
		return "sends " + l.describeMessage(&e.Msg)
	case sim.Refused:
		return "fails to send " + l.describeMessage(&e.Msg)
	case sim.Reply:
		return "answers the operator (" + e.Msg.Code.String() + ")"
	case sim.Note:
		return l.describeNote(&e.Msg)
	case sim.Defer:
		return "queues " + l.describeMessage(&e.Msg)
	case sim.Dial:
		return "dials"
	case sim.Close:
		return "closes a connection"
	case sim.Exit:
		return "exits"
	case sim.Save, sim.Erase:
		if roleOf(l.config.Names.Nodes[node]) != aController {
			return writes + "to its disk"
		}
		if isRaft := e.File < raftlog.FileEnd; !isRaft && e.Msg.Term != 0 {
			return writes + "a terminator to its disk"
		}
	case sim.Arm:
		if name := l.timerName(node, e.Timer); name != "" {
			return sets + strings.TrimPrefix(name, "a timer") + " to " + display.Time(e.After)
		}
	case sim.Disarm:
		if name := l.timerName(node, e.Timer); name != "" {
			return stops + strings.TrimPrefix(name, "a timer")
		}
	}
	return ""
}

// Parts of the texts of actions.
const (
	aTask   = "a task"
	sets    = "sets a timer"
	stops   = "stops a timer"
	notes   = "notes "
	writes  = "writes "
	resizes = "sets the window of its rate limiter"
)

// describeMessage names a message as traces do, with its result or the change that it carries.
func (l *Log) describeMessage(m *model.Msg) string {
	var details []string
	switch body := m.Body.(type) {
	case *model.Entry:
		details = append(details, body.Verb.String())
	case *model.DesiredList:
		services := 0
		for _, wanted := range body.Wanted {
			if l.About.Service == 0 || wanted.Service == l.About.Service {
				services++
			}
		}
		details = append(details, fmt.Sprint("services: ", services))
	case *model.CheckList:
		isMissing := func(check model.Check) bool { return !check.Valid && !l.others[check.Term] }
		if m.Kind == model.ValidateReply && slices.ContainsFunc(body.Checks, isMissing) {
			details = append(details, "not hosted")
		}
	}
	if m.Kind == model.Task { // Its code is private to the package that has queued it.
		return aTask
	}
	if m.Code != model.None {
		details = append(details, m.Code.String())
	}
	if details == nil {
		return m.Kind.String()
	}
	return m.Kind.String() + " (" + strings.Join(details, ", ") + ")"
}

// describeNote puts a change of a node's state into words.
func (l *Log) describeNote(m *model.Msg) string {
	either := func(on, off string) string {
		if m.Flags&model.On != 0 {
			return on
		}
		return off
	}
	switch m.Kind {
	case model.NoteApplied:
		return "applies the log entry" + strings.TrimPrefix(l.describeMessage(m), m.Kind.String())
	case model.NoteState, model.NoteObject:
		return fmt.Sprintf("moves a terminator from %s to %s (%s)", m.From, m.State, m.Code)
	case model.NoteDesired:
		return fmt.Sprintf("learns that it should host %d of a service's terminators", m.N)
	case model.NoteLeader:
		return either("becomes the leader", "stops being the leader")
	case model.NoteFollows:
		if m.Peer == 0 {
			return "forgets the leader"
		}
		return "learns who leads"
	case model.NoteChannel:
		return either("considers a control channel up", "considers a control channel down")
	case model.NoteResponsive:
		return either("considers a controller responsive", "considers a controller unresponsive")
	case model.NoteWindow:
		return fmt.Sprintf("%s to %d", resizes, m.N)
	case model.NoteGaveUp:
		return "gives up a terminator"
	case model.NoteReestablish:
		return "begins to create its terminators again"
	case model.NoteValidation:
		return "queues the delete of a terminator that has failed a validation"
	case model.NoteListener:
		return either("begins to listen at a router", "stops listening at a router")
	case model.NoteWhy:
		return notes + "the reason " + m.Code.String()
	}
	return notes + l.describeMessage(m)
}
