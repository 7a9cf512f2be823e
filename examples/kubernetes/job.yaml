# A hunt in 8 shards, as an Indexed Job (Kubernetes 1.31 or later). See docs/how-to/hunt.md.
# The volume outlives the jobs, so each hunt needs a new SEED, which also names its directory. To start a hunt:
#
#   kubectl delete --ignore-not-found job/assay-hunt job/assay-merge configmap/assay-hunt
#   kubectl create configmap assay-hunt --from-literal=SEED="$(date +%s)000000"
#   kubectl apply -f job.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: assay-hunt
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: assay-hunt
spec:
  completionMode: Indexed
  completions: 8 # the same as --shards
  parallelism: 8
  backoffLimitPerIndex: 2
  podFailurePolicy:
    rules:
      # Evicted or preempted: start again, without using up an attempt.
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
      # Broken: that is the answer. With --keep-going make this FailIndex.
      - action: FailJob
        onExitCodes: {containerName: hunt, operator: In, values: [1]}
      # Unknown: the same seeds would say the same again.
      - action: FailIndex
        onExitCodes: {containerName: hunt, operator: In, values: [2]}
      # The hunt itself failed, perhaps of a full disk: try again.
      - action: Count
        onExitCodes: {containerName: hunt, operator: In, values: [3]}
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532}
      containers:
        - name: hunt
          image: registry.example.org/assay:1
          envFrom: [{configMapRef: {name: assay-hunt}}]
          args: [hunt, --seed=$(SEED), --runs=100000, --shards=8, --jobs=2, --out=/results/$(SEED)/shards, --known=/results/known]
          resources:
            requests: {cpu: "2", memory: 1Gi}
          volumeMounts: [{name: results, mountPath: /results}]
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: assay-hunt}
