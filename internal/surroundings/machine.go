package surroundings

import (
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/cpu"
)

// tables are the files of the machine that the standard library reads by itself.
var tables = []string{
	"/etc/hosts", "/etc/resolv.conf", "/etc/nsswitch.conf", "/etc/services", "/etc/protocols", "/etc/passwd", "/etc/group",
	"/usr/local/share/mime/globs2", "/usr/share/mime/globs2", "/etc/mime.types", "/etc/apache2/mime.types",
	"/etc/apache/mime.types", "/etc/httpd/conf/mime.types",
	"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
	"/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
}

// Machine describes what the standard library learns from this machine and Gyre does not simulate: the instructions
// that select the hash of maps and the cipher of TLS, the size of a page, and the release of the time zone database. It
// adds a checksum for each of the opened files that is one of the library's tables.
func Machine(opened ...string) map[string]string {
	described := map[string]string{"cpu": processor(), "zones": zoneRelease()}
	for _, path := range opened {
		if !slices.Contains(tables, path) {
			continue
		}
		described[path] = "none"
		if text, err := os.ReadFile(path); err == nil {
			described[path] = Checksum("table", string(text))
		}
	}
	return described
}

func processor() string {
	words := []string{strconv.Itoa(os.Getpagesize()>>10) + "k"}
	if cpu.X86.HasAES || cpu.ARM64.HasAES {
		words = append(words, "aes")
	}
	if cpu.X86.HasAVX {
		words = append(words, "avx")
	}
	return strings.Join(words, " ")
}

// zoneRelease returns a name such as 2026a.
func zoneRelease() string {
	for _, name := range []string{"+VERSION", "tzdata.zi"} {
		if text, err := os.ReadFile("/usr/share/zoneinfo/" + name); err == nil {
			first, _, _ := strings.Cut(string(text), "\n")
			return strings.TrimPrefix(first, "# version ")
		}
	}
	return "unknown"
}
