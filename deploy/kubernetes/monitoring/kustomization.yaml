# Prometheus with the alerts, and Grafana, for a Kubernetes cluster that has none. Neither has a login, so only a forwarded port reaches them:
#
#   kubectl apply -k deploy/kubernetes/monitoring
#   kubectl -n triad port-forward deployment/grafana 3001:3000
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: triad
resources: [../../prometheus, ../../grafana, prometheus.yaml, grafana.yaml]
