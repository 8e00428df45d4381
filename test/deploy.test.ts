/**
 * Tests the files in deploy/ as far as possible without Docker and Kubernetes. They are parsed as
 * YAML 1.2 and checked by nats-server and kubectl if those are installed. Names that must agree are
 * compared between files and with the sources. test/integration/prometheus.test.ts checks the files
 * for Prometheus and runs the image's entry.
 */
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  cpSync,
  existsSync,
  globSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { DRAIN_MS, natsPermissions } from "@triad/protocol/words";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { readIdentityFile } from "../packages/cli/src/cluster/cluster-files.ts";
import { STOP_MS } from "../packages/cli/src/supervisor/child-spec.ts";
import { findProgram } from "../scripts/suite/debian-package.ts";

const root = resolve(import.meta.dirname, "..");
const deploy = join(root, "deploy");
const read = (file: string): string => readFileSync(join(deploy, file), "utf8");

let scratch: string;
beforeAll(() => {
  scratch = mkdtempSync(join(tmpdir(), "triad deploy "));
});
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function prepare(target: string, out: string): string {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(deploy, "prepare.ts"), target, "--out", out],
    { encoding: "utf8" },
  );
  if (status !== 0) throw new Error(stderr);
  return stdout;
}

/** Variables that our sources or the image's entry read. */
const READ_VARIABLES: ReadonlySet<string> = new Set(
  [
    ...globSync("packages/{cli,coordinator,agent-worker}/src/**/*.ts", { cwd: root }),
    "deploy/docker/entry",
  ].flatMap(
    (file) =>
      readFileSync(join(root, file), "utf8").match(
        /\b(?:TRIAD_[A-Z_]+|OPENAI_API_KEY|HOSTNAME)\b/g,
      ) ?? [],
  ),
);

describe("prepare.ts", () => {
  it("creates an identity and secrets in the first run and keeps them in later runs", () => {
    const out = join(scratch, "once");
    expect(prepare("compose", out)).toMatch(/cluster\.json: written/);
    const files = ["secrets/cluster.json", "secrets/api-token", ".env"].map((name) =>
      join(out, name),
    );
    const before = files.map((file) => readFileSync(file, "utf8"));
    expect(prepare("compose", out)).not.toContain("written");
    expect(files.map((file) => readFileSync(file, "utf8"))).toEqual(before);
    // The file of version 0.1 has one password, which must stay.
    const [first = ""] = (before[2] ?? "").split("\n");
    writeFileSync(join(out, ".env"), first);
    expect(prepare("compose", out)).toContain(".env: added TRIAD_NATS_WORKER_PASSWORD");
    expect(readFileSync(join(out, ".env"), "utf8")).toMatch(
      new RegExp(`^${first}\nTRIAD_NATS_WORKER_PASSWORD=k\\w+\n$`),
    );
    expect([
      statSync(join(out, "secrets")).mode & 0o777,
      statSync(join(out, ".env")).mode & 0o777,
    ]).toEqual([0o700, 0o600]);
    const another = join(scratch, "another");
    prepare("compose", another);
    const ids = [out, another].map(
      (folder) => readIdentityFile(join(folder, "secrets/cluster.json")).cluster,
    );
    expect(ids[0]).not.toBe(ids[1]);
  });
});

