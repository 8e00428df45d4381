# Three coordinators, each with its own volume. triad-coordinator-0 is c1, and so on.
#
#   add:      set `replicas: 5` below, then kubectl apply       new ones join, catch up and vote by themselves
#   remove:   triad coordinators remove c5, then c4, then set `replicas: 3` and apply        always in this order
#             Not by kubectl scale: the next apply would bring the number below back, and end voters that the cluster still counts.
#   replace:  triad coordinators remove c2, then delete its PersistentVolumeClaim and its pod: it comes back as a new coordinator
apiVersion: v1
kind: Service
metadata: { name: triad, labels: { app: triad-coordinator } }
spec:
  # For clients: any ready coordinator can answer every request.
  selector: { app: triad-coordinator }
  ports: [{ name: http, port: 7070, targetPort: http }]
---
apiVersion: v1
kind: Service
metadata: { name: triad-coordinators, labels: { app: triad-coordinator } }
spec:
  # Gives each coordinator its own name, even while it is not ready. The page and Prometheus need those most of all.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: triad-coordinator }
  ports: [{ name: http, port: 7070, targetPort: http }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: triad-coordinator }
spec:
  # Two of three are a majority.
  maxUnavailable: 1
  selector: { matchLabels: { app: triad-coordinator } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: triad-coordinator, labels: { app: triad-coordinator } }
spec:
  serviceName: triad-coordinators
  # Must equal the number in secrets/cluster.json at the first start. To change it later, see above.
  replicas: 3
  # Parallel, because the first coordinator becomes ready only once a second one runs. Updates still go one by one.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector: { matchLabels: { app: triad-coordinator } }
  template:
    metadata: { labels: { app: triad-coordinator } }
    spec:
      automountServiceAccountToken: false
      # Time to hand over leadership and to answer running requests.
      terminationGracePeriodSeconds: 15
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          # Never two on one machine: its failure could take the majority with it.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { app: triad-coordinator } }
      containers:
        - name: coordinator
          image: triad
          args: [coordinator]
          env:
            # Must stay first in the list, because first-start/ replaces it by its position.
            - { name: TRIAD_BOOTSTRAP, value: "0" }
            - { name: HOSTNAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            # From the second start on, an empty store joins as a new member.
            - { name: TRIAD_JOIN, value: "1" }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - {
                name: TRIAD_HTTP_ADVERTISE,
                value: "http://$(HOSTNAME).triad-coordinators.$(POD_NAMESPACE).svc:7070",
              }
            - { name: TRIAD_NATS_URL, valueFrom: { secretKeyRef: { name: triad-nats, key: url } } }
            - { name: TRIAD_API_TOKEN_FILE, value: /run/secrets/triad/token }
            - { name: TRIAD_API_TOKEN_NEXT_FILE, value: /run/secrets/triad/next-token }
            - { name: TRIAD_CONTEXT_KEY_FILE, value: /run/secrets/triad-context/key }
            - { name: TRIAD_HTTP_PORT, value: "7070" }
          ports: [{ name: http, containerPort: 7070 }]
          # The coordinator reads its log before it listens, which takes a while for a large log.
          startupProbe:
            { httpGet: { path: /healthz, port: http }, periodSeconds: 2, failureThreshold: 150 }
          # Liveness does not depend on a leader, because a restart would not help. Ready means that it knows a leader and has applied the leader's commits.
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
            limits: { memory: 2Gi }
          securityContext:
            {
              allowPrivilegeEscalation: false,
              readOnlyRootFilesystem: true,
              capabilities: { drop: [ALL] },
            }
          volumeMounts:
            - { name: store, mountPath: /var/lib/triad }
            - { name: cluster, mountPath: /etc/triad, readOnly: true }
            - { name: api, mountPath: /run/secrets/triad, readOnly: true }
            - { name: context, mountPath: /run/secrets/triad-context, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: cluster, configMap: { name: triad-cluster } }
        - { name: api, secret: { secretName: triad-api } }
        - { name: context, secret: { secretName: triad-context } }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata: { name: store }
      spec:
        accessModes: [ReadWriteOnce]
        # Every commit waits for a sync of this disk on a majority, so name a storage class with local or fast disks.
        resources: { requests: { storage: 20Gi } }
