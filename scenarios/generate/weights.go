package generate

import (
	"gyre/internal/zitibase/steps"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// anyController stands for a controller that is drawn for one step.
const anyController = "any"

// weights says how often the generator makes each choice.
type weights struct {
	controllers, spares, routers, hosts, services, terminators, programs, routersOfProgram choice[int]
	nonVoters, standalone, twin, program, legacy                                           percentage
	client, programLimit                                                                   choice[string]

	latency, jitter                                             choice[sim.Duration] // in milliseconds, and in per cent
	distance, settings                                          choice[int]
	distances, settingIsCount, shuffle, manual, missingEndpoint percentage

	rounds, steps choice[int]

	// nextPart has the choices after a step about each part, and then that for the first step.
	nextPart [numParts + 1]choice[part]
	verbs    [numParts]choice[*steps.Verb]

	start, pause, gap, span, delay                  choice[scale]
	holdingPart, partWhileHeld                      choice[part]
	holdingSpan, gapWhileHeld                       choice[scale]
	controller                                      choice[string] // "" is that of the round
	allForms, otherRouters, allPrograms, newService percentage
	undone, spelledOut, repeated, lasting           percentage
	held, upgrade                                   percentage
}

// newWeights returns numbers that were fitted to show the most bugs in a CPU second, with the bugs that BenchmarkFind
// in package fuzz does not hold out. Those for several controllers and for rare choices were then raised, since a fit
// knows only the bugs that have been found.
func newWeights() *weights {
	return &weights{
		verbs:            verbsByPart(),
		controllers:      choice[int]{{1, 130}, {2, 370}, {3, 400}, {4, 10}, {5, 50}, {6, 5}, {7, 10}, {8, 5}, {9, 5}},
		spares:           choice[int]{{0, 750}, {1, 230}, {2, 10}},
		routers:          choice[int]{{1, 640}, {2, 320}, {3, 10}, {6, 20}, {15, 10}, {50, 5}},
		hosts:            choice[int]{{1, 300}, {2, 290}, {3, 400}, {8, 10}},
		services:         choice[int]{{0, 840}, {3, 100}, {10, 10}, {40, 30}, {200, 10}},
		terminators:      choice[int]{{1, 870}, {2, 110}, {3, 20}},
		routersOfProgram: choice[int]{{1, 660}, {2, 270}, {4, 55}},
		nonVoters:        8,
		standalone:       50,
		twin:             25,
		program:          65,
		client: choice[string]{
			{"sdk-golang", 570}, {"ziti-edge-tunnel", 150}, {"ziti-tunnel", 180}, {"ziti-sdk-c", 130}, {"ziti-sdk-jvm", 50},
		},
		programLimit:    choice[string]{{"", 920}, {" max=1", 80}},
		latency:         choice[sim.Duration]{{1, 10}, {10, 440}, {50, 200}, {150, 55}, {400, 300}},
		jitter:          choice[sim.Duration]{{0, 10}, {20, 600}, {100, 400}},
		distance:        choice[int]{{1, 20}, {10, 460}, {100, 400}, {300, 110}},
		settings:        choice[int]{{0, 780}, {1, 70}, {3, 150}},
		distances:       46,
		settingIsCount:  58,
		shuffle:         10,
		manual:          6,
		missingEndpoint: 45,
		programs:        choice[int]{{1, 920}, {2, 45}, {8, 15}, {24, 20}},
		legacy:          30,
		allPrograms:     56,
		lasting:         15,
		rounds:          choice[int]{{1, 160}, {2, 90}, {3, 500}, {5, 250}},
		steps:           choice[int]{{1, 5}, {2, 130}, {3, 140}, {4, 240}, {6, 490}},
		nextPart: [...]choice[part]{
			{{ofControllers, 180}, {ofRouter, 490}, {ofTerminator, 330}},
			{{ofControllers, 240}, {ofRouter, 200}, {ofTerminator, 560}},
			{{ofControllers, 300}, {ofRouter, 320}, {ofTerminator, 380}},
			{{ofControllers, 510}, {ofRouter, 290}, {ofTerminator, 200}},
		},
		start: choice[scale]{{atOnce, 20}, {moments, 70}, {seconds, 890}, {minutes, 20}},
		pause: choice[scale]{{seconds, 560}, {aMinute, 430}, {minutes, 10}},
		gap: choice[scale]{
			{atOnce, 80}, {messages, 180}, {moments, 390}, {seconds, 240}, {aMinute, 100}, {minutes, 5},
		},
		span:          choice[scale]{{messages, 75}, {moments, 170}, {seconds, 310}, {aMinute, 420}, {minutes, 60}},
		delay:         choice[scale]{{moments, 220}, {seconds, 530}, {aMinute, 260}},
		controller:    choice[string]{{"", 200}, {anyController, 190}, {plan.GroupLeader, 300}, {plan.GroupControllers, 300}},
		held:          26,
		holdingPart:   choice[part]{{ofControllers, 280}, {ofRouter, 720}},
		partWhileHeld: choice[part]{{ofControllers, 110}, {ofRouter, 45}, {ofTerminator, 850}},
		holdingSpan:   choice[scale]{{seconds, 190}, {aMinute, 760}, {minutes, 50}},
		gapWhileHeld:  choice[scale]{{atOnce, 120}, {messages, 310}, {moments, 320}, {seconds, 260}},
		allForms:      42,
		otherRouters:  20,
		newService:    34,
		undone:        86,
		spelledOut:    36,
		repeated:      3,
		upgrade:       4,
	}
}

// verbWeights returns the weights of a verb in each part. Zero is for a part that it cannot be about, or if the verb
// only undoes another. The generator draws upgrade for all nodes in turn, and Choose draws drain.
func verbWeights() map[string][numParts]int {
	return map[string][numParts]int{
		"connect":        {0, 15, 0},
		"disconnect":     {0, 35, 0},
		"host":           {0, 0, 45},
		"retire":         {0, 0, 65},
		"bind":           {0, 0, 40},
		"unbind":         {0, 0, 50},
		"allow":          {0, 0, 10},
		"deny":           {0, 0, 100},
		"touch":          {0, 0, 90},
		"touch-identity": {0, 60, 0},
		"tunneler-off":   {0, 55, 0},
		"tunneler-on":    {0, 0, 0},
		"delete":         {0, 0, 270},
		"drain":          {0, 0, 0},
		"toggle":         {0, 0, 50},
		"lookup":         {0, 0, 5},
		"call":           {0, 0, 45},
		"watch":          {0, 0, 75},
		"crash":          {25, 45, 20},
		"pause":          {20, 65, 10},
		"resume":         {0, 0, 0},
		"skew":           {10, 5, 5},
		"overload":       {15, 15, 20},
		"cut":            {40, 70, 30},
		"heal":           {0, 0, 0},
		"slow":           {15, 10, 110},
		"stall":          {10, 95, 30},
		"unstall":        {0, 0, 0},
		"break":          {25, 260, 55},
		"half-open":      {10, 170, 25},
		"start":          {0, 0, 0},
		"restart":        {300, 50, 120},
		"upgrade":        {0, 0, 0},
		"wipe":           {0, 40, 0},
		"restore":        {25, 0, 0},
		"clone":          {0, 35, 0},
		"lag":            {180, 0, 0},
		"read-only":      {95, 0, 0},
		"transfer":       {75, 0, 0},
		"elect":          {45, 0, 0},
		"join":           {40, 0, 0},
		"leave":          {80, 0, 0},
		"snapshot":       {25, 0, 0},
		"unlisten":       {0, 0, 30},
		"listen":         {0, 0, 0},
		"rebind":         {0, 0, 130},
		"cost":           {0, 0, 110},
		"precedence":     {0, 0, 55},
		"rekey":          {0, 0, 80},
	}
}

// verbsByPart returns the verbs that may be drawn for each part. A verb that verbWeights lacks is drawn for all.
func verbsByPart() (all [numParts]choice[*steps.Verb]) {
	const usual = 50
	listed := verbWeights()
	for i, v := range steps.Verbs() {
		byPart, isListed := listed[v.Usage.Verb()]
		if !isListed {
			byPart = [numParts]int{usual, usual, usual}
		}
		for p, weight := range byPart {
			all[p] = append(all[p], choice[*steps.Verb]{{&steps.Verbs()[i], weight}}...)
		}
	}
	return all
}
