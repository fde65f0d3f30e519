package eventlog

// ignoredNamespaces holds OpenZiti's irrelevant namespaces, including their names before ziti 1.4.
var ignoredNamespaces = map[string]bool{
	"alert": true, "authentication": true, "entityCount": true, "link": true, "metrics": true, "service": true,
	"usage": true, "fabric.links": true, "fabric.usage": true, "services": true, "edge.entityCounts": true,
}

// namespaces has the namespaces of all kinds, under both names.
var namespaces = func() map[string]bool {
	all := map[string]bool{}
	for _, f := range forms[1:] {
		all[f.namespace], all[f.legacyNamespace] = true, true
	}
	return all
}()

// isRelevantNamespace reports whether a namespace has events that concern terminators.
func isRelevantNamespace(namespace string) bool { return namespaces[namespace] }

// kindOf returns the Kind for a namespace and event type, or Ignored.
func kindOf(namespace, event string) Kind {
	for i := range forms {
		f := &forms[i]
		inNamespace := f.namespace == namespace || f.legacyNamespace == namespace
		if Kind(i) != Ignored && inNamespace && f.event == event {
			return Kind(i)
		}
	}
	return Ignored
}
