package main

import (
	"context"
	"path"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/cmd/kube-apiserver/app"

	"gyre/internal/gosim/kube/proxy"
)

// The proxy decides which request suffers a fault, and this file makes it happen in the storage, where it happens in a
// real cluster. So authorization and admission come first, and the server words and encodes the reply itself.

// etcdKV reaches etcd without the API server. startEtcd sets it.
var etcdKV clientv3.KV

// injectStorageFaults wraps the storage of every resource in a faultyStorage.
func injectStorageFaults(c *app.Config) {
	for _, getter := range []*generic.RESTOptionsGetter{
		&c.KubeAPIs.ControlPlane.Generic.RESTOptionsGetter, &c.Aggregator.GenericConfig.RESTOptionsGetter,
		&c.ApiExtensions.GenericConfig.RESTOptionsGetter, &c.ApiExtensions.ExtraConfig.CRDRESTOptionsGetter,
	} {
		*getter = faultyOptions{*getter}
	}
}

type faultyOptions struct{ generic.RESTOptionsGetter }

func (o faultyOptions) GetRESTOptions(r schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	options, err := o.RESTOptionsGetter.GetRESTOptions(r, example)
	decorate := options.Decorator
	options.Decorator = func(config *storagebackend.ConfigForResource, prefix string,
		key func(runtime.Object) (string, error), newObject, newList func() runtime.Object, attrs storage.AttrFunc,
		triggers storage.IndexerFuncs, indexers *cache.Indexers,
	) (storage.Interface, factory.DestroyFunc, error) {
		s, destroy, err := decorate(config, prefix, key, newObject, newList, attrs, triggers, indexers)
		return &faultyStorage{Interface: s, etcdPrefix: config.Prefix}, destroy, err
	}
	return options, err
}

// A faultyStorage does to a request what its proxy.Origin asks for.
type faultyStorage struct {
	storage.Interface
	etcdPrefix string
}

func isRejected(ctx context.Context) bool {
	origin, _ := proxy.OriginOf(ctx)
	return origin.Rejected
}

// Create fails with the error by which etcd refuses a proposal. Updates and deletions begin with a linearizable read,
// which fails with another. The server passes both on with status 500 and no reason (responsewriters.ErrorToAPIStatus).
func (s *faultyStorage) Create(ctx context.Context, key string, object, out runtime.Object, ttl uint64) error {
	if isRejected(ctx) {
		return rpctypes.ErrTooManyRequests
	}
	return s.Interface.Create(ctx, key, object, out, ttl)
}

func (s *faultyStorage) GuaranteedUpdate(ctx context.Context, key string, out runtime.Object, ignoreNotFound bool,
	preconditions *storage.Preconditions, update storage.UpdateFunc, cached runtime.Object,
) error {
	if isRejected(ctx) {
		return rpctypes.ErrLeaderChanged
	}
	return s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, preconditions, update, cached)
}

// GetList fails like Get. A server with a watch cache asks etcd for its revision before it lists from that cache.
func (s *faultyStorage) GetList(ctx context.Context, key string, options storage.ListOptions, out runtime.Object,
) error {
	if isRejected(ctx) {
		return rpctypes.ErrLeaderChanged
	}
	return s.Interface.GetList(ctx, key, options, out)
}

// Get is also the first step of every deletion, and carries out a touch. That stores the same bytes again, as a
// migration of the storage does, so that nothing but the resource version changes.
func (s *faultyStorage) Get(ctx context.Context, key string, options storage.GetOptions, out runtime.Object) error {
	switch origin, _ := proxy.OriginOf(ctx); {
	case origin.Rejected:
		return rpctypes.ErrLeaderChanged
	case origin.Touches:
		_, err := etcdKV.Put(ctx, path.Join("/", s.etcdPrefix, key), "", clientv3.WithIgnoreValue(),
			clientv3.WithIgnoreLease())
		if err != nil {
			return err
		}
	}
	return s.Interface.Get(ctx, key, options, out)
}

// Watch answers an expired version as the watch cache does (Cacher.Watch): with a stream whose only event is the error.
func (s *faultyStorage) Watch(ctx context.Context, key string, options storage.ListOptions) (watch.Interface, error) {
	origin, _ := proxy.OriginOf(ctx)
	if origin.Expired == "" {
		return s.Interface.Watch(ctx, key, options)
	}
	events := watch.NewRaceFreeFake()
	events.Error(&apierrors.NewResourceExpired(origin.Expired).ErrStatus)
	events.Stop()
	return events, nil
}
