package main

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	typed "k8s.io/client-go/kubernetes/typed/core/v1"
	listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
)

// image is what the pod of the database shall run.
const image = "database:2"

// operator keeps a pod for a database.
type operator struct {
	pods  typed.PodInterface // asks the API server
	cache listers.PodLister  // knows what the watch has told
	look  bool               // at a pod before it is deleted
}

// operate runs a typical operator: an informer fills a cache and a work queue, and a worker reconciles the cache with
// the desired state, which is one pod named db. With look it reads a pod before it deletes it.
func operate(ctx context.Context, client kubernetes.Interface, look bool) error {
	factory := informers.NewSharedInformerFactory(client, 0)
	pods := factory.Core().V1().Pods()
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]())
	changed := func(any) { queue.Add("db") }
	_, err := pods.Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: changed, UpdateFunc: func(_, pod any) { changed(pod) }, DeleteFunc: changed,
	})
	if err != nil {
		return err
	}
	o := &operator{pods: client.CoreV1().Pods("default"), cache: pods.Lister(), look: look}
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	for queue.Add("db"); ; {
		name, _ := queue.Get()
		if err := o.reconcile(ctx, name); err != nil {
			fmt.Println(err)
			queue.AddRateLimited(name)
		} else {
			queue.Forget(name)
			queue.AddAfter(name, time.Second) // Check again periodically.
		}
		queue.Done(name)
	}
}

// reconcile creates the pod if the cache has none. If the server has one nevertheless, it is taken for a leftover and
// removed.
func (o *operator) reconcile(ctx context.Context, name string) error {
	if _, err := o.cache.Pods("default").Get(name); err == nil {
		return nil
	}
	_, err := o.pods.Create(ctx, &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: name, Image: image}}},
	}, metav1.CreateOptions{})
	if errors.IsAlreadyExists(err) {
		return o.remove(ctx, name)
	}
	if err == nil {
		fmt.Println("created", name)
	}
	return err
}

// remove deletes a pod that exists although the cache does not have it. With o.look it first reads the pod from the
// server, and keeps it if it has the right image: the cache may just be stale.
func (o *operator) remove(ctx context.Context, name string) error {
	if o.look {
		pod, err := o.pods.Get(ctx, name, metav1.GetOptions{})
		if err != nil || pod.Spec.Containers[0].Image == image {
			return err
		}
	}
	err := o.pods.Delete(ctx, name, metav1.DeleteOptions{})
	if err == nil {
		fmt.Println("deleted", name)
	}
	return err
}
