package instances

import "testing"

func TestMain(*testing.M) { panic("--types runs no test") }

const scheme = "tel:"

func TestDial(t *testing.T) {
	address := scheme + "(0), 1"
	d, _ := Connect(address, func(err error) { t.Error(err) })
	d.Call("+1, (2")
}
