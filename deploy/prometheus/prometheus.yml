# Prometheus for a Triad cluster as `triad up` starts it on one machine (3 coordinators from port 7070 on):
#
#   prometheus --config.file=deploy/prometheus/prometheus.yml
#
# If the API has a token, add `authorization: { type: Bearer, credentials_file: FILE }` to both jobs, and to each item of `http_sd_configs`.
# Without `type`, Prometheus gets 401 for the list of workers.
# For several cells, repeat each item of `static_configs` and `http_sd_configs` with the addresses of the next cell, and give it another `cluster`.
global:
  # Heartbeats and elections take less than a second. Every five seconds is enough to see each lasting change of leader.
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [rules.yml]

scrape_configs:
  - job_name: triad-coordinator
    metrics_path: /metrics
    static_configs:
      - targets: ["127.0.0.1:7070", "127.0.0.1:7071", "127.0.0.1:7072"]
        labels: { cluster: main }

  # Workers take free ports, and their number changes. Any coordinator says where they are. Prometheus keeps the last list of one that does not answer, which would
  # go stale beside the lists of the others. So this names one. To survive its loss, name the proxy in front of the coordinators.
  - job_name: triad-worker
    metrics_path: /metrics
    http_sd_configs:
      - { url: "http://127.0.0.1:7070/v1/metrics/targets", refresh_interval: 5s }
    relabel_configs:
      # A worker keeps its name when it starts again on another port.
      - { source_labels: [__meta_triad_id], target_label: instance }
      # One line for each cell.
      - {
          source_labels: [__meta_url],
          regex: "http://127.0.0.1:7070/.*",
          target_label: cluster,
          replacement: main,
        }
