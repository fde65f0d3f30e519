# Two Jobs: a campaign, split over eight pods, and the merge of what they found.
#
#   finished() { kubectl get "job/$1" -o jsonpath='{.status.conditions[*].type}' | grep -qwE 'Complete|Failed'; }
#   kubectl delete jobs -l app=gyre --cascade=foreground
#   kubectl apply -f deploy/kubernetes.yaml -l part=campaign
#   until finished gyre-campaign; do sleep 60; done
#   kubectl apply -f deploy/kubernetes.yaml -l part=merge
#   until finished gyre-merge; do sleep 10; done
#   kubectl logs job/gyre-merge
#   kubectl wait job/gyre-merge --for=condition=Complete --timeout=0 # fails unless the campaign is green
#
# For the next campaign, change GYRE_SEED below and run the same commands. They delete the old Jobs, because a Job that
# exists does not run again. The volume stays, with what has been found.
#
# The first Job fails if a shard has no verdict. Merge all the same: the other shards may have found something.
#
# deploy/Dockerfile builds the image. All pods write to one volume, each into a directory of its own. A pod that is killed
# is started again and continues where it was, because its journal is on the volume.
#
# As it is, this file runs the model of OpenZiti. For your own programs or tests, change these in both Jobs:
#   - the image, to one with your code (see deploy/Dockerfile), and the ConfigMap below;
#   - seccompProfile and appArmorProfile, to Unconfined, because Gyre creates user namespaces and mounts in them;
#   - for tests, readOnlyRootFilesystem to false, and the memory to what your build needs.
apiVersion: v1
kind: ConfigMap
metadata:
  name: gyre-campaign
  labels: {app: gyre, part: campaign}
data: # deploy/campaign explains these
  GYRE_SUBJECT: "model" # or programs, or tests
  GYRE_TARGET: "" # the scenario, as in kv.txt, or the packages, as in ./...
  GYRE_SHARDS: "8" # as completions
  GYRE_SEED: "1000000" # the next campaign needs another number, far from this one
  GYRE_FOR: "4h"
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: gyre-campaign
  labels: {app: gyre, part: campaign}
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: gyre-campaign
  labels: {app: gyre, part: campaign}
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 3
  maxFailedIndexes: 8
  podFailurePolicy:
    rules:
      - action: Ignore # the machine went away, which is not the fault of the campaign
        onPodConditions:
          - {type: DisruptionTarget, status: "True"}
      - action: FailIndex # bad input, no verdict or a bug in Gyre: trying again does not help
        onExitCodes:
          operator: In
          values: [2, 3, 4, 5]
  template:
    metadata:
      labels: {app: gyre, part: campaign}
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 60 # time to save what was found
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: shard
          image: gyre:latest
          imagePullPolicy: IfNotPresent
          command: [bash, -c, "exec /gyre/deploy/campaign shard"]
          envFrom: [{configMapRef: {name: gyre-campaign}}]
          env:
            - name: JOB_COMPLETION_INDEX # Kubernetes sets this itself, but too late for GYRE_OUT below
              valueFrom:
                fieldRef:
                  fieldPath: metadata.annotations['batch.kubernetes.io/job-completion-index']
            - name: GYRE_OUT
              value: /campaign/shard-$(JOB_COMPLETION_INDEX)
            - name: GYRE_RUN # the volume may have the shards of an earlier Job
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['batch.kubernetes.io/controller-uid']
          resources:
            requests: {cpu: "2", memory: 1536Mi} # one run can take 600 MB
            limits: {cpu: "2", memory: 2Gi} # Gyre starts a worker for each CPU of the limit, or else of the node
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: campaign, mountPath: /campaign}
            - {name: scratch, mountPath: /tmp}
      volumes:
        - name: campaign
          persistentVolumeClaim:
            claimName: gyre-campaign
        - name: scratch
          emptyDir: {}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: gyre-merge
  labels: {app: gyre, part: merge}
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {app: gyre, part: merge}
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: merge
          image: gyre:latest
          imagePullPolicy: IfNotPresent
          command: [bash, -c, "exec /gyre/deploy/campaign merge /campaign/shard-*"]
          envFrom: [{configMapRef: {name: gyre-campaign}}]
          env:
            - name: GYRE_OUT
              value: /campaign/merged
          resources:
            requests: {cpu: "1", memory: 512Mi}
            limits: {cpu: "1", memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: campaign, mountPath: /campaign}
            - {name: scratch, mountPath: /tmp}
      volumes:
        - name: campaign
          persistentVolumeClaim:
            claimName: gyre-campaign
        - name: scratch
          emptyDir: {}
