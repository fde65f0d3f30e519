apiVersion: apps/v1
kind: Deployment
metadata: {name: manager}
spec:
  selector: {matchLabels: {app: manager}}
  template:
    metadata: {labels: {app: manager}}
    spec:
      serviceAccountName: manager
      containers:
      - name: manager
        image: op
        command: [/op, manager]
        args: [-namespace=$(NAMESPACE), -config=settings/greeting]
        env:
        - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
        - {name: GOMEMLIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory}}}
        volumeMounts: [{name: settings, mountPath: /settings}, {name: settings, mountPath: /usr/share/doc/op}]
      volumes: [{name: settings, configMap: {name: settings}}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: manager}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: manager}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: manager}
subjects: [{kind: ServiceAccount, name: manager}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: manager}
aggregationRule: {clusterRoleSelectors: [{matchLabels: {aggregate: manager}}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: orders, labels: {aggregate: manager}}
rules:
- {apiGroups: [example.com], resources: [orders, orders/status], verbs: [list, patch]}
- {apiGroups: [""], resources: [pods], verbs: [get]}
