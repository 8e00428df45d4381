# syntax=docker/dockerfile:1
# The image for coordinators and workers, and for `triad start`:
#
#   docker build -f deploy/docker/Dockerfile -t triad:local .

# The Node of the first stage's image only runs npm. Triad itself runs on the Node that pnpm-lock.yaml pins, which is installed like any other dependency.
FROM node:22-bookworm-slim AS build
# The pinned Node links to libatomic1, which this image lacks. See below for the version.
# hadolint ignore=DL3008
RUN apt-get update \
  && apt-get install -y --no-install-recommends libatomic1 \
  && rm -rf /var/lib/apt/lists/*
WORKDIR /triad
COPY . .
# Builds the package, whose bundles the image runs, and then removes everything that is only for building and testing. The pinned Node is an
# optional dependency and stays.
RUN scripts/bootstrap \
  && node_modules/.bin/node packages/triad/build/assemble.ts \
  && CI=true scripts/pnpm install --prod --frozen-lockfile \
  && node_modules/node-linux-*/bin/node packages/triad/build/switch-to-package.ts \
  && rm -rf bench test node_modules/.cache packages/*/dist

# Must be the same Debian release as above, because the binaries of lmdb and Node were chosen for it.
FROM debian:bookworm-slim
# Node links to libatomic1 and libstdc++6. tini is PID 1: it forwards signals and reaps zombies, which node does not.
# The versions are not pinned: Debian replaces packages when it fixes them, and a pinned old version can no longer be installed then.
# hadolint ignore=DL3008
RUN apt-get update \
  && apt-get install -y --no-install-recommends ca-certificates libatomic1 libstdc++6 tini \
  && rm -rf /var/lib/apt/lists/* \
  && useradd --uid 10001 --user-group --no-create-home --shell /usr/sbin/nologin triad \
  && install -d -o triad -g triad /var/lib/triad /var/lib/triad-files
COPY --from=build /triad /triad
# The root file system may be read-only, so the compile cache is in /tmp. Only later starts of the same container use it.
ENV NODE_COMPILE_CACHE=/tmp/.triad-compile-cache \
  TRIAD_METRICS_STRICT=1 \
  TRIAD_HOST=0.0.0.0 \
  TRIAD_WORKER_HOST=0.0.0.0
RUN ln -s /triad/node_modules/node-linux-*/bin/node /usr/local/bin/node \
  && ln -s /triad/deploy/docker/entry /usr/local/bin/triad \
  && triad --version
USER 10001:10001
WORKDIR /var/lib/triad
VOLUME /var/lib/triad
STOPSIGNAL SIGTERM
# `healthy` requests /healthz of the container's process. The first start of a large store may take a minute.
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 CMD ["triad", "healthy"]
ENTRYPOINT ["/usr/bin/tini", "--", "triad"]
CMD ["--help"]
