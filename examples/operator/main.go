// Operator keeps a pod for a database. It has a small API server of its own.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// main runs the API server, the operator, or a check that the pod exists.
func main() {
	lag := flag.Duration("lag", 2*time.Second, "the API server tells of a change so much later")
	look := flag.Bool("look", false, "the operator looks at a pod before it deletes it")
	flag.Parse()
	ctx, client := context.Background(), kubernetes.NewForConfigOrDie(&rest.Config{
		Host: "http://api:8001", ContentConfig: rest.ContentConfig{ContentType: "application/json"},
	})
	var err error
	switch flag.Arg(0) {
	case "api":
		err = serve(*lag)
	case "run":
		err = operate(ctx, client, *look)
	case "check":
		_, err = client.CoreV1().Pods("default").Get(ctx, "db", metav1.GetOptions{})
	default:
		err = errors.New("usage: operator [-lag TIME] api, operator [-look] run, or operator check")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
