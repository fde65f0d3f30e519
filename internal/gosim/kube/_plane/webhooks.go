package main

import (
	"encoding/base64"
	"io"
	"maps"
	"net"
	"os"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"gyre/internal/gosim/kube/protocol"
)

// webhookAddress stands in for the Service in front of the operator's webhook server.
const webhookAddress = "127.0.0.1:8443"

// redirectWebhooks points the admission or conversion webhooks of a manifest at webhookAddress, and makes them trust
// the certificate that all hosts have. It leaves other manifests as they are.
func redirectWebhooks(object *unstructured.Unstructured) error {
	var webhooks []any
	switch object.GetKind() {
	case "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration":
		webhooks, _ = object.Object["webhooks"].([]any)
	case "CustomResourceDefinition":
		conversion, _, _ := unstructured.NestedFieldNoCopy(object.Object, "spec", "conversion", "webhook")
		webhooks = []any{conversion}
	}
	for _, webhook := range webhooks {
		fields, _ := webhook.(map[string]any)
		service, hasService, _ := unstructured.NestedMap(fields, "clientConfig", "service")
		if !hasService {
			continue
		}
		cert, err := os.ReadFile(protocol.CertFile)
		if err != nil {
			return err
		}
		path, _ := service["path"].(string)
		fields["clientConfig"] = map[string]any{
			"url": "https://" + webhookAddress + path, "caBundle": base64.StdEncoding.EncodeToString(cert),
		}
	}
	return nil
}

// forwardWebhooks connects each connection to webhookAddress with the first replica of the operator that accepts it.
func forwardWebhooks(setup *protocol.Setup) error {
	listener, err := net.Listen("tcp", webhookAddress)
	if err != nil {
		return err
	}
	replicas := slices.DeleteFunc(slices.Sorted(maps.Keys(setup.Clients)), func(address string) bool {
		return setup.Clients[address].Role != protocol.Operator
	})
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(conn, replicas)
		}
	}()
	return nil
}

// forward copies data in both directions between a connection from the API server and the webhook port of the first
// replica that can be reached. If none can, it just closes the connection.
func forward(server net.Conn, replicas []string) {
	defer server.Close()
	for _, address := range replicas {
		replica, err := net.DialTimeout("tcp", net.JoinHostPort(address, protocol.WebhookPort), time.Second)
		if err != nil {
			continue
		}
		go func() {
			_, _ = io.Copy(replica, server)
			replica.Close()
		}()
		_, _ = io.Copy(server, replica)
		return
	}
}
