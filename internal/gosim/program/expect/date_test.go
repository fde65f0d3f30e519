package expect

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"math/big"
	"testing"
	"time"

	"gyre/internal/gosim/program/scenario"
)

// Go's own words about a certificate that was made after the run begins, or has expired.
func TestCertificateOfAnotherTime(t *testing.T) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	made := time.Date(2026, 12, 31, 13, 8, 0, 0, time.UTC)
	c := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: made, NotAfter: made.AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	if c, err = x509.ParseCertificate(der); err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(c)
	for now, want := range map[time.Time]time.Time{
		scenario.DefaultDate:   time.Date(2026, 12, 31, 0, 0, 0, 0, time.UTC),
		made.AddDate(0, 0, 1):  {},
		made.AddDate(10, 0, 0): {},
	} {
		_, err := c.Verify(x509.VerifyOptions{Roots: roots, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
		line := "up"
		if err != nil {
			line = "cannot connect: " + err.Error()
		}
		if have := certStartDate(line); !have.Equal(want) {
			t.Errorf("%s: it begins %s, want %s", line, have, want)
		}
	}
}
