package main

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
)

func serveHTTP(name string) {
	write := replicate(name, connectHTTP)
	handle := func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err != nil || write(r.Context(), string(value)) != nil {
			w.WriteHeader(http.StatusBadGateway)
		}
	}
	s := httptest.Server{Listener: try(net.Listen("tcp", ":443")), Config: &http.Server{Handler: http.HandlerFunc(handle)}}
	s.StartTLS()
	select {}
}

func connectHTTP(server string) put {
	c := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	return func(ctx context.Context, value string) error {
		r, err := c.Do(try(http.NewRequestWithContext(ctx, http.MethodPut, "https://"+server, strings.NewReader(value))))
		if err != nil {
			return err
		}
		defer r.Body.Close()
		if r.StatusCode != http.StatusOK {
			return errors.New(r.Status)
		}
		return nil
	}
}
