// Package controller has the reconciler of the operator.
package controller

import (
	"context"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	backupsv1 "gyre/examples/backups/api/v1"
)

// BackupReconciler starts one Job for each Backup.
type BackupReconciler struct{ client.Client }

// SetupWithManager registers the reconciler.
func (r *BackupReconciler) SetupWithManager(mgr ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(mgr).For(&backupsv1.Backup{}).Complete(r)
}

// Reconcile implements reconcile.Reconciler.
func (r *BackupReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	backup := &backupsv1.Backup{}
	if err := r.Get(ctx, req.NamespacedName, backup); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if backup.Status.Started {
		return ctrl.Result{}, nil
	}
	job := dumpJob(backup)
	job.GenerateName = backup.Name + "-"
	if err := ctrl.SetControllerReference(backup, job, r.Scheme()); err != nil {
		return ctrl.Result{}, err
	}
	if err := r.Create(ctx, job); err != nil {
		return ctrl.Result{}, err
	}
	backup.Status.Started = true
	return ctrl.Result{}, r.Status().Update(ctx, backup)
}

// dumpJob returns the Job that dumps the database of a Backup. It has no name yet.
func dumpJob(backup *backupsv1.Backup) *batchv1.Job {
	job := &batchv1.Job{}
	job.Namespace = backup.Namespace
	job.Spec.Template.Spec = corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever,
		Containers:    []corev1.Container{{Name: "dump", Image: "dump", Args: []string{backup.Spec.Database}}},
	}
	return job
}
