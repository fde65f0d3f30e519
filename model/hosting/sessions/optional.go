package sessions

import "gyre/model/hosting/core"

// Callers find these by a type assertion, which would fail silently if a method were renamed.
var _ core.Looker = (*registry)(nil)
