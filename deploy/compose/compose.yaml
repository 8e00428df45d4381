# A whole cluster on one machine: three coordinators, workers, NATS, Prometheus and Grafana.
#
#   scripts/bootstrap && node_modules/.bin/node deploy/prepare.ts compose       # identity, token, password; once
#   cd deploy/compose
#   TRIAD_BOOTSTRAP=1 docker compose up --build --detach --wait                  # only for the first start, when the stores are empty
#   docker compose up --detach --wait                                            # afterwards: an empty store then means lost data
#   docker compose up --detach --scale worker=6
#   docker compose build && docker compose up --detach --no-deps worker          # a new version of the team
#
# To replace a coordinator that lost its volume:
#   docker compose exec c1 triad coordinators remove c2 --url http://127.0.0.1:7070 && docker compose up --detach c2
# If its store is damaged, delete that first: docker compose rm --stop --force c2 && docker volume rm triad_c2
#
# The API: http://127.0.0.1:7070 (7071, 7072), with the token in secrets/api-token. Prometheus: 9090. Grafana: 3000. All on loopback only.
name: triad

x-triad: &triad
  image: triad:local
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  depends_on:
    nats: { condition: service_healthy }

x-coordinator: &coordinator
  <<: *triad
  command: [coordinator]
  # Time to hand over leadership and to answer running requests.
  stop_grace_period: 10s
  secrets: [api-token, context-key]
  configs: [{ source: cluster, target: /etc/triad/cluster.json }]

x-coordinator-environment: &coordinator-environment
  TRIAD_NATS_URL: nats://triad:${TRIAD_NATS_PASSWORD:?run deploy/prepare.ts compose first}@nats:4222
  TRIAD_API_TOKEN_FILE: /run/secrets/api-token
  TRIAD_API_TOKEN_NEXT: ${TRIAD_API_TOKEN_NEXT:-}
  TRIAD_CONTEXT_KEY_FILE: /run/secrets/context-key
  # Uploads. All coordinators mount this volume.
  TRIAD_FILES: /var/lib/triad-files
  TRIAD_BOOTSTRAP: ${TRIAD_BOOTSTRAP:-0}
  # Ignored at the first start. Later, an empty store joins as a new member, once the old member was removed.
  TRIAD_JOIN: "1"
  TRIAD_RETENTION: ${TRIAD_RETENTION:-7d}
  TRIAD_KEY_TTL: ${TRIAD_KEY_TTL:-24h}

services:
  nats:
    image: nats:2.11-alpine
    restart: unless-stopped
    command: ["-c", "/etc/nats/container.conf"]
    environment:
      TRIAD_NATS_PASSWORD: ${TRIAD_NATS_PASSWORD:?run deploy/prepare.ts compose first}
      TRIAD_NATS_WORKER_PASSWORD: ${TRIAD_NATS_WORKER_PASSWORD:?run deploy/prepare.ts compose again}
    configs: [{ source: nats, target: /etc/nats/container.conf }]
    healthcheck:
      test: ["CMD", "wget", "-q", "-O", "-", "http://127.0.0.1:8222/healthz"]
      interval: 5s
      timeout: 3s
      retries: 10

  c1:
    <<: *coordinator
    # All services of Triad use this image.
    build: { context: ../.., dockerfile: deploy/docker/Dockerfile }
    environment: { <<: *coordinator-environment, TRIAD_COORDINATOR_ID: c1, TRIAD_HTTP_PORT: "7070" }
    ports: ["127.0.0.1:7070:7070"]
    volumes: ["c1:/var/lib/triad", "files:/var/lib/triad-files"]
  c2:
    <<: *coordinator
    environment: { <<: *coordinator-environment, TRIAD_COORDINATOR_ID: c2, TRIAD_HTTP_PORT: "7071" }
    ports: ["127.0.0.1:7071:7071"]
    volumes: ["c2:/var/lib/triad", "files:/var/lib/triad-files"]
  c3:
    <<: *coordinator
    environment: { <<: *coordinator-environment, TRIAD_COORDINATOR_ID: c3, TRIAD_HTTP_PORT: "7072" }
    ports: ["127.0.0.1:7072:7072"]
    volumes: ["c3:/var/lib/triad", "files:/var/lib/triad-files"]

  worker:
    <<: *triad
    command: [worker]
    # A stopped worker drains for up to TRIAD_DRAIN: it finishes its running steps and takes no new ones.
    stop_grace_period: 310s
    secrets: [api-token, context-key]
    env_file: ./secrets/team.env
    environment:
      # Protects the worker's /metrics.
      TRIAD_API_TOKEN_FILE: /run/secrets/api-token
      TRIAD_API_TOKEN_NEXT: ${TRIAD_API_TOKEN_NEXT:-}
      TRIAD_CONTEXT_KEY_FILE: /run/secrets/context-key
      TRIAD_DRAIN: 300s
      TRIAD_NATS_URL: nats://worker:${TRIAD_NATS_WORKER_PASSWORD:?run deploy/prepare.ts compose again}@nats:4222
      TRIAD_WORKER_PORT: "7170"
      # For your own team, mount its folder at /triad/own, inside the image's checkout, and set TRIAD_TEAM=/triad/own/team.ts.
      TRIAD_TEAM: ${TRIAD_TEAM:-/triad/teams/concierge/team.ts}
      OPENAI_API_KEY: ${OPENAI_API_KEY:-}
    deploy: { replicas: 2 }
    depends_on:
      c1: { condition: service_healthy }
      c2: { condition: service_healthy }
      c3: { condition: service_healthy }

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    command:
      [
        "--config.file=/etc/prometheus/compose.yml",
        "--storage.tsdb.path=/prometheus",
        "--storage.tsdb.retention.time=15d",
      ]
    ports: ["127.0.0.1:9090:9090"]
    secrets: [api-token]
    configs:
      - { source: prometheus, target: /etc/prometheus/compose.yml }
      - { source: rules, target: /etc/prometheus/rules.yml }
    volumes: ["prometheus:/prometheus"]

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      # Grafana listens on loopback only and shows only metrics, so it needs no login.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ../grafana/provisioning:/etc/grafana/provisioning:ro
      - ../grafana/dashboards:/var/lib/grafana/dashboards:ro
    depends_on: [prometheus]

configs:
  cluster: { file: ./secrets/cluster.json }
  nats: { file: ../nats/container.conf }
  prometheus: { file: ../prometheus/compose.yml }
  rules: { file: ../prometheus/rules.yml }

secrets:
  api-token: { file: ./secrets/api-token }
  context-key: { file: ./secrets/context-key }

volumes:
  c1:
  c2:
  c3:
  files:
  prometheus:
