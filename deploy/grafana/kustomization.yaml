# These files, for ../kubernetes/monitoring.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - { name: grafana-dashboards, files: [dashboards/triad.json] }
  - { name: grafana-providers, files: [provisioning/dashboards/triad.yaml] }
  - { name: grafana-sources, files: [provisioning/datasources/prometheus.yaml] }