describe("the NATS configuration", () => {
  it.each(["nats/container.conf", "kubernetes/cluster/nats.conf"])(
    "in %s gives a worker exactly the permissions of natsPermissions()",
    (file) => {
      const names = (list: string): readonly unknown[] =>
        Array.from(
          (new RegExp(`${list}: \\[([^\\]]*)\\]`).exec(read(file))?.[1] ?? "").matchAll(
            /"([^"]+)"/g,
          ),
          ([, name]) => name,
        );
      expect({
        publish: names("publish"),
        subscribe: names("allow"),
        denied: names("deny"),
      }).toEqual(natsPermissions().worker);
    },
  );

  it.each(["nats/triad.conf", "nats/container.conf", "kubernetes/cluster/nats.conf"])(
    "in %s is valid for nats-server, and needs a password if it listens beyond loopback",
    (file) => {
      const env = {
        ...process.env,
        PATH: [process.env["PATH"], "/usr/sbin", "/usr/local/bin"].join(delimiter),
      };
      const passwords = {
        TRIAD_NATS_PASSWORD: "k1",
        TRIAD_NATS_WORKER_PASSWORD: "k2",
        TRIAD_NATS_ROUTE_PASSWORD: "k3",
        TRIAD_NATS_SECOND_PASSWORD: "k4",
        TRIAD_NATS_SECOND_WORKER_PASSWORD: "k5",
      };
      const routes = [0, 1, 2].map((i) => [
        `TRIAD_NATS_ROUTE_${i}`,
        `nats://route:k3@triad-nats-${i}.triad-nats-routes:6222`,
      ]);
      const given = {
        ...env,
        ...passwords,
        ...Object.fromEntries(routes),
        POD_NAME: "triad-nats-0",
      };
      const check = (variables: NodeJS.ProcessEnv) =>
        spawnSync("nats-server", ["-t", "-c", join(deploy, file)], {
          encoding: "utf8",
          env: variables,
        });
      expect(check(given).stderr).toContain("is valid");
      // A server that listens beyond loopback asks for a password and does not start without one.
      if (file !== "nats/triad.conf")
        expect(check({ ...env, POD_NAME: "triad-nats-0" }).stderr).toContain("TRIAD_NATS_PASSWORD");
    },
  );
});

interface Service {
  image?: string;
  build?: { context: string; dockerfile: string };
  command?: string[];
  environment?: Record<string, string>;
  ports?: string[];
  volumes?: string[];
  secrets?: string[];
  configs?: { source: string; target: string }[];
  depends_on?: string[] | Record<string, { condition: string }>;
  healthcheck?: object;
  stop_grace_period?: string;
}
interface Compose {
  services: Record<string, Service>;
  configs: Record<string, { file: string }>;
  secrets: Record<string, { file: string }>;
  volumes: Record<string, unknown>;
}

describe("compose.yaml", () => {
  const folder = join(deploy, "compose");
  const compose = parse(readFileSync(join(folder, "compose.yaml"), "utf8"), {
    merge: true,
  }) as Compose;
  const services = Object.entries(compose.services);

  it("has three coordinators, workers, NATS, Prometheus and Grafana, each with an image", () => {
    expect(Object.keys(compose.services).sort()).toEqual([
      "c1",
      "c2",
      "c3",
      "grafana",
      "nats",
      "prometheus",
      "worker",
    ]);
    for (const [name, { image }] of services) expect(image, name).toMatch(/^[\w./-]+:[\w.-]+$/);
    const { build } = compose.services["c1"] ?? {};
    expect(existsSync(join(folder, build?.context ?? "", build?.dockerfile ?? ""))).toBe(true);
  });

  it("refers only to declared names, and to files that exist or that prepare.ts creates", () => {
    prepare("compose", join(scratch, "compose"));
    const exists = (file: string): boolean =>
      existsSync(join(folder, file)) || existsSync(join(scratch, "compose", file));
    for (const { file } of [...Object.values(compose.configs), ...Object.values(compose.secrets)])
      expect([file, exists(file)]).toEqual([file, true]);
    for (const [name, service] of services) {
      for (const { source } of service.configs ?? [])
        expect(Object.keys(compose.configs), name).toContain(source);
      for (const secret of service.secrets ?? [])
        expect(Object.keys(compose.secrets), name).toContain(secret);
      const depends = service.depends_on ?? [];
      for (const other of Array.isArray(depends) ? depends : Object.keys(depends))
        expect(Object.keys(compose.services), name).toContain(other);
      for (const volume of service.volumes ?? []) {
        const [from = ""] = volume.split(":");
        expect([volume, from.startsWith(".") ? exists(from) : from in compose.volumes]).toEqual([
          volume,
          true,
        ]);
      }
    }
  });

  it("publishes ports only on 127.0.0.1, and those of the coordinators as in cluster.json", () => {
    for (const port of services.flatMap(([, { ports = [] }]) => ports))
      expect(port).toMatch(/^127\.0\.0\.1:(\d+):\1$/);
    prepare("compose", join(scratch, "ports"));
    for (const { id, http } of readIdentityFile(join(scratch, "ports/secrets/cluster.json"))
      .coordinators) {
      const { environment = {}, ports = [] } = compose.services[id] ?? {};
      const { port } = new URL(http);
      expect([environment["TRIAD_COORDINATOR_ID"], environment["TRIAD_HTTP_PORT"], ports]).toEqual([
        id,
        port,
        [`127.0.0.1:${port}:${port}`],
      ]);
    }
  });

  it("sets only variables that are read, and stop periods that are long enough to drain", () => {
    const given = services
      .filter(([, { image }]) => image === "triad:local")
      .flatMap(([, { environment = {} }]) => Object.keys(environment));
    expect(given.length).toBeGreaterThan(8);
    expect(given.filter((name) => !READ_VARIABLES.has(name))).toEqual([]);
    const seconds = (name: string): number =>
      Number.parseInt(compose.services[name]?.stop_grace_period ?? "0", 10);
    expect(seconds("worker") * 1000).toBeGreaterThan(Math.max(DRAIN_MS, STOP_MS.worker));
    expect(seconds("worker")).toBeGreaterThan(
      Number.parseInt(compose.services["worker"]?.environment?.["TRIAD_DRAIN"] ?? "", 10),
    );
    expect(seconds("c1") * 1000).toBeGreaterThan(STOP_MS.coordinator);
  });

  it("has the services at the addresses that Prometheus scrapes", () => {
    const scrape = parse(read("prometheus/compose.yml")) as {
      scrape_configs: {
        static_configs?: { targets: string[] }[];
        dns_sd_configs?: { names: string[]; port: number }[];
      }[];
    };
    const [coordinators, workers] = scrape.scrape_configs;
    const published = ["c1", "c2", "c3"].map(
      (id) => `${id}:${compose.services[id]?.environment?.["TRIAD_HTTP_PORT"]}`,
    );
    expect(coordinators?.static_configs?.[0]?.targets).toEqual(published);
    const port = Number(compose.services["worker"]?.environment?.["TRIAD_WORKER_PORT"]);
    expect(workers?.dns_sd_configs).toMatchObject([{ names: ["worker"], port }]);
  });
});

