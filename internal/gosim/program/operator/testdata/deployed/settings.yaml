apiVersion: v1
kind: ConfigMap
metadata: {name: x-settings, namespace: shop}
data: {greeting: bye}
