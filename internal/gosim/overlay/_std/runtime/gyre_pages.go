package runtime

import "unsafe"

// With the race detector, most of the time of a short process goes into page faults: the detector clears ten megabytes
// of its own variables at the start, and has two bytes of shadow memory for each byte of the heap. Huge pages save most
// of those faults. Where the system has none, nothing changes.

// gyreAdviseVariables is called before the race detector is initialised.
func gyreAdviseVariables() {
	from, to := firstmoduledata.noptrbss, firstmoduledata.enoptrbss
	sysHugePageOS(unsafe.Pointer(from), to-from)
}

// gyreShadowed is the part of the heap that has been mapped, in a build with the race detector.
var gyreShadowed struct{ from, to uintptr }

// gyreNoteMapping is called when the runtime maps n bytes at v.
func gyreNoteMapping(v unsafe.Pointer, n uintptr) {
	const heapFrom, heapTo = 0x00c0 << 32, 0x00e0 << 32 // where the detector demands the heap to be
	if at := uintptr(v); raceenabled && at >= heapFrom && at < heapTo {
		if gyreShadowed.from == 0 {
			gyreShadowed.from = at
		}
		gyreShadowed.to = max(gyreShadowed.to, at+n)
		gyreAdviseShadow()
	}
}

// gyreAdviseShadow asks for huge pages for the shadow of the heap, once the process is known to be simulated. The
// detector maps that memory anew now and then, which takes the advice back.
func gyreAdviseShadow() {
	const shadowBase, shadowScale = 0x2000 << 32, 2 // MappingGo48 in the detector's tsan_platform.h
	if heap := &gyreShadowed; raceenabled && gyre.shared != nil && heap.from != 0 {
		sysHugePageOS(unsafe.Pointer(shadowBase+shadowScale*heap.from), shadowScale*(heap.to-heap.from))
	}
}