describe("the Docker image", () => {
  const dockerfile = read("docker/Dockerfile");
  const stages = dockerfile.split(/^FROM /m).slice(1);

  it("has two build stages, a user other than root, tini as PID 1, and a health check", () => {
    expect(stages).toHaveLength(2);
    expect(stages[0]).toContain("scripts/bootstrap");
    const last = stages[1] ?? "";
    expect(last).toMatch(/^USER (?!0|root)\d+/m);
    expect(last).toMatch(/^ENTRYPOINT \["\/usr\/bin\/tini", "--", "triad"\]$/m);
    expect(last).toMatch(/^HEALTHCHECK /m);
    expect(last).not.toMatch(/ADD |curl |:latest/);
    const ignored = read("docker/Dockerfile.dockerignore").split("\n");
    for (const name of [
      ".git",
      "**/node_modules",
      "deploy/compose/secrets",
      "deploy/compose/.env",
      "deploy/kubernetes/cluster/secrets",
    ])
      expect(ignored).toContain(name);
  });

  it("translates a container's name and variables into flags of triad", () => {
    // Replaces the pinned Node and prints its arguments.
    const bin = join(scratch, "bin");
    cpSync(join(deploy, "docker"), bin, { recursive: true });
    writeFileSync(join(bin, "node"), '#!/bin/sh\nshift\nprintf "%s\\n" "$@"\n');
    chmodSync(join(bin, "node"), 0o755);
    const flags = (args: readonly string[], env: Record<string, string>): string =>
      spawnSync(join(deploy, "docker/entry"), args, {
        encoding: "utf8",
        env: { PATH: `${bin}:/usr/bin:/bin`, ...env },
      })
        .stdout.trim()
        .replaceAll("\n", " ");
    const files = "--data-dir /var/lib/triad/c3 --cluster-file /etc/triad/cluster.json";
    expect(flags(["coordinator"], { HOSTNAME: "triad-coordinator-2" })).toBe(
      `coordinator --id c3 ${files}`,
    );
    expect(
      flags(["coordinator", "--hold-level"], {
        HOSTNAME: "f00d",
        TRIAD_COORDINATOR_ID: "c3",
        TRIAD_BOOTSTRAP: "1",
      }),
    ).toBe(`coordinator --id c3 ${files} --bootstrap --hold-level`);
    expect(
      flags(["coordinator"], {
        HOSTNAME: "triad-coordinator-2",
        TRIAD_JOIN: "1",
        TRIAD_HTTP_ADVERTISE: "http://c3:7070",
      }),
    ).toBe(`coordinator --id c3 ${files} --advertise http://c3:7070 --join`);
    expect(flags(["worker"], { HOSTNAME: "triad-worker-6c9f-x2" })).toBe(
      "worker --id triad-worker-6c9f-x2",
    );
    expect(flags(["status", "--json"], {})).toBe("status --json");
  });
});

