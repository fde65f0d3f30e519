# Each Order gets a Job with this restart policy.
{apiVersion: example.com/v1, kind: Order, metadata: {name: a}, spec: {restartPolicy: Never}}
---
{apiVersion: example.com/v1, kind: Order, metadata: {name: b}, spec: {restartPolicy: OnFailure}}
