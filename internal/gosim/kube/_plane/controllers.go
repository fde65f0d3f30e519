package main

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/controller-manager/pkg/informerfactory"
	"k8s.io/kubernetes/pkg/controller/clusterroleaggregation"
	"k8s.io/kubernetes/pkg/controller/daemon"
	"k8s.io/kubernetes/pkg/controller/deployment"
	"k8s.io/kubernetes/pkg/controller/endpoint"
	"k8s.io/kubernetes/pkg/controller/endpointslice"
	"k8s.io/kubernetes/pkg/controller/endpointslicemirroring"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
	"k8s.io/kubernetes/pkg/controller/job"
	"k8s.io/kubernetes/pkg/controller/namespace"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/statefulset"
	"k8s.io/kubernetes/pkg/controller/volume/persistentvolume"
)

// discoveryPeriod is how often the garbage collector looks for new resources, as in kube-controller-manager.
const discoveryPeriod = 30 * time.Second

func newClient(name string) *kubernetes.Clientset {
	config := clientConfig(name)
	config.ContentType = runtime.ContentTypeProtobuf // as in kube-controller-manager
	return kubernetes.NewForConfigOrDie(config)
}

// workers is the number of objects on which a controller works at a time.
const workers = 1

// noResync turns off the periodic resynchronization of an informer.
const noResync = 0

// startControllers starts the controllers of kube-controller-manager on which operators depend, the provisioner of
// volumes, and the kubelet, which it returns.
func startControllers(ctx context.Context) (*kubelet, error) {
	shared := informers.NewSharedInformerFactory(newClient("informers"), noResync)
	core := shared.Core().V1()

	client := newClient("namespace-controller")
	go namespace.NewNamespaceController(ctx, client, metadata.NewForConfigOrDie(clientConfig("namespace-controller")),
		client.Discovery().ServerPreferredNamespacedResources, core.Namespaces(), noResync, corev1.FinalizerKubernetes,
	).Run(ctx, workers)
	go clusterroleaggregation.NewClusterRoleAggregation(shared.Rbac().V1().ClusterRoles(),
		newClient("clusterrole-aggregation-controller").RbacV1()).Run(ctx, workers)
	startEndpointControllers(ctx, shared)

	informersStarted := make(chan struct{})
	k, err := startKubelet(ctx, core.Pods().Informer())
	err = errors.Join(err, startWorkloadControllers(ctx, shared), startVolumeController(ctx, shared),
		startProvisioner(ctx, shared), startGarbageCollector(ctx, shared, informersStarted))
	if err != nil {
		return nil, err
	}
	shared.Start(ctx.Done())
	close(informersStarted)
	return k, nil
}

// startWorkloadControllers starts the controllers that create pods.
func startWorkloadControllers(ctx context.Context, shared informers.SharedInformerFactory) error {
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

	daemonSets, err := daemon.NewDaemonSetsController(ctx, apps.DaemonSets(), apps.ControllerRevisions(), core.Pods(),
		core.Nodes(), newClient("daemonset-controller"), flowcontrol.NewBackOff(time.Second, restartDelay))
	if err != nil {
		return err
	}
	go daemonSets.Run(ctx, workers)

	// A real cluster takes ten minutes to give up on a Job. In its pauses, this one would seem to have converged.
	job.DefaultJobPodFailureBackOff, job.MaxJobPodFailureBackOff = time.Second, restartDelay
	// The last two informers are for a feature that is off.
	jobs, err := job.NewController(ctx, newClient("job-controller"), core.Pods(), shared.Batch().V1().Jobs(), nil, nil)
	if err != nil {
		return err
	}
	go jobs.Run(ctx, workers)
	return nil
}

// startEndpointControllers starts the controllers that list the pods of each Service.
func startEndpointControllers(ctx context.Context, shared informers.SharedInformerFactory) {
	const perSlice, perSubset, noBatching = 100, 1000, 0 // as in kube-controller-manager
	core, slices := shared.Core().V1(), shared.Discovery().V1().EndpointSlices()
	go endpoint.NewEndpointController(ctx, core.Pods(), core.Services(), core.Endpoints(),
		newClient("endpoint-controller"), noBatching).Run(ctx, workers)
	go endpointslice.NewController(ctx, core.Pods(), core.Services(), core.Nodes(), slices, perSlice,
		newClient("endpointslice-controller"), noBatching).Run(ctx, workers)
	go endpointslicemirroring.NewController(ctx, core.Endpoints(), slices, core.Services(), perSubset,
		newClient("endpointslicemirroring-controller"), noBatching).Run(ctx, workers)
}

// startVolumeController starts the controller that binds claims to volumes.
func startVolumeController(ctx context.Context, shared informers.SharedInformerFactory) error {
	const syncPeriod = 15 * time.Second // as in kube-controller-manager
	core := shared.Core().V1()
	binder, err := persistentvolume.NewController(ctx, persistentvolume.ControllerParameters{
		KubeClient: newClient("persistentvolume-binder"), SyncPeriod: syncPeriod,
		VolumeInformer: core.PersistentVolumes(), ClaimInformer: core.PersistentVolumeClaims(),
		ClassInformer: shared.Storage().V1().StorageClasses(), PodInformer: core.Pods(), NodeInformer: core.Nodes(),
	})
	if err != nil {
		return err
	}
	go binder.Run(ctx)
	return nil
}

const collectorName = "garbage-collector"

// startGarbageCollector starts the garbage collector of Kubernetes, which deletes objects whose owners are gone. The
// caller closes started once it has started the shared informers.
func startGarbageCollector(ctx context.Context, shared informers.SharedInformerFactory, started chan struct{}) error {
	const name, workers = collectorName, 2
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
