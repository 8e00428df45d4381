# Agents mostly wait for their models, and use little processor time. To scale by waiting work, use the ScaledObject of docs/production/clusters.md in place of this.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: triad-worker }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: triad-worker }
  minReplicas: 2
  maxReplicas: 10
  metrics:
    # Of the processor time that a worker requests.
    - type: Resource
      resource: { name: cpu, target: { type: Utilization, averageUtilization: 70 } }
  behavior:
    # A worker that leaves finishes its rounds, and each of its tasks loads its history again elsewhere. So workers leave one at a time.
    scaleDown:
      stabilizationWindowSeconds: 600
      policies: [{ type: Pods, value: 1, periodSeconds: 120 }]
