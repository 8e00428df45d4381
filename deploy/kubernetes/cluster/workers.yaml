# Workers, as many as the load needs. They keep no data: the steps of a lost worker start again on another one.
apiVersion: v1
kind: Service
metadata: { name: triad-workers, labels: { app: triad-worker } }
spec:
  # Nobody calls a worker. Prometheus finds the workers by this name.
  clusterIP: None
  # A worker that crashes must be down in Prometheus, and not vanish from it.
  publishNotReadyAddresses: true
  selector: { app: triad-worker }
  ports: [{ name: http, port: 7170, targetPort: http }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: triad-worker }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: triad-worker } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: triad-worker, labels: { app: triad-worker } }
spec:
  replicas: 2
  # Time for Triad to judge a new version. If its steps fail, its worker is not ready, and the old ones stay.
  minReadySeconds: 30
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } }
  selector: { matchLabels: { app: triad-worker } }
  template:
    metadata: { labels: { app: triad-worker } }
    spec:
      automountServiceAccountToken: false
      # On SIGTERM a worker takes no new steps and ends when the running ones have finished. A rollout does not wait for it. Steps that take longer than
      # TRIAD_DRAIN start again on another worker. No preStop hook is needed, because no traffic is routed to workers.
      terminationGracePeriodSeconds: 3620
      securityContext:
        {
          runAsNonRoot: true,
          runAsUser: 10001,
          runAsGroup: 10001,
          seccompProfile: { type: RuntimeDefault },
        }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: triad-worker } }
      containers:
        - name: worker
          image: triad-worker
          args: [worker]
          envFrom: [{ secretRef: { name: triad-team } }]
          env:
            # The worker's id in the cluster.
            - { name: HOSTNAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - {
                name: TRIAD_NATS_URL,
                valueFrom: { secretKeyRef: { name: triad-nats, key: worker-url } },
              }
            # Protects the worker's /metrics.
            - { name: TRIAD_API_TOKEN_FILE, value: /run/secrets/triad/token }
            - { name: TRIAD_API_TOKEN_NEXT_FILE, value: /run/secrets/triad/next-token }
            - { name: TRIAD_CONTEXT_KEY_FILE, value: /run/secrets/triad-context/key }
            - { name: TRIAD_WORKER_PORT, value: "7170" }
            - { name: TRIAD_DRAIN, value: 1h }
            # Each thread needs about 200 MiB of the memory below. By default there is one per core of the node, or as many as fit.
            - { name: TRIAD_THREADS, value: "4" }
            # For your own team, build an image FROM this one with the team's folder inside /triad.
            - { name: TRIAD_TEAM, value: /triad/teams/concierge/team.ts }
          ports: [{ name: http, containerPort: 7170 }]
          # The worker answers before it is registered, and also without a cluster. It is live unless NATS refuses its password. It is ready if it is
          # registered, and its version does not fail.
          startupProbe:
            { httpGet: { path: /healthz, port: http }, periodSeconds: 2, failureThreshold: 60 }
          livenessProbe:
            {
              httpGet: { path: /healthz, port: http },
              periodSeconds: 10,
              timeoutSeconds: 5,
              failureThreshold: 6,
            }
          readinessProbe:
            { httpGet: { path: /readyz, port: http }, periodSeconds: 2, timeoutSeconds: 2 }
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            {
              allowPrivilegeEscalation: false,
              readOnlyRootFilesystem: true,
              capabilities: { drop: [ALL] },
            }
          volumeMounts:
            - { name: api, mountPath: /run/secrets/triad, readOnly: true }
            - { name: context, mountPath: /run/secrets/triad-context, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: api, secret: { secretName: triad-api } }
        - { name: context, secret: { secretName: triad-context } }
        - { name: tmp, emptyDir: {} }
