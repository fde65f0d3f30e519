package binds

import "gyre/model/hosting/core"

// Callers find these by a type assertion, which would fail silently if a method were renamed.
var (
	_ core.JobLister = (*registry)(nil)
	_ core.Looker    = (*registry)(nil)
	_ core.Recreator = (*registry)(nil)
	_ core.Waiter    = (*registry)(nil)
)
