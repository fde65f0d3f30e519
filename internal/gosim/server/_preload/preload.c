// This library is preloaded into a real server. It replaces the wall clock by that of the simulated host, and OpenSSL's
// random numbers, which Postgres uses for cancel keys and UUIDs, by seeded ones.

#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <time.h>
#include <unistd.h>

// The simulator writes this to the file that GYRE_CLOCK names; see preload.go.
static const volatile struct {
	int64_t now; // nanoseconds since 1970
	uint64_t seed;
} *shared;

__attribute__((constructor)) static void map_shared(void) {
	const char *path = getenv("GYRE_CLOCK");
	int fd = path ? open(path, O_RDONLY) : -1;
	void *mapped = mmap(NULL, sizeof *shared, PROT_READ, MAP_SHARED, fd, 0);
	if (mapped == MAP_FAILED)
		abort();
	close(fd);
	shared = mapped;
}

// The constructors of other libraries may read the clock before map_shared has run.
int clock_gettime(clockid_t clock, struct timespec *t) {
	if (!shared || (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE))
		return syscall(SYS_clock_gettime, clock, t);
	int64_t now = shared->now;
	t->tv_sec = now / 1000000000;
	t->tv_nsec = now % 1000000000;
	return 0;
}

int gettimeofday(struct timeval *t, void *zone) {
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	if (t) {
		t->tv_sec = now.tv_sec;
		t->tv_usec = now.tv_nsec / 1000;
	}
	return 0;
}

time_t time(time_t *t) {
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	if (t)
		*t = now.tv_sec;
	return now.tv_sec;
}

// mix is the output function of SplitMix64.
static uint64_t mix(uint64_t x) {
	x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9;
	x = (x ^ x >> 27) * 0x94d049bb133111eb;
	return x ^ x >> 31;
}

// Each process has a stream of its own. The server has a PID namespace, so its PIDs are the same in each run.
int RAND_bytes(unsigned char *bytes, int n) {
	static uint64_t drawn;
	uint64_t stream = mix(shared->seed + getpid());
	for (int i = 0; i < n; i++)
		bytes[i] = mix(stream + ++drawn * 0x9e3779b97f4a7c15);
	return 1;
}
