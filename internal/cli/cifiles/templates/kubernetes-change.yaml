# Replays the cases that the nights have stored, and runs new seeds. It cannot change their store.
# Its report is in the log of the pod. Start it with the image of a change:
#
#     kubectl set image --local -f ci/simrun-change.yaml simrun=IMAGE -o yaml | kubectl create -f -

apiVersion: batch/v1
kind: Job
metadata:
  generateName: simrun-change-
spec:
  backoffLimit: 0
  podFailurePolicy:
    rules:
      - action: Ignore # an evicted pod starts again
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
  activeDeadlineSeconds: @CHANGE_SECONDS@
  ttlSecondsAfterFinished: 604800
  template:
    spec:
      restartPolicy: Never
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
          image: registry.example.com/simrun:latest
          imagePullPolicy: Always # a node can have an older image with the same tag
          command: [sh, -c, 'exec sh ci/simrun.sh change "$JOB"']
          env:
            - name: JOB
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['batch.kubernetes.io/job-name']
            - { name: SIMRUN_DATA, value: /data }
            - { name: SIMRUN_WORK, value: /tmp/simrun }
          resources:
            requests: { cpu: "2", memory: 2Gi }
            limits: { cpu: "2" }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data, readOnly: true }
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: simrun }
