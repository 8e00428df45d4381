# Three connected nats-servers, of which one may fail at a time. They store nothing, so there are no volumes.
apiVersion: v1
kind: Service
metadata: { name: triad-nats, labels: { app: triad-nats } }
spec:
  selector: { app: triad-nats }
  ports: [{ name: nats, port: 4222, targetPort: nats }]
---
apiVersion: v1
kind: Service
metadata: { name: triad-nats-routes, labels: { app: triad-nats } }
spec:
  clusterIP: None
  # The servers must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: triad-nats }
  ports: [{ name: routes, port: 6222, targetPort: routes }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: triad-nats }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: triad-nats } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: triad-nats, labels: { app: triad-nats } }
spec:
  serviceName: triad-nats-routes
  replicas: 3
  podManagementPolicy: Parallel
  # A server is ready before it has its routes. The next one must not stop until then.
  minReadySeconds: 5
  selector: { matchLabels: { app: triad-nats } }
  template:
    metadata: { labels: { app: triad-nats } }
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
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
          labelSelector: { matchLabels: { app: triad-nats } }
      containers:
        - name: nats
          image: nats:2.11-alpine
          args: ["-c", "/etc/nats/nats.conf"]
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - {
                name: TRIAD_NATS_PASSWORD,
                valueFrom: { secretKeyRef: { name: triad-nats, key: password } },
              }
            - {
                name: TRIAD_NATS_WORKER_PASSWORD,
                valueFrom: { secretKeyRef: { name: triad-nats, key: worker-password } },
              }
            - {
                name: TRIAD_NATS_SECOND_PASSWORD,
                valueFrom: { secretKeyRef: { name: triad-nats, key: second-password } },
              }
            - {
                name: TRIAD_NATS_SECOND_WORKER_PASSWORD,
                valueFrom: { secretKeyRef: { name: triad-nats, key: second-worker-password } },
              }
            - {
                name: TRIAD_NATS_ROUTE_PASSWORD,
                valueFrom: { secretKeyRef: { name: triad-nats, key: route-password } },
              }
            - {
                name: TRIAD_NATS_ROUTE_0,
                value: "nats://route:$(TRIAD_NATS_ROUTE_PASSWORD)@triad-nats-0.triad-nats-routes:6222",
              }
            - {
                name: TRIAD_NATS_ROUTE_1,
                value: "nats://route:$(TRIAD_NATS_ROUTE_PASSWORD)@triad-nats-1.triad-nats-routes:6222",
              }
            - {
                name: TRIAD_NATS_ROUTE_2,
                value: "nats://route:$(TRIAD_NATS_ROUTE_PASSWORD)@triad-nats-2.triad-nats-routes:6222",
              }
          ports:
            - { name: nats, containerPort: 4222 }
            - { name: routes, containerPort: 6222 }
            - { name: monitor, containerPort: 8222 }
          readinessProbe: { httpGet: { path: /healthz, port: monitor }, periodSeconds: 5 }
          livenessProbe:
            { httpGet: { path: /healthz, port: monitor }, periodSeconds: 10, failureThreshold: 6 }
          resources:
            requests: { cpu: 250m, memory: 64Mi }
            limits: { memory: 512Mi }
          securityContext:
            {
              allowPrivilegeEscalation: false,
              readOnlyRootFilesystem: true,
              capabilities: { drop: [ALL] },
            }
          volumeMounts: [{ name: config, mountPath: /etc/nats }]
      volumes: [{ name: config, configMap: { name: triad-nats } }]
