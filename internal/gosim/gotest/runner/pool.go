package runner

import (
	"sync"
	"sync/atomic"

	"gyre/internal/gosim/gotest/build"
)

// A Pool is what the workers of one search share: the directories of the packages, and the accounts of their runs. The
// zero pool is ready for use.
type Pool struct {
	Runs atomic.Uint64
	dirs sync.Map // the *packageDir of each *Package
}

// A packageDir is the directory of a package, in which its test processes run.
type packageDir struct {
	dirLock             sync.RWMutex  // held by each running test
	serial              atomic.Bool   // its tests use the same files, so only one may run at a time
	dirEntered, dirLeft atomic.Uint64 // how often dirLock has been acquired and released as a shared lock
	cpu                 atomic.Int64
	steps               atomic.Uint64
	measuresProfile     sync.Once
	profileSteps        atomic.Uint64 // see Worker.MeasureProfile
	hangs               sync.Map      // the names of the symptoms that runProcess has proven
	unproven            sync.Map      // an UnprovenHang for each name whose proof has run out of time
}

// LockDir waits until a test may run in the directory of a package; see packageDir.lock.
func (p *Pool) LockDir(pkg *build.Package, exclusive bool) (wasAlone func() bool, unlock func()) {
	return p.dirOf(pkg).lock(exclusive)
}

func (p *Pool) dirOf(pkg *build.Package) *packageDir {
	dir, ok := p.dirs.Load(pkg)
	if !ok {
		dir, _ = p.dirs.LoadOrStore(pkg, &packageDir{})
	}
	return dir.(*packageDir)
}

// CPU returns the account of the CPU time that the test processes of a package have used, in nanoseconds.
func (p *Pool) CPU(pkg *build.Package) *atomic.Int64 { return &p.dirOf(pkg).cpu }

// Steps returns the account of the steps that go with that CPU time. Sessions and runs in real time count none.
func (p *Pool) Steps(pkg *build.Package) *atomic.Uint64 { return &p.dirOf(pkg).steps }

// lock waits until a test may run in the package's directory. Tests share the directory, unless exclusive is set or
// the package's tests must run one at a time (p.serial). It returns two functions: wasAlone reports whether the caller
// has had the directory to itself so far, and unlock releases it.
func (p *packageDir) lock(exclusive bool) (wasAlone func() bool, unlock func()) {
	if exclusive || p.serial.Load() {
		p.dirLock.Lock()
		return func() bool { return true }, p.dirLock.Unlock
	}
	p.dirLock.RLock()
	// The counters say how many tests have ever entered and left. The caller is alone as long as it is the only one to
	// have entered, apart from those that had left before it came. dirLeft is read first, so that a test which leaves in
	// between counts as present.
	left := p.dirLeft.Load()
	p.dirEntered.Add(1)
	wasAlone = func() bool { return p.dirEntered.Load() == left+1 }
	return wasAlone, func() {
		p.dirLeft.Add(1)
		p.dirLock.RUnlock()
	}
}