interface Container {
  name: string;
  image: string;
  args?: string[];
  env?: {
    name: string;
    value?: string;
    valueFrom?: { secretKeyRef?: { name: string; key: string } };
  }[];
  ports?: { name: string; containerPort: number }[];
  volumeMounts?: { name: string; mountPath: string }[];
  [probe: string]: unknown;
}
interface Resource {
  apiVersion: string;
  kind: string;
  metadata: { name: string };
  spec?: {
    replicas?: number;
    serviceName?: string;
    clusterIP?: string;
    maxUnavailable?: number;
    selector?: Record<string, unknown> & { matchLabels?: Record<string, string> };
    ports?: { targetPort: string }[];
    volumeClaimTemplates?: { metadata: { name: string } }[];
    template?: {
      metadata: { labels: Record<string, string> };
      spec: {
        containers: Container[];
        volumes?: { name: string; configMap?: { name: string }; secret?: { secretName: string } }[];
        terminationGracePeriodSeconds: number;
        securityContext: Record<string, unknown>;
      };
    };
  };
}

/** The API version of each kind, as in Kubernetes since 1.21. */
const APIS: Readonly<Record<string, string>> = {
  Namespace: "v1",
  Service: "v1",
  StatefulSet: "apps/v1",
  Deployment: "apps/v1",
  PodDisruptionBudget: "policy/v1",
  NetworkPolicy: "networking.k8s.io/v1",
};

