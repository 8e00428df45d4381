# Anyone who can log in to NATS can act as a coordinator. The password controls who may; this policy controls from where.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: triad-nats }
spec:
  podSelector: { matchLabels: { app: triad-nats } }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            {
              matchExpressions:
                [{ key: app, operator: In, values: [triad-coordinator, triad-worker] }],
            }
        - podSelector: { matchLabels: { triad-nats-client: "true" } } # your programs that use the API over NATS
      ports: [{ port: 4222 }]
    - from: [{ podSelector: { matchLabels: { app: triad-nats } } }]
      ports: [{ port: 6222 }]
---
# A worker serves only its health checks and metrics.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: triad-worker }
spec:
  podSelector: { matchLabels: { app: triad-worker } }
  policyTypes: [Ingress]
  ingress: [{ ports: [{ port: 7170 }] }]
