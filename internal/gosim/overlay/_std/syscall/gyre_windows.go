package syscall

// In a bubble, the functions of DLLs are looked up without a lock. It would be a scheduling point that only the first
// run of a process has, and that other systems lack. Looking one up twice does no harm.

//go:norace
func (d *LazyDLL) gyreLoad() (err error) {
	if d.dll == nil {
		d.dll, err = LoadDLL(d.Name)
	}
	return err
}

//go:norace
func (p *LazyProc) gyreFind() (err error) {
	if p.proc != nil {
		return nil
	}
	if err = p.l.gyreLoad(); err == nil {
		p.proc, err = p.l.dll.FindProc(p.Name)
	}
	return err
}

// gyreCreatePipe replaces CreatePipe. A write to a full pipe would block the whole bubble, including the goroutine that
// reads. So a bubble's pipes have a large buffer instead of the usual 4 KB.
func gyreCreatePipe(r, w *Handle, attributes *SecurityAttributes, size uint32) error {
	if gyreSimulated() {
		size = 16 << 20
	}
	return CreatePipe(r, w, attributes, size)
}
