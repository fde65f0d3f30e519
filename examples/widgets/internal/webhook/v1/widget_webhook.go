// Package v1 has the admission webhook of Widgets.
package v1

import (
	"context"
	"strings"

	ctrl "sigs.k8s.io/controller-runtime"

	widgetsv1 "gyre/examples/widgets/api/v1"
)

// SetupWidgetWebhookWithManager registers the webhook.
func SetupWidgetWebhookWithManager(mgr ctrl.Manager) error {
	return ctrl.NewWebhookManagedBy(mgr, &widgetsv1.Widget{}).WithDefaulter(widgetDefaulter{}).Complete()
}

type widgetDefaulter struct{}

// Default gives an image without a tag the tag "stable".
func (widgetDefaulter) Default(_ context.Context, w *widgetsv1.Widget) error {
	if !strings.Contains(w.Spec.Image, ":") {
		w.Spec.Image += ":stable"
	}
	return nil
}
