# Prometheus for deploy/compose. Unlike in prometheus.yml, all processes ask for the token, and the workers are found through DNS,
# because their number can change.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [rules.yml]

scrape_configs:
  - job_name: triad-coordinator
    metrics_path: /metrics
    authorization: { credentials_file: /run/secrets/api-token }
    static_configs:
      - targets: ["c1:7070", "c2:7071", "c3:7072"]

  - job_name: triad-worker
    metrics_path: /metrics
    authorization: { credentials_file: /run/secrets/api-token }
    dns_sd_configs:
      - { names: [worker], type: A, port: 7170, refresh_interval: 5s }
