package poll

// gyreAwaitReady has nothing to do, because only the programs of simulated hosts need it.
func (fd *FD) gyreAwaitReady(int16) {}

const gyreReadable, gyreWritable = 0, 0
