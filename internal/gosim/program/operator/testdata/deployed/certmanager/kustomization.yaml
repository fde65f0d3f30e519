resources: [../default, certificate.yaml]
patches:
- target: {kind: CustomResourceDefinition|ValidatingWebhookConfiguration}
  patch: "{kind: Any, metadata: {name: any, annotations: {cert-manager.io/inject-ca-from: shop/hooks}}}"
