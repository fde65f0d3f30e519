package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/cache"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/gosim/kube/proxy"
)

// reportingOptions wraps the storage of each resource in a reportingStorage. Only at that layer are both the writer and
// the stored object known.
type reportingOptions struct{ generic.RESTOptionsGetter }

// GetRESTOptions returns the storage options of a resource, with a decorator that wraps its storage in a
// reportingStorage. Events and leases, which change all the time, are not wrapped.
func (o reportingOptions) GetRESTOptions(r schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	options, err := o.RESTOptionsGetter.GetRESTOptions(r, example)
	if err != nil || protocol.IsBookkeeping(r.Resource) {
		return options, err
	}
	decorate := options.Decorator
	options.Decorator = func(config *storagebackend.ConfigForResource, prefix string,
		key func(runtime.Object) (string, error), newObject, newList func() runtime.Object, attrs storage.AttrFunc,
		triggers storage.IndexerFuncs, indexers *cache.Indexers,
	) (storage.Interface, factory.DestroyFunc, error) {
		s, destroy, err := decorate(config, prefix, key, newObject, newList, attrs, triggers, indexers)
		return &reportingStorage{Interface: s, resource: r, codec: config.Codec}, destroy, err
	}
	return options, nil
}

// A reportingStorage reports the writes that clients make to one resource. Those of the API server itself, such as its
// bootstrap objects, are left out.
type reportingStorage struct {
	storage.Interface
	resource schema.GroupResource
	codec    runtime.Codec
	reported sync.Map // the keys of the objects that clients have written
}

func (s *reportingStorage) Create(ctx context.Context, key string, object, out runtime.Object, ttl uint64) error {
	admit(s.resource.Resource, object)
	err := s.Interface.Create(ctx, key, object, out, ttl)
	if err == nil {
		s.reportPut(ctx, key, out, true)
	}
	return err
}

// GuaranteedUpdate implements storage.Interface. It performs the update and, if that has changed or created the object,
// reports the write to the simulator.
func (s *reportingStorage) GuaranteedUpdate(ctx context.Context, key string, out runtime.Object, ignoreNotFound bool,
	preconditions *storage.Preconditions, update storage.UpdateFunc, cached runtime.Object,
) error {
	// Server-side apply creates objects by updating one that has no revision.
	var oldRevision uint64
	observe := func(old runtime.Object, response storage.ResponseMeta) (runtime.Object, *uint64, error) {
		oldRevision = response.ResourceVersion
		updated, ttl, err := update(old, response)
		if err == nil {
			admit(s.resource.Resource, updated)
			noteForegroundDeletion(updated)
		}
		return updated, ttl, err
	}
	err := s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, preconditions, observe, cached)
	if err != nil {
		return err
	}
	// An update that changes nothing keeps the revision, and is no write.
	if revision, _ := s.Versioner().ObjectResourceVersion(out); revision != oldRevision {
		s.reportPut(ctx, key, out, oldRevision == 0)
	}
	return nil
}

// Delete implements storage.Interface. It deletes the object and reports that to the simulator, if a client asked for
// the deletion or has ever written the object.
func (s *reportingStorage) Delete(ctx context.Context, key string, out runtime.Object,
	preconditions *storage.Preconditions, validate storage.ValidateObjectFunc, cached runtime.Object,
	options storage.DeleteOptions,
) error {
	err := s.Interface.Delete(ctx, key, out, preconditions, validate, cached, options)
	if err != nil {
		return err
	}
	// The server itself deletes the objects of a CustomResourceDefinition that is deleted.
	_, wasReported := s.reported.LoadAndDelete(key)
	if stored, byClient := s.describe(ctx, out); byClient || wasReported {
		report(protocol.Record{Stored: stored})
	}
	return nil
}

// reportPut reports the creation or update of an object to the simulator, with the object's new content. It ignores
// writes that the API server makes by itself.
func (s *reportingStorage) reportPut(ctx context.Context, key string, object runtime.Object, created bool) {
	stored, byClient := s.describe(ctx, object)
	if !byClient {
		return
	}
	stored.Revision, _ = s.Versioner().ObjectResourceVersion(object) // the storage has just set it
	stored.Created = created
	s.reported.Store(key, true)
	var err error
	if stored.Content, err = s.toJSON(object); err != nil {
		log.Fatalf("control plane: encoding %s: %v", stored.Object, err)
	}
	report(protocol.Record{Stored: stored})
}

// describe begins the report of a write to object, with the object's identity and with who wrote it, which it finds in
// ctx. byClient is true if the request came through the proxy, and false if the API server made the write by itself.
func (s *reportingStorage) describe(ctx context.Context, object runtime.Object) (_ *protocol.Stored, byClient bool) {
	origin, byClient := proxy.OriginOf(ctx)
	if !byClient {
		origin.Writer = protocol.Writer{Name: "apiserver", Role: protocol.Cluster}
	}
	stored := &protocol.Stored{Writer: origin.Writer, Behind: origin.Behind}
	stored.Group, stored.Resource = s.resource.Group, s.resource.Resource
	if m, err := meta.Accessor(object); err == nil {
		stored.Namespace, stored.Name = m.GetNamespace(), m.GetName()
	}
	return stored, byClient
}

// toJSON encodes an object as JSON, in the API version in which it is stored. Built-in objects are of internal types
// here, which only the storage's codec can convert to that version.
func (s *reportingStorage) toJSON(object runtime.Object) ([]byte, error) {
	data, err := runtime.Encode(s.codec, object)
	if _, isCustom := object.(runtime.Unstructured); isCustom && err != nil {
		return json.Marshal(object) // the conversion webhook is down, so keep the version that the object has
	}
	if err != nil || json.Valid(data) {
		return data, err
	}
	// The codec has produced protobuf. Decode that into the versioned type, and restore the kind and API version.
	external, kind, err := scheme.Codecs.UniversalDeserializer().Decode(data, nil, nil)
	if err != nil {
		return nil, fmt.Errorf("decoding protobuf: %w", err)
	}
	external.GetObjectKind().SetGroupVersionKind(*kind)
	return json.Marshal(external)
}
