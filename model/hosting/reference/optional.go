package reference

import "gyre/model/hosting/core"

// Callers find these by a type assertion, which would fail silently if a method were renamed.
var _ core.Auditor = (*registry)(nil)
