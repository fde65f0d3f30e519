package scenario

// Tests that import programtest, which imports this package, are external. They get these names.
const (
	MaxHotspots = maxHotspots
	MaxTellSize = maxTellSize
)

var (
	ListSourceFiles  = listSourceFiles
	DescribePrograms = (*Plan).describePrograms
	ParseSettle      = (*Plan).parseSettle
	MayLeaveDown     = (*Plan).mayLeaveDown
)

func LaterComments(p *Plan) []string { return p.laterComments }
