// The functions of this package are in package runtime, in gyre_atomic.go. This file lets them have no body here.
