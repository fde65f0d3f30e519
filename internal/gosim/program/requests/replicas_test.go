package requests

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"gyre/internal/gosim/program/requests/client"
	"gyre/internal/testkit/check"
)

const keyWorkload = `# gyre: write key
POST {{service}}/{{unique}}?v=first
HTTP 200

# gyre: update key v
PUT {{service}}/{{unique}}?v={{value}}
HTTP 200

# gyre: read key
GET {{service}}/{{unique}}
HTTP 200
[Captures]
v: body

# gyre: delete key
DELETE {{service}}/{{unique}}
HTTP 200
`

var clusterNodes = []string{"http://a", "http://b", "http://c"}

// A cluster has the nodes a, b and c, which answer reads from one log. Only the leader takes changes. That is a until
// it is down from 4.5s to 7s, and then b.
type cluster struct {
	trait   string
	began   time.Time
	staysUp bool

	mu  sync.Mutex
	log []logEntry
}

type logEntry struct {
	at                       time.Duration
	node, method, key, value string
}

func (c *cluster) RoundTrip(r *http.Request) (*http.Response, error) {
	time.Sleep(time.Millisecond)
	c.mu.Lock()
	defer c.mu.Unlock()
	w, node, age, leader := httptest.NewRecorder(), r.URL.Host, time.Since(c.began), "a"
	if age > 4500*time.Millisecond && !c.staysUp {
		leader = "b"
	}
	data := c.dataAt(node, age)
	switch isRead := r.Method == http.MethodGet; {
	case node == "a" && leader == "b" && (age < 7*time.Second || c.trait == "loses a node"):
		return nil, &net.OpError{Op: "dial", Err: errors.New("refused")}
	case c.trait == "elects late" && !isRead && leader == "b" && age < 17*time.Minute:
		w.WriteHeader(http.StatusBadRequest)
	case node != leader && c.trait == "redirects":
		http.Redirect(w, r, "http://"+leader+r.URL.RequestURI(), http.StatusTemporaryRedirect)
	case node != leader && (!isRead || c.trait == "reads at the leader"), c.trait == "elects nobody" && leader == "b":
		w.WriteHeader(http.StatusServiceUnavailable)
	case r.URL.Path == "/":
		fmt.Fprint(w, slices.Sorted(maps.Keys(data)))
	case data[r.URL.Path] == "" && (isRead || r.Method == http.MethodPut && c.trait != "upserts"):
		w.WriteHeader(http.StatusNotFound)
	case isRead:
		fmt.Fprint(w, data[r.URL.Path])
	default:
		c.log = append(c.log, logEntry{age, node, r.Method, r.URL.Path, r.FormValue("v")})
	}
	return w.Result(), nil
}

func (c *cluster) dataAt(node string, age time.Duration) map[string]string {
	data := map[string]string{}
	for i, e := range c.log {
		switch isOld := e.at < 4*time.Second && age > 5*time.Second; {
		case c.trait == "lags" && node == "c" && age < e.at+time.Minute:
		case c.trait == "lags everywhere" && age < min(e.at+time.Second, 3*time.Second):
		case c.trait == "ignores a late "+e.method && node == "c" && e.at > 4*time.Second && e.key < "/u01r0007x":
		case c.trait == "skips "+e.method && node == "c" && isOld:
		case c.trait == "forgets" && isOld, c.trait == "replays slowly" && isOld && age < time.Minute:
		case c.trait == "elects late" && isOld && age < 17*time.Minute:
		case c.trait == "shares nothing" && node != e.node:
		case c.trait == "has a shard" && node == "c" && i%8 < 2:
		case e.method == http.MethodDelete:
			delete(data, e.key)
		default:
			data[e.key] = e.value
		}
	}
	return data
}

func sendToCluster(t *testing.T, trait, text string, system client.System) *Checker {
	isDryRun := system.Candidates != nil
	return sendWith(t, text, isDryRun, system, func() http.RoundTripper {
		return &cluster{trait: trait, began: time.Now(), staysUp: isDryRun}
	})
}

