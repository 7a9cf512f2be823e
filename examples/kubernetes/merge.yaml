# Apply it when the Job assay-hunt has ended, whether complete or failed. Its log is the verdict.
apiVersion: batch/v1
kind: Job
metadata:
  name: assay-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532}
      containers:
        - name: merge
          image: registry.example.org/assay:1
          envFrom: [{configMapRef: {name: assay-hunt}}]
          args: [merge, /results/$(SEED)/shards, --out=/results/$(SEED)/merged, --known=/results/known]
          volumeMounts: [{name: results, mountPath: /results}]
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: assay-hunt}