describe("the manifests for Kubernetes", () => {
  const folder = join(deploy, "kubernetes/cluster");
  const kustomization = parse(readFileSync(join(folder, "kustomization.yaml"), "utf8")) as {
    resources: string[];
    configMapGenerator: { name: string; files: string[] }[];
    secretGenerator: { name: string; files?: string[]; envs?: string[] }[];
  };
  const resources = kustomization.resources.flatMap((file) =>
    parseAllDocuments(readFileSync(join(folder, file), "utf8")).map((document) => {
      expect(document.errors).toEqual([]);
      return document.toJS() as Resource;
    }),
  );
  const of = (kind: string): readonly Resource[] => resources.filter((one) => one.kind === kind);
  const workloads = [...of("StatefulSet"), ...of("Deployment")];
  const named = (name: string): Resource =>
    workloads.find(({ metadata }) => metadata.name === name) as Resource;
  const podOf = (workload: Resource) => workload.spec!.template!;

  it("are all listed in the kustomization, with known API versions and unique names", () => {
    expect(globSync("*.yaml", { cwd: folder }).sort()).toEqual(
      [...kustomization.resources, "kustomization.yaml"].sort(),
    );
    for (const { kind, apiVersion } of resources)
      expect([kind, apiVersion]).toEqual([kind, APIS[kind]]);
    const names = resources.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
    expect(new Set(names).size).toBe(names.length);
    expect(workloads.map(({ metadata }) => metadata.name).sort()).toEqual([
      "triad-coordinator",
      "triad-nats",
      "triad-worker",
    ]);
  });

  it("have selectors that match, and disruption budgets of one pod at a time", () => {
    const labels = workloads.map((workload) => podOf(workload).metadata.labels["app"]);
    for (const workload of workloads)
      expect(workload.spec?.selector?.matchLabels).toEqual(podOf(workload).metadata.labels);
    for (const service of of("Service")) {
      const workload = workloads[labels.indexOf(service.spec?.selector?.["app"] as string)];
      const ports =
        workload === undefined
          ? []
          : podOf(workload).spec.containers.flatMap(({ ports = [] }) =>
              ports.map(({ name }) => name),
            );
      for (const { targetPort } of service.spec?.ports ?? [])
        expect(ports, service.metadata.name).toContain(targetPort);
    }
    expect(
      of("PodDisruptionBudget").map((budget) => [
        budget.spec?.selector?.matchLabels?.["app"],
        budget.spec?.maxUnavailable,
      ]),
    ).toEqual(["triad-nats", "triad-coordinator", "triad-worker"].map((app) => [app, 1]));
    for (const set of of("StatefulSet")) {
      const service = of("Service").find(({ metadata }) => metadata.name === set.spec?.serviceName);
      expect(service?.spec?.clusterIP).toBe("None");
    }
  });

  it("have working probes, enough time to drain, and users other than root", () => {
    for (const workload of workloads) {
      const { containers, securityContext, terminationGracePeriodSeconds } = podOf(workload).spec;
      expect([
        securityContext["runAsNonRoot"],
        (securityContext["runAsUser"] as number) > 0,
      ]).toEqual([true, true]);
      for (const container of containers) {
        const probes = ["startupProbe", "livenessProbe", "readinessProbe"].flatMap((name) => {
          const probe = container[name] as { httpGet: { path: string; port: string } } | undefined;
          return probe === undefined
            ? []
            : [
                [
                  name,
                  probe.httpGet.path,
                  container.ports?.some((port) => port.name === probe.httpGet.port),
                ],
              ];
        });
        const expected = [
          ...(workload.metadata.name === "triad-nats" ? [] : [["startupProbe", "/healthz", true]]),
          ["livenessProbe", "/healthz", true],
          [
            "readinessProbe",
            workload.metadata.name === "triad-nats" ? "/healthz" : "/readyz",
            true,
          ],
        ];
        expect(probes).toEqual(expected);
        expect(container["securityContext"]).toMatchObject({
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
        });
      }
      const stopMs =
        {
          "triad-coordinator": STOP_MS.coordinator,
          "triad-worker": Math.max(DRAIN_MS, STOP_MS.worker),
        }[workload.metadata.name] ?? 0;
      expect(terminationGracePeriodSeconds * 1000).toBeGreaterThan(stopMs);
    }
  });

  it("refer only to volumes, secrets and variables that exist", () => {
    prepare("kubernetes", join(scratch, "kubernetes-secrets"));
    const inEnvs =
      readFileSync(join(scratch, "kubernetes-secrets/nats.env"), "utf8").match(/^[\w-]+(?==)/gm) ??
      [];
    const keys = new Map(
      kustomization.secretGenerator.map(({ name, files = [], envs = [] }) => [
        name,
        [...files.map((file) => file.split("=")[0]), ...(envs.length > 0 ? inEnvs : [])],
      ]),
    );
    const maps = kustomization.configMapGenerator.map(({ name }) => name);
    for (const workload of workloads) {
      const { containers, volumes = [] } = podOf(workload).spec;
      const claims =
        workload.spec?.volumeClaimTemplates?.map(({ metadata }) => metadata.name) ?? [];
      const mountable = [...volumes.map(({ name }) => name), ...claims];
      for (const { configMap, secret } of volumes) {
        if (configMap !== undefined) expect(maps).toContain(configMap.name);
        if (secret !== undefined) expect([...keys.keys()]).toContain(secret.secretName);
      }
      for (const { env = [], volumeMounts = [] } of containers) {
        expect(
          volumeMounts.map(({ name }) => name).filter((name) => !mountable.includes(name)),
        ).toEqual([]);
        for (const { valueFrom } of env) {
          const ref = valueFrom?.secretKeyRef;
          if (ref !== undefined) expect(keys.get(ref.name)).toContain(ref.key);
        }
        // Every variable is read by our sources or used in another variable's value.
        const isRead = (name: string): boolean =>
          READ_VARIABLES.has(name) ||
          env.some(({ value }) => value?.includes(`$(${name})`) === true);
        if (workload.metadata.name !== "triad-nats")
          expect(env.filter(({ name }) => !isRead(name))).toEqual([]);
      }
    }
  });

  it("have the coordinators of cluster.json under their pods' names, and don't bootstrap by default", () => {
    const coordinators = named("triad-coordinator");
    prepare("kubernetes", join(scratch, "identity"));
    const identity = readIdentityFile(join(scratch, "identity/cluster.json"));
    expect(coordinators.spec?.replicas).toBe(identity.coordinators.length);
    const port = podOf(coordinators).spec.containers[0]?.ports?.[0]?.containerPort;
    expect(identity.coordinators.map(({ id, http }) => [id, http])).toEqual(
      [0, 1, 2].map((i) => [
        `c${i + 1}`,
        `http://triad-coordinator-${i}.${coordinators.spec?.serviceName}.triad.svc:${port}`,
      ]),
    );
    expect(podOf(coordinators).spec.containers[0]?.env?.[0]).toEqual({
      name: "TRIAD_BOOTSTRAP",
      value: "0",
    });
    expect(read("kubernetes/first-start/kustomization.yaml")).toContain(
      'path: /spec/template/spec/containers/0/env/0/value, value: "1"',
    );
  });

  const kubectl = findProgram("kubectl");
  it.runIf(kubectl !== undefined)(
    "can be built by kubectl kustomize (if kubectl is installed)",
    () => {
      const copy = join(scratch, "kustomize");
      cpSync(join(deploy, "kubernetes"), copy, {
        recursive: true,
        filter: (file) => !file.startsWith(join(folder, "secrets")),
      });
      prepare("kubernetes", join(copy, "cluster/secrets"));
      const built = (name: string): readonly Resource[] => {
        const { status, stdout, stderr } = spawnSync(
          kubectl ?? "",
          ["kustomize", join(copy, name)],
          { encoding: "utf8" },
        );
        if (status !== 0) throw new Error(stderr);
        return parseAllDocuments(stdout).map((document) => document.toJS() as Resource);
      };
      const bootstrap = (name: string): string | undefined => {
        const set = built(name).find(
          ({ kind, metadata }) => kind === "StatefulSet" && metadata.name === "triad-coordinator",
        );
        return set?.spec?.template?.spec.containers[0]?.env?.find(
          (one) => one.name === "TRIAD_BOOTSTRAP",
        )?.value;
      };
      expect([bootstrap("cluster"), bootstrap("first-start")]).toEqual(["0", "1"]);
      const scaled = built("autoscaling").filter(
        ({ metadata }) => metadata.name === "triad-worker",
      );
      expect(scaled.find(({ kind }) => kind === "Deployment")?.spec).not.toHaveProperty("replicas");
      expect(scaled.find(({ kind }) => kind === "HorizontalPodAutoscaler")).toMatchObject({
        metadata: { namespace: "triad" },
        spec: { scaleTargetRef: { kind: "Deployment", name: "triad-worker" } },
      });
      const kinds = built("cluster").map(({ kind }) => kind);
      expect(kinds).toContain("PersistentVolumeClaim");
      expect(kinds.length - 1).toBe(
        resources.length +
          kustomization.configMapGenerator.length +
          kustomization.secretGenerator.length,
      );
    },
  );
});

