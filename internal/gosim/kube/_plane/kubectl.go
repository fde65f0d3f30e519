package main

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"

	"gyre/internal/gosim/kube/protocol"
)

// performCall carries out a Call command, and answers it. It retries once per second after a transient error.
func (u *user) performCall(ctx context.Context, c *protocol.Call) {
	for ; ; time.Sleep(time.Second) {
		err := u.call(ctx, c)
		if err == nil {
			report(protocol.Record{Done: true})
			return
		}
		failure := newFailure(protocol.CallID, err)
		failure.IsMissing = apierrors.IsNotFound(err) || meta.IsNoMatchError(err)
		report(protocol.Record{Failure: failure})
		if !failure.Retrying {
			return
		}
	}
}

// call makes one attempt to patch or delete an object.
func (u *user) call(ctx context.Context, c *protocol.Call) error {
	mapping, err := u.mappingFor(c.Resource)
	if meta.IsNoMatchError(err) {
		u.mapper.Reset() // the resource may have been defined since the mapper filled its cache
		mapping, err = u.mappingFor(c.Resource)
	}
	if err != nil {
		return err
	}
	var r dynamic.ResourceInterface = u.client.Resource(mapping.Resource)
	if mapping.Scope.Name() == meta.RESTScopeNameNamespace {
		r = u.client.Resource(mapping.Resource).Namespace(c.Namespace)
	}
	if c.Patch != "" {
		_, err = r.Patch(ctx, c.Name, types.MergePatchType, []byte(c.Patch), metav1.PatchOptions{FieldValidation: "Strict"})
		return err
	}
	policy := metav1.DeletePropagationBackground
	if c.Foreground {
		policy = metav1.DeletePropagationForeground
	}
	return r.Delete(ctx, c.Name, metav1.DeleteOptions{PropagationPolicy: &policy})
}

// mappingFor resolves the name of a resource as kubectl does, except for short names.
func (u *user) mappingFor(name string) (*meta.RESTMapping, error) {
	versioned, unversioned := schema.ParseResourceArg(name)
	kind, err := u.mapper.KindFor(unversioned.WithVersion(""))
	if err != nil && versioned != nil {
		kind, err = u.mapper.KindFor(*versioned)
	}
	if err != nil {
		return nil, err
	}
	return u.mapper.RESTMapping(kind.GroupKind(), kind.Version)
}
