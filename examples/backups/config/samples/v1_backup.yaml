apiVersion: example.com/v1
kind: Backup
metadata:
  name: shop
spec:
  database: orders
