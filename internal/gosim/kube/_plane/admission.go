package main

import (
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"gyre/internal/gosim/kube/protocol"
)

// admissions has the Admit commands so far.
var admissions struct {
	sync.Mutex
	all []protocol.Admission
}

func addAdmission(a protocol.Admission) {
	admissions.Lock()
	defer admissions.Unlock()
	admissions.all = append(admissions.all, a)
}

// admit adds to an object, which is about to be stored, what the Admit commands ask for.
func admit(resource string, object runtime.Object) {
	admissions.Lock()
	defer admissions.Unlock()
	for _, a := range admissions.all {
		m, err := meta.Accessor(object)
		if err != nil || a.Resource != resource || a.Name != m.GetName() {
			continue
		}
		if m.GetNamespace() == "" || m.GetNamespace() == a.Namespace {
			m.SetLabels(labels.Merge(m.GetLabels(), a.Labels))
			m.SetAnnotations(labels.Merge(m.GetAnnotations(), a.Annotations))
		}
	}
}
