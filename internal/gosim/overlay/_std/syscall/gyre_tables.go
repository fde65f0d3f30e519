//go:build linux

package syscall

import "unsafe"

// The standard library reads tables of names, users, file types and certificates from the machine. Their sizes alone
// would change a run, so all hosts see the same ones, until they write their own.

// gyreTable returns the contents of such a table, or "" if hosts lack it. ok is false for any other path.
func gyreTable(path string) (text string, ok bool) {
	switch path {
	case "/etc/hosts":
		return "127.0.0.1\tlocalhost\n::1\tlocalhost\n", true
	case "/etc/resolv.conf":
		return "nameserver 127.0.0.1\n", true
	case "/etc/nsswitch.conf":
		return "passwd: files\ngroup: files\nhosts: files dns\n", true
	case "/etc/passwd":
		return "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n", true
	case "/etc/group":
		return "root:x:0:\nnogroup:x:65534:\n", true
	case "/etc/protocols":
		return "ip 0 IP\nicmp 1 ICMP\ntcp 6 TCP\nudp 17 UDP\nipv6-icmp 58 IPv6-ICMP\n", true
	case "/etc/services": // Package net knows the most common ones by itself.
		return "domain 53/tcp\nntp 123/udp\nsnmp 161/udp\nldap 389/tcp\nsyslog 514/udp\nsubmission 587/tcp\n" +
			"ldaps 636/tcp\nmysql 3306/tcp\npostgresql 5432/tcp postgres\namqp 5672/tcp\nredis 6379/tcp\n" +
			"http-alt 8080/tcp webcache\n", true
	case "/proc/sys/net/core/somaxconn":
		return "4096\n", true
	case "/etc/localtime", "/etc/mdns.allow",
		"/usr/local/share/mime/globs2", "/usr/share/mime/globs2", "/etc/mime.types", "/etc/apache2/mime.types",
		"/etc/apache/mime.types", "/etc/httpd/conf/mime.types",
		"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
		"/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem":
		return "", true
	}
	return "", gyreIsCertificateDir(path)
}

func gyreIsCertificateDir(path string) bool {
	return path == "/etc/ssl/certs" || path == "/etc/pki/tls/certs"
}

// gyreOpenTable opens path for reading if it is a table that this host has not written. Otherwise ok is false.
func gyreOpenTable(path string, flags int) (fd int, ok bool, err error) {
	text, ok := gyreTable(path)
	if !ok || flags&(O_ACCMODE|O_CREAT) != O_RDONLY || !gyreWholeProgram() || gyreStandalone() || !gyreOnFixedMachine() {
		return -1, false, nil
	}
	if inode, _ := gyreOwnInode(path); inode != 0 {
		return -1, false, nil
	}
	if text == "" {
		return -1, true, ENOENT
	}
	name := [...]byte{'t', 'a', 'b', 'l', 'e', 0}
	fd = gyreMemoryFile(unsafe.Pointer(&name), text)
	if fd < 0 {
		return -1, true, EMFILE
	}
	return fd, true, nil
}

// gyreStatTable is like gyreOpenTable for stat(2). A directory stays visible, so that a host can write into it.
func gyreStatTable(path string, stat *Stat_t) (ok bool, err error) {
	if gyreIsCertificateDir(path) {
		return false, nil
	}
	fd, ok, err := gyreOpenTable(path, O_RDONLY)
	if !ok || err != nil {
		return ok, err
	}
	defer Close(fd)
	return true, Fstat(fd, stat)
}
