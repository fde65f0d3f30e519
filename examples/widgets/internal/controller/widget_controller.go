// Package controller has the reconcilers of the operator.
package controller

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	widgetsv1 "gyre/examples/widgets/api/v1"
)

const (
	finalizer   = "example.com/inventory"
	widgetLabel = "widget"
)

// WidgetReconciler gives each Widget its pods, a service, and a ConfigMap that is its entry in the inventory.
type WidgetReconciler struct {
	client.Client
	Bug Bug
}

// SetupWithManager registers the reconciler.
func (r *WidgetReconciler) SetupWithManager(mgr ctrl.Manager) error {
	var filters []predicate.Predicate
	if r.Bug == Status {
		filters = append(filters, predicate.GenerationChangedPredicate{})
	}
	return ctrl.NewControllerManagedBy(mgr).For(&widgetsv1.Widget{}, builder.WithPredicates(filters...)).
		Owns(&corev1.Pod{}).Owns(&corev1.Service{}).Owns(&corev1.ConfigMap{}).Complete(r)
}

// Reconcile implements reconcile.Reconciler.
func (r *WidgetReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	w := &widgetsv1.Widget{}
	if err := r.Get(ctx, req.NamespacedName, w); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if !w.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, r.finalize(ctx, w)
	}
	if controllerutil.AddFinalizer(w, finalizer) {
		if err := r.Update(ctx, w); err != nil {
			return ctrl.Result{}, err
		}
	}
	for _, step := range []func(context.Context, *widgetsv1.Widget) error{
		r.reconcileInventory, r.reconcileService, r.reconcilePods, r.reconcileStatus,
	} {
		if err := step(ctx, w); err != nil {
			return ctrl.Result{}, err
		}
	}
	return ctrl.Result{}, nil
}

// childOf returns the name and labels of an object that belongs to a Widget.
func childOf(w *widgetsv1.Widget) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: w.Namespace, Name: w.Name, Labels: map[string]string{widgetLabel: w.Name}}
}

// finalize takes a Widget out of the inventory before it goes. The garbage collector deletes its other children.
func (r *WidgetReconciler) finalize(ctx context.Context, w *widgetsv1.Widget) error {
	err := r.Delete(ctx, &corev1.ConfigMap{ObjectMeta: childOf(w)})
	if r.Bug != Finalizer {
		err = client.IgnoreNotFound(err)
	}
	if err != nil || !controllerutil.RemoveFinalizer(w, finalizer) {
		return err
	}
	return client.IgnoreNotFound(r.Update(ctx, w))
}

// reconcileInventory makes sure that a Widget has its entry in the inventory, a ConfigMap that it owns. With the bug
// Fight it also replaces the entry's labels, including those of another controller. With the bug Stale it writes its
// cached copy back without a resource version, which overwrites newer changes.
func (r *WidgetReconciler) reconcileInventory(ctx context.Context, w *widgetsv1.Widget) error {
	entry := &corev1.ConfigMap{ObjectMeta: childOf(w)}
	_, err := controllerutil.CreateOrUpdate(ctx, r, entry, func() error {
		if r.Bug == Fight {
			entry.Labels = childOf(w).Labels
		}
		metav1.SetMetaDataLabel(&entry.ObjectMeta, widgetLabel, w.Name)
		return ctrl.SetControllerReference(w, entry, r.Scheme())
	})
	if err == nil && r.Bug == Stale {
		entry.ResourceVersion = ""
		err = r.Update(ctx, entry)
	}
	return err
}

