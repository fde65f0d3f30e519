apiVersion: apps/v1
kind: Deployment
metadata: {name: certs}
spec:
  selector: {matchLabels: {app: certs}}
  template:
    metadata: {labels: {app: certs}}
    spec:
      serviceAccountName: certs
      containers: [{name: certs, image: op, args: [certs]}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: certs}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: certs}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: certs}
subjects: [{kind: ServiceAccount, name: certs}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: certs}
rules:
- {apiGroups: [""], resources: [secrets], verbs: [create]}
- {apiGroups: [admissionregistration.k8s.io, apiextensions.k8s.io], resources: ["*"], verbs: [get, update, patch]}
