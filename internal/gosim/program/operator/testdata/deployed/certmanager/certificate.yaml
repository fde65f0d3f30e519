apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: hooks, namespace: shop}
spec: {secretName: tls, dnsNames: [x-hooks.shop.svc]}