func TestOnlyFaultyClustersViolate(t *testing.T) {
	eventual := client.System{Nodes: clusterNodes, Replicas: clusterNodes, AllowsStaleReads: true}
	strict, one := client.System{Nodes: clusterNodes, Replicas: clusterNodes}, client.System{Nodes: clusterNodes[:1]}
	shards := client.System{Nodes: clusterNodes, Rules: client.Rules{IsFourthModel: true, ReadsAtHome: true}}
	unstated := shards
	unstated.Replicas = clusterNodes
	stated, led := eventual, eventual
	stated.Rules = client.Rules{IsFourthModel: true, MustServe: clusterNodes}
	led.Rules = client.Rules{IsFourthModel: true, MustRespond: clusterNodes}
	write, _, _ := strings.Cut(keyWorkload, "\n\n")
	listed := write + "\n# gyre: list key complete\nGET {{service}}/\nHTTP 200\n[Captures]\nkey: body"
	for i, c := range []struct {
		trait, text string
		system      client.System
		want        string
	}{
		{"is correct", keyWorkload, eventual, ""},
		{"is correct", keyWorkload, one, "waits: f:2: POST /{unique} gets 503"},
		{"reads at the leader", keyWorkload, strict, ""},
		{"loses a node", keyWorkload, eventual, ""},
		{"elects nobody", keyWorkload, eventual, "waits: f:2: POST /{unique} gets 503"},
		{"redirects", keyWorkload, strict, ""},
		{"redirects", strings.ReplaceAll(keyWorkload, "HTTP", "[Options]\nlocation: true\nHTTP"), one, ""},
		{"lags", keyWorkload, eventual, ""},
		{"lags", listed, eventual, ""},
		{"lags", keyWorkload, strict, WritesStay},
		{"lags", strings.Replace(keyWorkload, "read key", "read key within=5s", 1), eventual, ReplicasAgree},
		{"lags", keyWorkload, unstated, ""},
		{"lags", listed, unstated, ""},
		{"loses a node", keyWorkload, unstated, ""},
		{"lags everywhere", keyWorkload, eventual, ""},
		{"lags everywhere", keyWorkload, unstated, WritesStay},
		{"lags everywhere", listed, unstated, WritesStay},
		{"shares nothing", listed, shards, ""},
		{"forgets", listed, shards, WritesStay},
		{"is correct", keyWorkload, stated, ""},
		{"lags", keyWorkload, stated, ""},
		{"loses a node", keyWorkload, stated, "at the replica http://a gets no response"},
		{"loses a node", keyWorkload, led, "at the replica http://a gets no response"},
		{"reads at the leader", keyWorkload, stated, "at the replica http://a gets 503"},
		{"reads at the leader", keyWorkload, led, ""},
		{"ignores a late DELETE", keyWorkload, eventual, ""},
		{"ignores a late DELETE", keyWorkload, stated, "whose last acknowledged change deletes it"},
		{"ignores a late PUT", keyWorkload, eventual, ""},
		{"ignores a late PUT", keyWorkload, stated, "whose last acknowledged change sets v="},
		{"skips PUT", keyWorkload, stated, "whose last acknowledged change sets v="},
		{"elects late", keyWorkload, eventual, ""},
		{"replays slowly", keyWorkload, eventual, ""},
		{"forgets", keyWorkload, eventual, WritesStay},
		{"forgets", listed, eventual, WritesStay},
		{"skips POST", listed, eventual, "whose last acknowledged change creates it"},
		{"skips PUT", keyWorkload, eventual, "whose last acknowledged change sets v="},
		{"skips DELETE", keyWorkload, eventual, "whose last acknowledged change deletes it"},
		{"shares nothing", keyWorkload, client.System{Nodes: clusterNodes, AllowsStaleReads: true}, ""},
	} {
		for _, isFifth := range slices.Compact([]bool{false, c.system.IsFourthModel}) {
			c.system.IsFifthModel = isFifth
			got := verdict(sendToCluster(t, c.trait, c.text, c.system))
			if !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("case %d (fifth model: %t), a cluster that %s: got %q, want %q", i, isFifth, c.trait, got, c.want)
			}
		}
	}
	check.Equal(t, "answers", sendToCluster(t, "skips POST", listed, eventual).Violations()[0].Lines,
		[]string{"http://a  found", "http://b  found", "http://c  missing"})
}

func TestDryRunFindsOutTheTraitsOfAService(t *testing.T) {
	for trait, want := range map[string]string{
		"lags":                "[http://a http://b http://c] [key]",
		"reads at the leader": "[http://a http://b http://c] [key]",
		"upserts":             "[http://a http://b http://c] []",
		"has a shard":         "[http://a http://b] [key]",
		"shares nothing":      "[http://a] [key]",
	} {
		c := sendToCluster(t, trait, keyWorkload, client.System{Nodes: clusterNodes, Candidates: clusterNodes})
		check.Equal(t, trait, fmt.Sprint(c.Replicas["c"], c.FinalDeletes["c"]), want)
	}
	check.Equal(t, "final deletes with reused IDs", len(sendChanges(t, "is correct", true).FinalDeletes), 0)
}

func TestNodesThatShareAnyWriteAreReplicas(t *testing.T) {
	for trait, want := range map[string]string{
		"lags":                "[[a b c]] []",
		"has a shard":         "[[a b c]] []",
		"reads at the leader": "[[a b c]] [b c]",
		"redirects":           "[[a b c]] [b c]",
		"shares nothing":      "[] []",
	} {
		system := client.System{Nodes: clusterNodes, Candidates: clusterNodes, Rules: client.Rules{IsFourthModel: true}}
		c := sendToCluster(t, trait, keyWorkload, system)
		check.Equal(t, trait, strings.ReplaceAll(fmt.Sprint(c.Shares, c.Decliners), "http://", ""), want)
	}
}
