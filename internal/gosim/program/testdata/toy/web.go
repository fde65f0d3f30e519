package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"
)

// certificate makes one for localhost.
func certificate() (tls.Certificate, *x509.CertPool) {
	key := try(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), DNSNames: []string{"localhost"}, NotAfter: time.Now().Add(time.Hour), IsCA: true,
		NotBefore: time.Now().Add(-time.Hour), BasicConstraintsValid: true,
	}
	der := try(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	pool := x509.NewCertPool()
	pool.AddCert(try(x509.ParseCertificate(der)))
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, pool
}

// web is what servers and clients do over HTTP.
func web([]string) {
	gone := make(chan error, 1)
	mux := http.NewServeMux()
	mux.HandleFunc("/echo", func(w http.ResponseWriter, r *http.Request) {
		b, err := io.ReadAll(r.Body)
		fmt.Fprintln(w, r.Proto, len(b), err, r.TLS != nil)
	})
	mux.HandleFunc("/slow", func(w http.ResponseWriter, r *http.Request) {
		w.(http.Flusher).Flush()
		select {
		case <-r.Context().Done():
			gone <- r.Context().Err()
		case <-time.After(20 * pause):
		}
	})
	mux.HandleFunc("/parts", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Trailer", "Sum")
		for i := range 3 {
			fmt.Fprintln(w, "part", i)
			w.(http.Flusher).Flush()
			time.Sleep(pause)
		}
		w.Header().Set("Sum", "3")
	})
	mux.HandleFunc("/hijack", func(w http.ResponseWriter, _ *http.Request) {
		c, _, _ := http.NewResponseController(w).Hijack()
		fmt.Fprint(c, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: toy\r\nConnection: Upgrade\r\n\r\n")
		line, _ := bufio.NewReader(c).ReadString('\n')
		fmt.Fprint(c, "you said ", line)
		c.Close()
	})
	mux.HandleFunc("/abort", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "half")
		w.(http.Flusher).Flush()
		panic(http.ErrAbortHandler)
	})
	mux.Handle("/files/", http.StripPrefix("/files/", http.FileServer(http.Dir("."))))
	os.WriteFile("page.txt", bytes.Repeat([]byte("0123456789"), 20_000), 0o666)
	quiet := log.New(io.Discard, "", 0)
	server := &http.Server{Handler: mux, ReadTimeout: 10 * pause, IdleTimeout: 4 * pause, ErrorLog: quiet}
	plain := try(net.Listen("tcp", "localhost:0"))
	go server.Serve(plain)
	own, pool := certificate()
	secure := &http.Server{Handler: mux, TLSConfig: &tls.Config{Certificates: []tls.Certificate{own}}, ErrorLog: quiet}
	over := try(net.Listen("tcp", "localhost:0"))
	go secure.ServeTLS(over, "", "")
	base := "http://" + plain.Addr().String()
	_, port, _ := net.SplitHostPort(over.Addr().String())
	client := &http.Client{Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: pool}, ForceAttemptHTTP2: true, ExpectContinueTimeout: pause,
	}}
	webAsks(client, base, "https://localhost:"+port, gone)
	webConnects(plain.Addr().String(), over.Addr().String())
	webEnds(client, server, base)
}

// answered prints an answer, or why there is none.
func answered(name string, r *http.Response, err error) {
	if err != nil {
		if u := (*url.Error)(nil); errors.As(err, &u) {
			err = u.Err
		}
		text := err.Error()
		if op := (*net.OpError)(nil); errors.As(err, &op) {
			text = op.Op + " " + op.Err.Error()
		}
		fmt.Println(name, "failed:", text)
		return
	}
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	fmt.Println(name, r.Status, len(b), strings.TrimSpace(string(b[:min(len(b), 50)])), err, r.Trailer)
}

func webAsks(client *http.Client, base, secure string, gone chan error) {
	for _, at := range []string{base, secure} {
		r, err := client.Post(at+"/echo", "text/plain", bytes.NewReader(make([]byte, 1<<20)))
		answered("echo", r, err)
		r, err = client.Get(at + "/parts")
		answered("parts", r, err)
		r, err = client.Get(at + "/files/page.txt")
		answered("file", r, err)
		ctx, stop := context.WithTimeout(context.Background(), 3*pause)
		ask := try(http.NewRequestWithContext(ctx, http.MethodGet, at+"/slow", nil))
		r, err = client.Do(ask)
		answered("slow", r, err)
		fmt.Println("the server notices:", <-gone)
		stop()
		r, err = client.Get(at + "/abort")
		answered("abort", r, err)
		ask = try(http.NewRequest(http.MethodPut, at+"/echo", strings.NewReader("text")))
		ask.Header.Set("Expect", "100-continue")
		r, err = client.Do(ask)
		answered("continue", r, err)
		ask = try(http.NewRequest(http.MethodGet, at+"/files/page.txt", nil))
		ask.Header.Set("Range", "bytes=5-9")
		r, err = client.Do(ask)
		answered("range", r, err)
	}
	proxy := httputil.NewSingleHostReverseProxy(try(url.Parse(base)))
	l := try(net.Listen("tcp", "localhost:0"))
	go http.Serve(l, proxy)
	r, err := client.Get("http://" + l.Addr().String() + "/parts")
	answered("proxy", r, err)
	r, err = (&http.Client{Timeout: pause}).Get(base + "/slow")
	if err == nil {
		_, err = io.ReadAll(r.Body)
	}
	fmt.Println("client's time limit", os.IsTimeout(err))
	r, err = http.Get(secure + "/echo")
	answered("unknown authority", r, err)
	r, err = client.Get(strings.Replace(secure, "https", "http", 1) + "/echo")
	answered("plain to TLS", r, err)
}

// webConnects uses connections without a client.
func webConnects(plain, secure string) {
	c := try(net.Dial("tcp", plain))
	fmt.Fprint(c, "GET /hijack HTTP/1.1\r\nHost: x\r\n\r\n")
	lines := bufio.NewReader(c)
	for line := ""; line != "\r\n"; line, _ = lines.ReadString('\n') {
	}
	fmt.Fprintln(c, "hello")
	rest, err := io.ReadAll(lines)
	fmt.Printf("hijack %q %v\n", rest, err)
	for _, begin := range []string{"", "GET /ec", "nonsense\r\n\r\n", "GET /echo HTTP/1.1\r\nHost: x\r\n\r\n"} {
		c, start := try(net.Dial("tcp", plain)), time.Now()
		io.WriteString(c, begin)
		b, err := io.ReadAll(c)
		line, _, _ := strings.Cut(string(b), "\r\n")
		fmt.Printf("%q: %q %v %t\n", begin, line, err, time.Since(start) >= 3*pause)
	}
	d := try(tls.Dial("tcp", secure, &tls.Config{InsecureSkipVerify: true}))
	d.SetDeadline(time.Now().Add(pause))
	_, err = d.Read(make([]byte, 1))
	fmt.Println("TLS", d.ConnectionState().Version == tls.VersionTLS13, errors.Is(err, os.ErrDeadlineExceeded))
	fmt.Println("end", d.CloseWrite(), d.Close())
}

// webEnds shuts a server down while it answers.
func webEnds(client *http.Client, server *http.Server, base string) {
	var all sync.WaitGroup
	all.Go(func() {
		r, err := client.Get(base + "/parts")
		answered("during the end", r, err)
	})
	time.Sleep(pause)
	fmt.Println("ended", server.Shutdown(context.Background()))
	all.Wait()
	r, err := client.Get(base + "/parts")
	answered("after the end", r, err)
}
