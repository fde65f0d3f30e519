package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"flag"
	"fmt"
	"log"
	"math/big"
	"net/http"
	"os"
	"syscall"
	"time"
)

// These programs run as the Deployments in ../deployed, in the namespace shop.
func init() {
	operators["manager"] = manager
	operators["certs"] = issueCertificate
	operators["hooks"] = func() { serveWebhooks(":10250", "/certs") }
	operators["undeployed"] = func() { // It has no mounts, and does not use the certificate that Gyre has given it.
		cert, key := newCertificate()
		_, _ = os.WriteFile("tls.crt", cert, 0o600), os.WriteFile("tls.key", key, 0o600)
		injectAuthority(cert)
		go markReady()
		serveWebhooks(":9443", ".")
	}
	operators["stumbles"] = func() {
		time.Sleep(12 * time.Second)
		log.Fatal("the caches have not synced")
	}
}

var markReady = polling(pass, func(o object) { setStatus(o, isReady) })

// manager prints what it has been given, and marks each order ready.
func manager() {
	flags := flag.NewFlagSet("manager", flag.ExitOnError)
	namespace, config := flags.String("namespace", "", "its own"), flags.String("config", "", "a file")
	_ = flags.Parse(os.Args[2:])
	code, pod := do(http.MethodGet, "/api/v1/namespaces/"+*namespace+"/pods/"+os.Getenv("NAME"), nil)
	fmt.Println("own pod:", code, at[string](pod, "metadata.uid") == os.Getenv("UID"))
	go watchFile(*config)
	markReady()
}

// watchFile prints a file whenever it is replaced, which it notices as package fsnotify would.
func watchFile(path string) {
	fd, _ := syscall.InotifyInit1(syscall.IN_NONBLOCK)
	for events := os.NewFile(uintptr(fd), "inotify"); ; {
		_, _ = syscall.InotifyAddWatch(fd, path, syscall.IN_DELETE_SELF)
		text, err := os.ReadFile(path)
		fmt.Printf("config at %s: %s %v\n", time.Now().Format("4m5s"), text, err)
		if _, err := events.Read(make([]byte, 4096)); err != nil {
			log.Fatal(err)
		}
	}
}

func newCertificate() (cert, key []byte) {
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), DNSNames: []string{"x-hooks.shop.svc"}, NotAfter: time.Now().AddDate(1, 0, 0),
	}
	certDER, _ := x509.CreateCertificate(rand.Reader, template, template, public, private)
	keyDER, _ := x509.MarshalPKCS8PrivateKey(private)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certDER}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER})
}

// issueCertificate creates the Secret that the webhook server mounts.
func issueCertificate() {
	time.Sleep(2 * time.Second)
	cert, key := newCertificate()
	secret := named("tls")
	secret["data"] = object{"tls.crt": cert, "tls.key": key}
	if code, _ := do(http.MethodPost, "/api/v1/namespaces/shop/secrets", secret); code == http.StatusCreated {
		injectAuthority(cert)
	}
	time.Sleep(24 * time.Hour)
}

func injectAuthority(cert []byte) {
	const admission = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/x-orders"
	_, configuration := do(http.MethodGet, admission, nil)
	at[object](at[[]any](configuration, "webhooks")[0].(object), "clientConfig")["caBundle"] = cert
	do(http.MethodPut, admission, configuration)
	do(http.MethodPatch, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/orders.example.com",
		object{"spec": object{"conversion": object{"webhook": object{"clientConfig": object{"caBundle": cert}}}}})
}

// serveWebhooks admits every order, and converts it between versions that differ only in their names.
func serveWebhooks(address, dir string) {
	fmt.Println("serving on", os.Getenv("NODE"), os.Getenv("NODE_IP"))
	log.Fatal(http.ListenAndServeTLS(address, dir+"/tls.crt", dir+"/tls.key", http.HandlerFunc(
		func(w http.ResponseWriter, r *http.Request) {
			var review object
			_ = json.NewDecoder(r.Body).Decode(&review)
			objects := at[[]any](review, "request.objects")
			for _, o := range objects {
				o.(object)["apiVersion"] = at[string](review, "request.desiredAPIVersion")
			}
			review["response"] = object{
				"uid": at[string](review, "request.uid"), "allowed": true, "convertedObjects": objects,
				"result": object{"status": "Success"},
			}
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(review)
			fmt.Println("served", r.URL.Path)
		})))
}
