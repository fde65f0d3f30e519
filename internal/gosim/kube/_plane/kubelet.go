package main

import (
	"context"
	"fmt"
	"hash/crc32"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

// podStartTime is how long a pod takes to become ready.
const podStartTime = time.Second

// startKubelet marks each pod as running and ready soon after its creation. No container runs.
func startKubelet(ctx context.Context, pods cache.SharedIndexInformer) error {
	client := newClient("kubelet")
	_, err := pods.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: func(object any) {
		go func() {
			for done := false; !done; {
				time.Sleep(podStartTime)
				err := startPod(ctx, client, object.(*corev1.Pod))
				done = err == nil || apierrors.IsNotFound(err)
			}
		}()
	}})
	return err
}

// startPod marks a pending pod as running and ready, and gives it an address, as a kubelet would. It does nothing if
// the pod has been started or replaced since it was created.
func startPod(ctx context.Context, client kubernetes.Interface, created *corev1.Pod) error {
	pods := client.CoreV1().Pods(created.Namespace)
	pod, err := pods.Get(ctx, created.Name, metav1.GetOptions{})
	if err != nil || pod.UID != created.UID || pod.Status.Phase != corev1.PodPending {
		return err
	}
	now, status := metav1.Now(), &pod.Status
	// As in a real cluster, a pod that replaces another has another address.
	sum := crc32.ChecksumIEEE([]byte(pod.UID))
	status.PodIP = fmt.Sprintf("10.244.%d.%d", byte(sum>>8), 1+byte(sum)%254)
	status.Phase, status.StartTime, status.PodIPs = corev1.PodRunning, &now, []corev1.PodIP{{IP: status.PodIP}}
	for _, kind := range []corev1.PodConditionType{
		corev1.PodScheduled, corev1.PodInitialized, corev1.ContainersReady, corev1.PodReady,
	} {
		status.Conditions = append(status.Conditions,
			corev1.PodCondition{Type: kind, Status: corev1.ConditionTrue, LastTransitionTime: now})
	}
	for _, c := range pod.Spec.Containers {
		status.ContainerStatuses = append(status.ContainerStatuses, corev1.ContainerStatus{
			Name: c.Name, Image: c.Image, Ready: true, Started: new(true),
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: now}},
		})
	}
	_, err = pods.UpdateStatus(ctx, pod, metav1.UpdateOptions{})
	return err
}
