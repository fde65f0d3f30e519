// Command manager is an operator for Widgets, laid out as kubebuilder does it. It knows nothing of Gyre. The flag --bug
// switches on one of seven mistakes that are common in operators.
package main

import (
	"flag"
	"os"

	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	widgetsv1 "gyre/examples/widgets/api/v1"
	"gyre/examples/widgets/internal/controller"
	webhookv1 "gyre/examples/widgets/internal/webhook/v1"
)

func main() {
	var bug controller.Bug
	flag.Var(&bug, "bug", "a mistake to make: fight, default, timestamp, twice, finalizer, status or stale")
	leaderElect := flag.Bool("leader-elect", false, "let only one replica be active at a time")
	flag.Parse()
	ctrl.SetLogger(zap.New())
	if err := run(bug, *leaderElect); err != nil {
		ctrl.Log.Error(err, "the manager has failed")
		os.Exit(1)
	}
}

// run sets up the manager with the controllers and the webhook, and runs it until the process is stopped.
func run(bug controller.Bug, leaderElect bool) error {
	scheme := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(scheme))
	utilruntime.Must(widgetsv1.AddToScheme(scheme))
	config, err := ctrl.GetConfig()
	if err != nil {
		return err
	}
	mgr, err := ctrl.NewManager(config, ctrl.Options{
		Scheme:           scheme,
		Metrics:          metricsserver.Options{BindAddress: "0"},
		LeaderElection:   leaderElect,
		LeaderElectionID: "widgets.example.com",
	})
	if err != nil {
		return err
	}
	if err := (&controller.WidgetReconciler{Client: mgr.GetClient(), Bug: bug}).SetupWithManager(mgr); err != nil {
		return err
	}
	if err := (&controller.TeamReconciler{Client: mgr.GetClient()}).SetupWithManager(mgr); err != nil {
		return err
	}
	if os.Getenv("ENABLE_WEBHOOKS") != "false" {
		if err := webhookv1.SetupWidgetWebhookWithManager(mgr); err != nil {
			return err
		}
	}
	return mgr.Start(ctrl.SetupSignalHandler())
}
