# The same cluster, with as many workers as their use of the processor needs. It needs the metrics server of Kubernetes. After the first start, apply this in place of
# ../cluster. The first command is needed once. Without it, `apply` would set the workers to one:
#
#   kubectl -n triad annotate deployment/triad-worker kubectl.kubernetes.io/last-applied-configuration-
#   kubectl apply -k deploy/kubernetes/autoscaling
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: triad
resources: [../cluster, workers.yaml]
patches:
  # Otherwise each `apply` would set the number back.
  - target: { kind: Deployment, name: triad-worker }
    patch: |
      - { op: remove, path: /spec/replicas }
