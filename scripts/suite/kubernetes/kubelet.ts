/**
 * Stands in for the kubelets of four nodes, and for a provisioner of volumes. It runs each pod as a
 * process, and reports its probes. An image is a folder with a team, which this checkout runs.
 */

import { mkdirSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { RUN_VARIABLE } from "../part.ts";
import { type ControlPlane, spawnLogged } from "./control-plane.ts";
import type { PodNetwork } from "./pod-network.ts";
import { type PodSources, type PodSpec, resolveContainer, type Variables } from "./pod-spec.ts";
import { RunningContainer } from "./running-container.ts";

interface Resource {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly deletionTimestamp?: string;
  };
  readonly data?: Variables;
}

export interface Pod extends Resource {
  readonly spec: PodSpec;
  readonly status: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

interface Claim extends Resource {
  readonly spec: { readonly accessModes: readonly string[]; readonly volumeName?: string };
}

interface KubeletOptions {
  readonly root: string;
  readonly folder: string;
  readonly plane: ControlPlane;
  readonly network: PodNetwork;
}

/** Three coordinators need a node each, also while one node is drained. */
const NODES = ["node1", "node2", "node3", "node4"];
const SYNC_MS = 500;
const RESTART_MS = 10_000;
/** What the Dockerfile and the entry script set. */
const IMAGE_VARIABLES: Variables = {
  TRIAD_HOST: "0.0.0.0",
  TRIAD_WORKER_HOST: "0.0.0.0",
  TRIAD_STORE: "/var/lib/triad",
  TRIAD_CLUSTER_FILE: "/etc/triad/cluster.json",
};

export class Kubelet implements Disposable {
  readonly #options: KubeletOptions;
  /** By the uid of its pod. */
  readonly #containers = new Map<string, RunningContainer>();
  #pods: readonly Pod[] = [];
  #isStopped = false;

  constructor(options: KubeletOptions) {
    this.#options = options;
  }

  listPods(workload: string): readonly Pod[] {
    return this.#pods.filter(({ metadata }) => metadata.name.startsWith(workload));
  }

  listReady(workload: string): readonly string[] {
    return this.listPods(workload).flatMap(({ metadata: { uid, name } }) =>
      this.#containers.get(uid)?.isReady ? name : [],
    );
  }

  /** Runs until it is disposed. */
  async run(): Promise<void> {
    const { plane } = this.#options;
    for (const name of NODES) {
      const capacity = { cpu: "16", memory: "64Gi", pods: "100" };
      await plane.request("POST", "nodes", {
        metadata: { name, labels: { "kubernetes.io/hostname": name } },
        status: { capacity, conditions: [{ type: "Ready", status: "True" }] },
      });
    }
    for (; !this.#isStopped; await pause(SYNC_MS)) {
      this.#pods = await plane.list<Pod>("pods");
      if (this.#pods.some(({ spec }) => spec.nodeName === undefined))
        await this.#provisionVolumes();
      for (const pod of this.#pods) if (pod.spec.nodeName !== undefined) await this.#sync(pod);
    }
  }

  async #provisionVolumes(): Promise<void> {
    const { plane } = this.#options;
    for (const { metadata, spec } of await plane.list<Claim>("persistentvolumeclaims")) {
      const { name, namespace, uid } = metadata;
      if (spec.volumeName !== undefined) continue;
      await plane.request("POST", "persistentvolumes", {
        metadata: { name: uid },
        spec: {
          capacity: { storage: "20Gi" },
          accessModes: spec.accessModes,
          hostPath: { path: `/${uid}` },
          claimRef: { name, namespace, uid },
        },
      });
    }
  }

  async #sync(pod: Pod): Promise<void> {
    const { plane } = this.#options;
    const { name, namespace, uid, deletionTimestamp } = pod.metadata;
    const path = `namespaces/${namespace}/pods/${name}`;
    const container = this.#containers.get(uid);
    const isRunning = container !== undefined && !container.hasEnded;
    if (deletionTimestamp === undefined) {
      if (!isRunning && Date.now() - (container?.startedAt ?? 0) > RESTART_MS)
        await this.#start(pod);
    } else if (!isRunning) {
      await plane.request("DELETE", path, { gracePeriodSeconds: 0, preconditions: { uid } });
      return;
    } else if (Date.now() > Date.parse(deletionTimestamp)) container.process.kill("SIGKILL");
    else if (!container.process.killed) container.process.kill("SIGTERM");

    const status = container?.isReady ? "True" : "False";
    if (pod.status.conditions?.find(({ type }) => type === "Ready")?.status === status) return;
    const conditions = [{ type: "Ready", status, lastTransitionTime: new Date().toISOString() }];
    await plane.request("PATCH", `${path}/status`, { status: { phase: "Running", conditions } });
  }

  async #start(pod: Pod): Promise<void> {
    const { root, folder, network } = this.#options;
    const { name, uid } = pod.metadata;
    const [spec] = pod.spec.containers;
    const { args, env, mounts } = resolveContainer(
      pod.metadata,
      pod.spec,
      await this.#readSources(pod),
    );
    if (this.#isStopped) return;
    const [image, tag = ""] = spec.image.split(":");
    const paths = Object.entries({ ...mounts, "/triad": join(folder, "images", tag) });
    const toHost = (value: string): string => {
      const [inside, outside] = paths.find(([path]) => `${value}/`.startsWith(`${path}/`)) ?? [];
      return inside === undefined
        ? network.resolveNames(value, name)
        : outside + value.slice(inside.length);
    };
    const variables = Object.entries({ ...IMAGE_VARIABLES, ...env }).map(([key, value]) => [
      key,
      toHost(value),
    ]);
    const child = spawnLogged(
      join(folder, `${name}.log`),
      image === "nats" ? "nats-server" : join(root, "deploy/docker/entry"),
      args.map(toHost),
      {
        cwd: join(folder, "images"),
        env: {
          PATH: dirname(process.execPath) + delimiter + process.env["PATH"],
          [RUN_VARIABLE]: process.env[RUN_VARIABLE],
          ...Object.fromEntries(variables),
        },
      },
    );
    this.#containers.set(uid, new RunningContainer(child, spec, network.getAddress(name)));
  }

  async #readSources({ metadata: pod }: Pod): Promise<PodSources> {
    const { plane, folder, network } = this.#options;
    const [secrets, maps, claims] = await Promise.all(
      ["secrets", "configmaps", "persistentvolumeclaims"].map((kind) =>
        plane.list<Resource>(`namespaces/${pod.namespace}/${kind}`),
      ),
    );
    const find = (resources: readonly Resource[] | undefined, name: string): Resource => {
      const found = resources?.find(({ metadata }) => metadata.name === name);
      if (found === undefined) throw new Error(`${pod.name} needs ${name}, which does not exist`);
      return found;
    };
    return {
      readData(kind, name) {
        if (kind === "Secret") return find(secrets, name).data;
        const files = Object.entries(find(maps, name).data ?? {});
        return Object.fromEntries(
          files.map(([file, text]) => [file, network.resolveNames(text, pod.name)]),
        );
      },
      makeVolume(name, claim) {
        const volume = join(
          folder,
          "volumes",
          claim === undefined ? pod.uid : find(claims, claim).metadata.uid,
          name,
        );
        mkdirSync(volume, { recursive: true });
        return volume;
      },
    };
  }

  [Symbol.dispose](): void {
    this.#isStopped = true;
    for (const { process } of this.#containers.values()) process.kill("SIGKILL");
  }
}
