apiVersion: example.com/v1beta1
kind: Order
metadata: {name: a}
spec: {size: 4}
