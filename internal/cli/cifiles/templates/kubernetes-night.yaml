# Searches for bugs each night, on Kubernetes 1.29 or newer. The settings and the steps are in
# ci/simrun.sh. The volume has the store in /data/store, and the last report in /data/report.
# A night keeps its first bundle in /data/bundles, so a pod with a newer image still tests the same code.

apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: simrun
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 10Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: simrun
spec:
  schedule: "17 2 * * *"
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 7
  jobTemplate:
    spec:
      completionMode: Indexed
      completions: @PODS@ # SHARDS + 1: the last pod waits for the shards, and reports
      parallelism: @SHARDS@
      activeDeadlineSeconds: @DEADLINE_SECONDS@ # a pod that never starts must not block the next nights
      backoffLimitPerIndex: 2 # a shard that was killed resumes
      podFailurePolicy:
        rules:
          - action: Ignore
            onPodConditions:
              - type: DisruptionTarget
                status: "True"
          - action: FailIndex # a verdict is final
            onExitCodes:
              operator: In
              values: [1, 2, 3, 4, 70]
      template:
        spec:
          restartPolicy: Never
          terminationGracePeriodSeconds: 120 # for the last runs and their checkpoint
          nodeSelector: # the architecture of the image; runs on another one prove no fix
            kubernetes.io/arch: amd64
          securityContext: # with that of the container, it meets the Pod Security Standard "restricted"
            runAsNonRoot: true
            runAsUser: 65532 # it owns the caches of the image
            runAsGroup: 65532
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: simrun
              image: registry.example.com/simrun:latest # built from ci/simrun.Dockerfile
              imagePullPolicy: Always # a node can have an older image with the same tag
              command:
                - sh
                - -c
                - |
                  if [ "$JOB_COMPLETION_INDEX" -lt "$SHARDS" ]; then
                    exec sh ci/simrun.sh shard "$NIGHT" "$((JOB_COMPLETION_INDEX + 1))" "$SHARDS"
                  fi
                  sh ci/simrun.sh wait "$NIGHT" "$SHARDS" "$WAIT_SECONDS"
                  exec sh ci/simrun.sh report "$NIGHT"
              env:
                - name: NIGHT # the job's UID: a later job with the same name must not get this bundle
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.labels['batch.kubernetes.io/controller-uid']
                - { name: SHARDS, value: "@SHARDS@" }
                - { name: WAIT_SECONDS, value: "@LIMIT_SECONDS@" }
                - { name: SIMRUN_DATA, value: /data }
                - { name: SIMRUN_MAY_BE_FIRST, value: "true" } # remove this line after the first night
              resources:
                requests: { cpu: "2", memory: 2Gi }
                limits: { cpu: "2" } # a campaign has one worker for each of these cores
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: { drop: [ALL] }
              volumeMounts:
                - { name: data, mountPath: /data }
          volumes:
            - name: data
              persistentVolumeClaim: { claimName: simrun }
