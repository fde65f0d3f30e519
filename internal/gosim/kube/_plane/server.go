package main

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"slices"
	"time"

	"github.com/spf13/pflag"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.uber.org/zap"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/cmd/kube-apiserver/app"
	"k8s.io/kubernetes/cmd/kube-apiserver/app/options"

	"gyre/internal/gosim/kube/protocol"
)

// startEtcd starts a cluster of one member, and waits until it serves.
func startEtcd(setup *protocol.Setup) error {
	local := func(port string) []url.URL { return []url.URL{{Scheme: "http", Host: "127.0.0.1:" + port}} }
	c := embed.NewConfig()
	c.Dir, c.UnsafeNoFsync, c.EnableGRPCGateway = "etcd", true, false
	c.ListenClientUrls, c.AdvertiseClientUrls = local("2379"), local("2379")
	c.ListenPeerUrls, c.AdvertisePeerUrls = local("2380"), local("2380")
	c.InitialCluster = c.InitialClusterFromName(c.Name)
	c.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	// Idle timers cost CPU time. The write-ahead log has whatever the backend has not committed yet.
	c.BackendBatchInterval, c.TickMs, c.ElectionMs = time.Minute, 500, 2500
	e, err := embed.StartEtcd(c)
	if err != nil {
		return err
	}
	<-e.Server.ReadyNotify()
	etcdKV = v3client.New(e.Server)
	if !setup.Full {
		callEtcdDirectly(e.Server)
	}
	return nil
}

const signingKeyFile = "service-accounts.key"

// commonFlags configure the API server in every scenario. The three admission plugins wait for controllers that do not
// run here.
var commonFlags = []string{
	"--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
	"--secure-port=6444", "--tls-cert-file=" + protocol.CertFile, "--tls-private-key-file=" + protocol.KeyFile,
	"--service-account-key-file=" + signingKeyFile, "--service-account-signing-key-file=" + signingKeyFile,
	"--service-account-issuer=https://kubernetes.default.svc", "--service-cluster-ip-range=" + protocol.ServiceNetwork,
	"--endpoint-reconciler-type=none", "--allow-privileged", "--profiling=false",
	"--disable-admission-plugins=ServiceAccount,StorageObjectInUseProtection,TaintNodesByCondition",
}

// leanFlags turn off what serves only the scale, the monitoring and the hardware of a real cluster.
var leanFlags = []string{
	"--enable-priority-and-fairness=false", "--watch-cache=false", "--etcd-count-metric-poll-period=0",
	"--etcd-db-metric-poll-interval=0", "--runtime-config=flowcontrol.apiserver.k8s.io/v1=false",
	"--runtime-config=resource.k8s.io/v1=false",
	// The bookmarks of a watch cache keep an idle watch from expiring. Without them, each compaction would make operators
	// list anew, and so repair what they never repair in a real cluster.
	"--etcd-compaction-interval=0",
}

// startAPIServer starts kube-apiserver and waits until it is ready and has created the default namespace. It returns a
// handler through which the proxy calls the server directly, without a socket.
func startAPIServer(ctx context.Context, setup *protocol.Setup) (http.Handler, error) {
	config, err := serverConfig(ctx, setup)
	if err != nil {
		return nil, err
	}
	completed, err := config.Complete()
	if err != nil {
		return nil, err
	}
	server, err := app.CreateServerChain(completed)
	if err != nil {
		return nil, err
	}
	prepared, err := server.PrepareRun()
	if err != nil {
		return nil, err
	}
	go func() { log.Fatal("control plane: the API server has ended: ", prepared.Run(ctx)) }()
	api := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		authenticate(r, setup, server.GenericAPIServer.LoopbackClientConfig.BearerToken)
		server.GenericAPIServer.Handler.ServeHTTP(w, r)
	})
	for _, path := range []string{"/readyz", "/api/v1/namespaces/default"} {
		for !responds(api, path) {
			time.Sleep(200 * time.Millisecond)
		}
	}
	return api, nil
}

func responds(api http.Handler, path string) bool {
	reply := httptest.NewRecorder()
	api.ServeHTTP(reply, httptest.NewRequest(http.MethodGet, path, nil))
	return reply.Code == http.StatusOK
}

// serverConfig returns the configuration of an API server whose storage reports each write to the simulator. It builds
// the configuration from command-line flags, as kube-apiserver does. Unless setup.Full is set, it turns off features
// that a simulation rarely needs, such as the watch cache and OpenAPI.
func serverConfig(ctx context.Context, setup *protocol.Setup) (*app.Config, error) {
	if err := writeSigningKey(); err != nil {
		return nil, err
	}
	flags := slices.Clone(commonFlags)
	if !setup.Full {
		flags = append(flags, leanFlags...)
	}
	accountFlags, err := configureAccounts(setup)
	if err != nil {
		return nil, err
	}
	flags = append(flags, accountFlags...)
	app.SetServiceResolverForTests(newServiceResolver(setup.Replicas))

	// Turn the flags into a configuration.
	runOptions, flagSet := options.NewServerRunOptions(), pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, set := range runOptions.Flags().FlagSets {
		flagSet.AddFlagSet(set)
	}
	if err := flagSet.Parse(flags); err != nil {
		return nil, err
	}
	if err := runOptions.GenericServerRunOptions.ComponentGlobalsRegistry.Set(); err != nil {
		return nil, err
	}
	completed, err := runOptions.Complete(ctx)
	if err != nil {
		return nil, err
	}
	if completed.InformerName, err = cache.NewInformerName("kube-apiserver"); err != nil {
		return nil, err
	}
	restore := skipPrimeSearch()
	c, err := app.NewConfig(completed)
	restore()
	if err != nil {
		return nil, err
	}
	if err := shareOneConnection(c.KubeAPIs.ControlPlane.Generic.LoopbackClientConfig); err != nil {
		return nil, err
	}

	// Wrap the storage of both built-in and custom resources.
	builtIn, custom := c.KubeAPIs.ControlPlane.Generic, &c.ApiExtensions.ExtraConfig
	builtIn.RESTOptionsGetter = reportingOptions{builtIn.RESTOptionsGetter}
	custom.CRDRESTOptionsGetter = reportingOptions{custom.CRDRESTOptionsGetter}
	injectStorageFaults(c)
	if len(setup.Execs) > 0 {
		if err := serveExecs(c, setup.Execs); err != nil {
			return nil, err
		}
	}
	if !setup.Full {
		builtIn.SkipOpenAPIInstallation = true
		c.ApiExtensions.GenericConfig.SkipOpenAPIInstallation = true
		c.Aggregator.GenericConfig.SkipOpenAPIInstallation = true
		c.Aggregator.GenericConfig.OpenAPIConfig = nil
	}
	return c, nil
}

// writeSigningKey creates the key that signs the tokens of service accounts, without which the server does not start.
func writeSigningKey() error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return err
	}
	return os.WriteFile(signingKeyFile, pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), 0o600)
}
