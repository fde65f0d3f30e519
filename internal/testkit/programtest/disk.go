package programtest

const (
	noSpace  = "no space left on device"
	readOnly = "read-only file system"
)

// DiskFaults lists what the toy program prints when its operations meet a disk fault. This package's test checks each
// case on a real ext4 file system. The tests of package world check the same cases on the simulated disk.
var DiskFaults = []struct{ Fault, Operations, Says string }{
	{"full-disk", "append:a:100 fault append:a:100", "append wrote 100; append wrote 100"},
	{"full-disk", "append:a:100 fault append:a:5000",
		"append wrote 100; append wrote 3996; append:a:5000 write a: " + noSpace},
	{"full-disk", "fault append:a:1", "append wrote 0; append:a:1 write a: " + noSpace},
	{"full-disk", "append:a:4000 fault appendv:a:60 appendv:a:1",
		"append wrote 4000; appendv wrote 96; appendv wrote -1; appendv:a:1 " + noSpace},
	{"full-disk", "reserve:a:8192 fault append:a:8000 reserve:a:9000", "append wrote 8000; reserve:a:9000 " + noSpace},
	{"full-disk", "write:a:1 fill:b:x fault copy:a:b copy:a:b", "copy wrote 4095; copy wrote -1; copy:a:b " + noSpace},
	{"full-disk", "write:a:1 write:b:2 fault copy:a:b", "copy wrote 1"},
	{"full-disk", "write:a:1 fill:b:x fault sendfile:a:b", "sendfile wrote 4095"},
	{"full-disk", "write:a:1 fault cut:a:100000 move:a:b symlink:s:59 symlink:t:60 folder:d",
		"symlink:t:60 " + noSpace + "; folder:d mkdir d: " + noSpace},
	{"read-only-disk", "write:a:1 fault chmod:a:0600 chmod:b:0600",
		"chmod:a:0600 " + readOnly + "; chmod:b:0600 no such file or directory"},
	{"read-only-disk", "write:a:1 fault touch:a fifo:f", "touch:a chtimes a: " + readOnly + "; fifo:f " + readOnly},
	{"read-only-disk", "write:a:1 fault open:b symlink:a:1 unnamed:c:1",
		"open:b open b: no such file or directory; symlink:a:1 file exists; unnamed:c:1 open .: " + readOnly},
}
