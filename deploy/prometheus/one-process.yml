# Prometheus for `triad start` on this machine, with TRIAD_WORKER_PORT=7170. Put the API token into the file below.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [rules.yml]

scrape_configs:
  - job_name: triad-coordinator
    authorization: { credentials_file: /etc/prometheus/triad-token }
    static_configs: [{ targets: ["127.0.0.1:7070"] }]

  - job_name: triad-worker
    authorization: { credentials_file: /etc/prometheus/triad-token }
    static_configs: [{ targets: ["127.0.0.1:7170"] }]
