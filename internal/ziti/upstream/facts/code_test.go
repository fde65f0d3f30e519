package facts

import "testing"

func TestDeclarationIsTheCodeOfOneName(t *testing.T) {
	const (
		goFile = "const (\n\tReply  = int32(7)\n)\n\nfunc (a *A) run() {\n\t// why\n\tif x {\n\t\tstop()\n\t}\n}\n\n" +
			"func (b B) run() { b.stop() }\n\nfunc stop[T any]() {\n}\n\nfunc runAll() {\n\trun()\n}\n"
		cFile      = "static int bind(conn *c);\n\nstatic int *bind(conn *c) {\n    return rebind(c);\n}\nint rebind(conn *c) {\n}\n"
		kotlinFile = "class A {\n    private fun bind() = async {\n        if (x) {\n        }\n    }\n    fun other() {\n    }\n}\n"
	)
	for _, c := range []struct{ source, name, want string }{
		{goFile, "A.run", "func (a *A) run() { if x { stop() } }"},
		{goFile, "B.run", "func (b B) run() { b.stop() }"},
		{goFile, "run", "func (a *A) run() { if x { stop() } } func (b B) run() { b.stop() }"},
		{goFile, "stop", "func stop[T any]() { }"},
		{goFile, "Reply", "Reply = int32(7)"},
		{goFile, "All", ""},
		{cFile, "bind", "static int *bind(conn *c) { return rebind(c); }"},
		{kotlinFile, "bind", "private fun bind() = async { if (x) { } }"},
		{"require (\n\texample.com/raft v1.7.0\n\texample.com/raft-db v1.0.0\n)\n", "example.com/raft", "example.com/raft v1.7.0"},
	} {
		if got := declaration(c.source, c.name); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