describe("Grafana", () => {
  it("finds its data source and its dashboard where compose.yaml mounts them", () => {
    const providers = parse(read("grafana/provisioning/dashboards/triad.yaml")) as {
      providers: { options: { path: string } }[];
    };
    const mounts =
      (parse(read("compose/compose.yaml"), { merge: true }) as Compose).services["grafana"]
        ?.volumes ?? [];
    expect(mounts.map((mount) => mount.split(":")[1])).toEqual([
      "/etc/grafana/provisioning",
      providers.providers[0]?.options.path,
    ]);
    const sources = parse(read("grafana/provisioning/datasources/prometheus.yaml")) as {
      datasources: { url: string }[];
    };
    expect(sources.datasources[0]?.url).toBe("http://prometheus:9090");
  });

  it("has a dashboard whose panels have unique ids and don't overlap", () => {
    const { panels } = JSON.parse(read("grafana/dashboards/triad.json")) as {
      panels: { id: number; gridPos: { x: number; y: number; w: number; h: number } }[];
    };
    expect(new Set(panels.map(({ id }) => id)).size).toBe(panels.length);
    const cells = panels.flatMap(({ gridPos: { x, y, w, h } }) =>
      Array.from({ length: w * h }, (_, i) => `${x + (i % w)},${y + Math.floor(i / w)}`),
    );
    expect(new Set(cells).size).toBe(cells.length);
    expect(panels.every(({ gridPos: { x, w } }) => x >= 0 && x + w <= 24)).toBe(true);
  });
});

it("the folder deploy/ contains only what these tests check", () => {
  const known = [
    "compose",
    "docker",
    "grafana",
    "kubernetes",
    "nats",
    "prepare.ts",
    "prometheus",
    "systemd",
  ];
  expect(globSync("*", { cwd: deploy }).sort()).toEqual(known);
  expect(dirname(deploy)).toBe(root);
});
