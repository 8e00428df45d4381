# Prometheus for deploy/kubernetes. It finds the pods through their headless services.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [rules.yml]

scrape_configs:
  - job_name: triad-coordinator
    authorization: { credentials_file: /run/secrets/triad/token }
    dns_sd_configs:
      - { names: [triad-coordinators], type: A, port: 7070, refresh_interval: 5s }

  - job_name: triad-worker
    authorization: { credentials_file: /run/secrets/triad/token }
    dns_sd_configs:
      - { names: [triad-workers], type: A, port: 7170, refresh_interval: 5s }
