// Package informer is an example for package simtest: a small Kubernetes controller. An API server stores a ReplicaSet
// and its pods. The controller lists and watches them into a cache, and creates or deletes pods until there are as many
// as wanted.
//
// The watch lags behind. A controller that ignores this (Naive) finds too few pods in its cache and creates some that
// it has created already. So Kubernetes' ReplicaSet controller keeps expectations (pkg/controller/controller_utils.go,
// ControllerExpectations). StatefulSets and indexed Jobs give their pods fixed names, so that a second create is
// refused. Both remedies are here, as Expecting and Naming.
package informer
