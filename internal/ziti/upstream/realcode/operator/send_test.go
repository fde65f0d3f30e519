package main

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

func TestOrderReportsWhatTheControllerAnswered(t *testing.T) {
	var asked []string
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := strings.TrimPrefix(r.URL.Path, api)
		asked = append(asked, path)
		if r.Header.Get("Content-Type") != "application/json" {
			t.Errorf("%s has no content type", path)
		}
		status := map[string]int{"/gone": 404, "/bad": 400, "/odd": 300, "broken": 500, "rows/1": 400}[path]
		w.WriteHeader(max(status, http.StatusOK))
		data := map[string]string{"authenticate": `{"token":"t"}`, "none": "[]", "rows": `[{"id":"1","name":"a"},{"id":"2"}]`}
		fmt.Fprintf(w, `{"data":%s}`, cmp.Or(data[path], "null"))
	}))
	defer server.Close()
	address := strings.TrimPrefix(server.URL, "https://")
	o := operator{controllers: []string{address}, tokens: map[string]string{}, client: *server.Client()}
	for _, c := range []struct {
		order       Order
		asked, want string
	}{
		{Order{Method: "PUT", Path: "/gone /new /old"}, "authenticate /gone /new", "<nil>"},
		{Order{Method: "POST", Path: "/gone"}, "/gone", "404"},
		{Order{Method: "POST", Path: "/odd /new"}, "/odd", "300"},
		{Order{Method: "POST", Path: "/x/{rows/a}"}, "rows /x/1", "<nil>"},
		{Order{Method: "POST", Path: "/x/{none/a}"}, "none", address + " does not know none/a"},
		{Order{Method: "POST", Path: "/x", Body: []byte(`"{broken/a}"`)}, "broken", "500"},
		{Order{Method: "DELETE", Path: "none?all"}, "none", "<nil>"},
		{Order{Method: "DELETE", Path: "none/a"}, "none", address + " does not know none/a"},
		{Order{Method: "DELETE", Path: "rows?all"}, "rows rows/1", "400"},
		{Order{Path: "rows/a", SaveField: "key"}, "rows", "a has no key"},
	} {
		asked = nil
		err := o.execute(address, &c.order)
		if !strings.HasPrefix(fmt.Sprint(err), c.want) || !slices.Equal(asked, strings.Fields(c.asked)) {
			t.Errorf("%s: asked %q and got %v, want %q and %s", c.order.Path, asked, err, c.asked, c.want)
		}
	}
	for fine, succeeds := range map[string]bool{"Bad Request": true, "itself": false} {
		if err := o.sendWithRetry(&Order{Method: "POST", Path: "/bad", AcceptedError: fine}); (err == nil) != succeeds {
			t.Errorf("if %q is fine: %v", fine, err)
		}
	}
}
