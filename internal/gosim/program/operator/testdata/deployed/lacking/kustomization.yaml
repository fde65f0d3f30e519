resources: [../default]
patches:
- target: {kind: ClusterRole, name: orders}
  patch: |
    - {op: remove, path: /rules/0/verbs/1}
