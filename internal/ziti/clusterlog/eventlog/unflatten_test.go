package eventlog

import "testing"

func TestUnflattenIsDeterministic(t *testing.T) {
	for flat, want := range map[string]string{
		// A Kubernetes namespace can have the name of one of OpenZiti's.
		`{"k8s.namespace":"metrics","event.namespace":"entityChange"}`: `{"namespace":"entityChange"}`,
		`{"namespace":"entityChange","a.namespace":"entityChange"}`: `{"a":{"namespace":"entityChange"},` +
			`"namespace":"entityChange"}`,
		`{"namespace":"entityChange","a":"text","a.b":1}`: `{"a":{"b":1},"namespace":"entityChange"}`,
	} {
		for range 50 {
			if have := string(unflattenJSON([]byte(flat))); have != want {
				t.Fatalf("%s becomes %s, want %s", flat, have, want)
			}
		}
	}
}
