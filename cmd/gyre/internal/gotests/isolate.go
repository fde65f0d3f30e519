package gotests

import (
	"fmt"
	"io"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/wrap"
)

const networkUsage = "run without the sandbox, and let tests use the real network as go test does"

// isolateTests keeps the tests from the real network, unless the user has allowed it: with the sandbox if the system
// has one, and otherwise by running them offline, which it announces on stderr. In the first case the command begins
// again inside the sandbox. The caller must call cleanup at the end.
func isolateTests(stderr io.Writer, allowNetwork bool) (cleanup func(), err error) {
	if allowNetwork {
		return sandbox.Forgo(sandbox.RealNetwork)
	}
	whyUnavailable := sandbox.Available()
	if whyUnavailable == nil {
		return func() {}, sandbox.Enter()
	}
	const width = 80
	notice := cli.Remark(cli.Advice, "gyre: running without a sandbox (%v). Tests that need real time, a real socket "+
		"or a child process get no verdict; --network runs them too.", whyUnavailable).Text
	fmt.Fprintln(stderr, strings.Join(wrap.Words(notice, width), "\n"))
	if advice := sandbox.Advice(); advice != "" {
		fmt.Fprintln(stderr, advice)
	}
	return sandbox.Forgo(sandbox.NoNetwork)
}
