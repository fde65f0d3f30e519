package calibrate

import _ "embed" // the recorded timelines

// Builtin is the name of the timelines that come with Gyre; their meta says where they were recorded.
const Builtin = "timelines.json"

//go:embed testdata/timelines.json
var builtin []byte

// LoadBuiltin returns the timelines that come with Gyre.
func LoadBuiltin() (*File, error) { return Parse(Builtin, builtin) }