// reconcileService creates the Service of a Widget if it is missing, and restores what it has set. With the bug Default
// it deletes one whose ports differ from those that it has asked for, although the server fills in their defaults.
func (r *WidgetReconciler) reconcileService(ctx context.Context, w *widgetsv1.Widget) error {
	want := &corev1.Service{ObjectMeta: childOf(w)}
	want.Spec.Selector, want.Spec.Ports = want.Labels, []corev1.ServicePort{{Port: 80}}
	if err := ctrl.SetControllerReference(w, want, r.Scheme()); err != nil {
		return err
	}
	have := &corev1.Service{}
	err := r.Get(ctx, client.ObjectKeyFromObject(want), have)
	switch {
	case apierrors.IsNotFound(err):
		return client.IgnoreAlreadyExists(r.Create(ctx, want))
	case err != nil:
		return err
	case r.Bug == Default && !slices.Equal(have.Spec.Ports, want.Spec.Ports):
		return client.IgnoreNotFound(r.Delete(ctx, have))
	case have.Labels[widgetLabel] == w.Name && maps.Equal(have.Spec.Selector, want.Spec.Selector) &&
		len(have.Spec.Ports) == 1 && have.Spec.Ports[0].Port == want.Spec.Ports[0].Port:
		return nil
	}
	metav1.SetMetaDataLabel(&have.ObjectMeta, widgetLabel, w.Name)
	have.Spec.Selector, have.Spec.Ports = want.Spec.Selector, want.Spec.Ports
	return r.Update(ctx, have)
}

func (r *WidgetReconciler) podsOf(ctx context.Context, w *widgetsv1.Widget) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := r.List(ctx, &list, client.InNamespace(w.Namespace), client.MatchingLabels{widgetLabel: w.Name})
	return list.Items, err
}

// reconcilePods creates the missing pods and deletes the others. The cache may lack a pod that exists, but its name is
// fixed, so the server refuses to create it again. With the bug Twice, the server generates the names and the
// reconciler only counts the pods in its cache, so it can create too many.
func (r *WidgetReconciler) reconcilePods(ctx context.Context, w *widgetsv1.Widget) error {
	surplus, err := r.podsOf(ctx, w) // The loop takes out the pods that are wanted.
	if err != nil {
		return err
	}
	for i := range w.Spec.Replicas {
		pod := &corev1.Pod{ObjectMeta: childOf(w)}
		pod.Name, pod.Spec.Containers = fmt.Sprint(w.Name, "-", i), []corev1.Container{{Name: "main", Image: w.Spec.Image}}
		if r.Bug == Twice {
			pod.Name, pod.GenerateName = "", w.Name+"-"
		}
		matches := func(have corev1.Pod) bool { return have.Name == pod.Name || r.Bug == Twice }
		if at := slices.IndexFunc(surplus, matches); at >= 0 {
			if err := r.reconcileImage(ctx, w, &surplus[at]); err != nil {
				return err
			}
			surplus = slices.Delete(surplus, at, at+1)
			continue
		}
		if err := ctrl.SetControllerReference(w, pod, r.Scheme()); err != nil {
			return err
		}
		if err := r.Create(ctx, pod); client.IgnoreAlreadyExists(err) != nil {
			return err
		}
	}
	for _, pod := range surplus {
		if err := r.Delete(ctx, &pod); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}

// reconcileImage gives a pod the image of its Widget.
func (r *WidgetReconciler) reconcileImage(ctx context.Context, w *widgetsv1.Widget, pod *corev1.Pod) error {
	if pod.Spec.Containers[0].Image == w.Spec.Image {
		return nil
	}
	pod.Spec.Containers[0].Image = w.Spec.Image
	return client.IgnoreNotFound(r.Update(ctx, pod))
}

// reconcileStatus writes the number of running pods into the status, if that has changed. With the bug Timestamp it
// writes every time, and with the bug Status it does not retry after a conflict.
func (r *WidgetReconciler) reconcileStatus(ctx context.Context, w *widgetsv1.Widget) error {
	pods, err := r.podsOf(ctx, w)
	if err != nil {
		return err
	}
	ready := len(slices.DeleteFunc(pods, func(p corev1.Pod) bool { return p.Status.Phase != corev1.PodRunning }))
	isCurrent := w.Status.ObservedGeneration == w.Generation && w.Status.ReadyReplicas == ready
	if isCurrent && r.Bug != Timestamp {
		return nil
	}
	w.Status = widgetsv1.WidgetStatus{ObservedGeneration: w.Generation, ReadyReplicas: ready, LastUpdateTime: metav1.Now()}
	err = r.Status().Update(ctx, w)
	if r.Bug == Status && apierrors.IsConflict(err) {
		return nil
	}
	return err
}
