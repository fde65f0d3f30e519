apiVersion: example.com/v1
kind: Widget
metadata:
  name: a
spec:
  replicas: 3
  image: widget
