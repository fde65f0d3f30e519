namespace: shop
namePrefix: x-
resources: [orders.yaml, manager.yaml, hooks.yaml, certs.yaml]
configMapGenerator:
- {name: settings, literals: [greeting=hello], options: {disableNameSuffixHash: true}}
