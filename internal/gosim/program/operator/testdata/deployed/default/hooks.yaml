apiVersion: apps/v1
kind: Deployment
metadata: {name: hooks}
spec:
  selector: {matchLabels: {app: hooks}}
  template:
    metadata: {labels: {app: hooks}}
    spec:
      containers:
      - name: hooks
        image: op
        args: [hooks]
        env:
        - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: NODE_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
        ports: [{name: https, containerPort: 10250}]
        volumeMounts: [{name: tls, mountPath: /certs}]
      volumes: [{name: tls, secret: {secretName: tls}}]
---
apiVersion: v1
kind: Service
metadata: {name: hooks}
spec:
  selector: {app: hooks}
  ports: [{port: 443, targetPort: https}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: orders}
webhooks:
- name: orders.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {name: x-hooks, namespace: shop, path: /validate}}
  rules: [{apiGroups: [example.com], apiVersions: ["*"], operations: [CREATE], resources: [orders]}]
