package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"

	"gyre/internal/gosim/kube/protocol"
)

// A user applies and deletes manifests, as kubectl does in the hands of somebody who tries again after a passing error.
type user struct {
	client *dynamic.DynamicClient
	mapper *restmapper.DeferredDiscoveryRESTMapper
}

func newUser(name string) (*user, error) {
	config := clientConfig(name)
	client, err := dynamic.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	mapper, err := newMapper(config)
	return &user{client, mapper}, err
}

func newMapper(config *rest.Config) (*restmapper.DeferredDiscoveryRESTMapper, error) {
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return nil, err
	}
	return restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(client)), nil
}

// An action is apply or delete.
type action func(context.Context, dynamic.ResourceInterface, *unstructured.Unstructured) error

// perform carries out an Apply or a Delete command, and answers it.
func (u *user) perform(ctx context.Context, manifests []protocol.Manifest, do action) {
	if u.performEach(ctx, manifests, do) {
		report(protocol.Record{Done: true})
	}
}

// install applies the manifests of Setup.Install and reports whether that has succeeded.
func (u *user) install(ctx context.Context, manifests []protocol.Manifest) bool {
	ok := u.performEach(ctx, manifests, u.apply)
	time.Sleep(100 * time.Millisecond) // until the new definitions are established, and discovery lists them
	return ok
}

// unknownKindPatience is how often a manifest of an unknown kind is tried. The operator may still be installing it.
const unknownKindPatience = 10

// performEach applies or deletes each manifest in order, retrying once per second after a transient error. It reports
// each failure to the simulator, and returns false as soon as the server refuses a manifest for good.
func (u *user) performEach(ctx context.Context, manifests []protocol.Manifest, do action) bool {
	for _, m := range manifests {
		for attempt := 1; ; attempt++ {
			err := u.attempt(ctx, m, do)
			if err == nil {
				break
			}
			failure := newFailure(m.ID, err)
			failure.Retrying = failure.Retrying || meta.IsNoMatchError(err) && attempt < unknownKindPatience
			report(protocol.Record{Failure: failure})
			if !failure.Retrying {
				return false
			}
			time.Sleep(time.Second)
		}
	}
	return true
}

// newFailure returns the report of an error for the manifest with the given ID.
func newFailure(id string, err error) *protocol.Failure {
	f := &protocol.Failure{Manifest: id, Field: fieldOf(err), Message: err.Error(), Retrying: mayPass(err)}
	if strings.Contains(f.Message, "webhook") { // The server passes on only the text of such an error.
		f.ClosedPort, _ = closedPort.Load().(string)
	}
	return f
}

// errTerminating delays the apply of an object that is still being deleted. It would vanish with that deletion.
var errTerminating = errors.New("the object is still being deleted")

// mayPass reports whether an error is about the moment, and not about the manifest.
func mayPass(err error) bool {
	return errors.Is(err, errTerminating) || apierrors.IsInternalError(err) && !isSchemaError(err) ||
		apierrors.IsConflict(err) || apierrors.IsTimeout(err) || apierrors.IsServiceUnavailable(err) ||
		apierrors.IsTooManyRequests(err)
}

// isSchemaError reports whether server-side apply has found that an object does not fit its schema. The server answers
// that with status 500, but without the reason that it gives to real internal errors.
func isSchemaError(err error) bool {
	return apierrors.ReasonForError(err) == metav1.StatusReasonUnknown
}

// fieldOf returns the first field that a validation error names, or "".
func fieldOf(err error) string {
	var status apierrors.APIStatus
	if errors.As(err, &status) && status.Status().Details != nil && len(status.Status().Details.Causes) > 0 {
		return status.Status().Details.Causes[0].Field
	}
	return ""
}

// attempt makes one attempt to apply or delete the object of a manifest. It decodes the object, finds the client for
// its resource and namespace, and calls do with both.
func (u *user) attempt(ctx context.Context, m protocol.Manifest, do action) error {
	object := &unstructured.Unstructured{}
	if err := object.UnmarshalJSON(m.Object); err != nil {
		return err
	}
	kind := object.GroupVersionKind()
	mapping, err := u.mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if meta.IsNoMatchError(err) {
		u.mapper.Reset() // the kind may have been defined since the mapper filled its cache
		mapping, err = u.mapper.RESTMapping(kind.GroupKind(), kind.Version)
	}
	if err != nil {
		return err
	}
	resource := u.client.Resource(mapping.Resource)
	if mapping.Scope.Name() != meta.RESTScopeNameNamespace {
		return do(ctx, resource, object)
	}
	object.SetNamespace(cmp.Or(object.GetNamespace(), m.DefaultNamespace))
	return do(ctx, resource.Namespace(object.GetNamespace()), object)
}

// apply is kubectl apply --server-side --force-conflicts. It also creates the object's namespace if that is missing.
func (u *user) apply(ctx context.Context, r dynamic.ResourceInterface, object *unstructured.Unstructured) error {
	if old, err := r.Get(ctx, object.GetName(), metav1.GetOptions{}); err == nil && old.GetDeletionTimestamp() != nil {
		return errTerminating
	}
	if err := u.ensureNamespace(ctx, object.GetNamespace()); err != nil {
		return err
	}
	data, err := object.MarshalJSON()
	if err != nil {
		return err
	}
	options := metav1.PatchOptions{FieldManager: "kubectl", Force: new(true), FieldValidation: "Strict"}
	_, err = r.Patch(ctx, object.GetName(), types.ApplyPatchType, data, options)
	return err
}

// ensureNamespace creates the named namespace if it does not exist. If it is being deleted, the error wraps
// errTerminating, so that the caller tries again later.
func (u *user) ensureNamespace(ctx context.Context, name string) error {
	if name == "" || name == metav1.NamespaceDefault {
		return nil
	}
	namespaces := u.client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"})
	old, err := namespaces.Get(ctx, name, metav1.GetOptions{})
	if err == nil && old.GetDeletionTimestamp() != nil {
		return fmt.Errorf("namespace %s: %w", name, errTerminating)
	}
	if apierrors.IsNotFound(err) {
		content := map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name}}
		_, err = namespaces.Create(ctx, &unstructured.Unstructured{Object: content}, metav1.CreateOptions{})
	}
	return err
}

// delete is kubectl delete --wait=false --ignore-not-found. A command is repeated if the control plane crashes during
// it, so the object may be gone already.
func (u *user) delete(ctx context.Context, r dynamic.ResourceInterface, object *unstructured.Unstructured) error {
	options := metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}
	err := r.Delete(ctx, object.GetName(), options)
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
