package main

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/controller-manager/pkg/informerfactory"
	"k8s.io/kubernetes/pkg/controller/deployment"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
	"k8s.io/kubernetes/pkg/controller/namespace"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/statefulset"
)

// discoveryPeriod is how often the garbage collector looks for new resources, as in kube-controller-manager.
const discoveryPeriod = 30 * time.Second

func newClient(name string) *kubernetes.Clientset {
	config := clientConfig(name)
	config.ContentType = runtime.ContentTypeProtobuf // as in kube-controller-manager
	return kubernetes.NewForConfigOrDie(config)
}

// startControllers starts the controllers of kube-controller-manager on which operators depend, and the kubelet.
func startControllers(ctx context.Context) error {
	const workers, noResync = 1, 0
	shared := informers.NewSharedInformerFactory(newClient("informers"), noResync)
	core, apps := shared.Core().V1(), shared.Apps().V1()

	deployments, err := deployment.NewDeploymentController(ctx, apps.Deployments(), apps.ReplicaSets(), core.Pods(),
		newClient("deployment-controller"))
	if err != nil {
		return err
	}
	go deployments.Run(ctx, workers)
	go replicaset.NewReplicaSetController(ctx, apps.ReplicaSets(), core.Pods(), newClient("replicaset-controller"),
		replicaset.BurstReplicas).Run(ctx, workers)
	go statefulset.NewStatefulSetController(ctx, core.Pods(), apps.StatefulSets(), core.PersistentVolumeClaims(),
		apps.ControllerRevisions(), newClient("statefulset-controller")).Run(ctx, workers)

	client := newClient("namespace-controller")
	go namespace.NewNamespaceController(ctx, client, metadata.NewForConfigOrDie(clientConfig("namespace-controller")),
		client.Discovery().ServerPreferredNamespacedResources, core.Namespaces(), noResync, corev1.FinalizerKubernetes,
	).Run(ctx, workers)

	if err := startKubelet(ctx, core.Pods().Informer()); err != nil {
		return err
	}
	informersStarted := make(chan struct{})
	if err := startGarbageCollector(ctx, shared, informersStarted); err != nil {
		return err
	}
	shared.Start(ctx.Done())
	close(informersStarted)
	return nil
}

// startGarbageCollector starts the garbage collector of Kubernetes, which deletes objects whose owners are gone. The
// caller closes started once it has started the shared informers.
func startGarbageCollector(ctx context.Context, shared informers.SharedInformerFactory, started chan struct{}) error {
	const name, workers, noResync = "garbage-collector", 2, 0
	mapper, err := newMapper(clientConfig(name))
	if err != nil {
		return err
	}
	client := metadata.NewForConfigOrDie(clientConfig(name))
	factory := informerfactory.NewInformerFactory(shared, metadatainformer.NewSharedInformerFactory(client, noResync))
	collector, err := garbagecollector.NewGarbageCollector(ctx, newClient(name), client, mapper,
		garbagecollector.DefaultIgnoredResources(), factory, started)
	if err != nil {
		return err
	}
	go collector.Run(ctx, workers, discoveryPeriod)
	go collector.Sync(ctx, newClient(name).Discovery(), discoveryPeriod)
	return nil
}
