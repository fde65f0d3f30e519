package controller

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TeamReconciler labels each entry of the inventory with the team that is responsible for it.
type TeamReconciler struct{ client.Client }

// SetupWithManager registers the reconciler.
func (r *TeamReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).For(&corev1.ConfigMap{}).Complete(r)
}

// Reconcile implements reconcile.Reconciler.
func (r *TeamReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	entry := &corev1.ConfigMap{}
	err := r.Get(ctx, req.NamespacedName, entry)
	if err == nil && entry.Labels[widgetLabel] != "" && entry.Labels["team"] == "" {
		entry.Labels["team"] = "storage"
		err = r.Update(ctx, entry)
	}
	return ctrl.Result{}, client.IgnoreNotFound(err)
}
