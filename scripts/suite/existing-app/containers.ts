/** Reads which containers a deployment has, from the output of Compose and of kustomize. */

import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { findProgram } from "../debian-package.ts";
import {
  type Container,
  type Named,
  type PodSpec,
  resolveContainer,
} from "../kubernetes/pod-spec.ts";
import type { Machine, Variables } from "./machine.ts";

export interface Cluster {
  readonly containers: readonly Container[];
  readonly nats: { readonly config: string; readonly env: Variables };
}

/** A Secret and a ConfigMap have `data`. A StatefulSet and a Deployment have `spec`. */
interface Resource {
  readonly kind: string;
  readonly metadata: Named & { readonly namespace: string };
  readonly data: Variables;
  readonly spec: { readonly template: { readonly spec: PodSpec } };
}

function makeVolume(machine: Machine, ...names: string[]): string {
  const folder = join(machine.folder, "volumes", ...names);
  mkdirSync(folder, { recursive: true });
  return folder;
}

export async function readCompose(machine: Machine): Promise<Cluster> {
  const compose = findProgram("docker-compose") ?? "docker compose";
  const { services, secrets, configs } = JSON.parse(
    await machine.run(`cd deploy/compose && TRIAD_BOOTSTRAP=1 ${compose} config --format json`),
  );
  const containers = ["c1", "c2", "c3", "worker"].map((name) => {
    const service = services[name];
    const listMounts = (kind: string, find: (source: string) => string): string[][] =>
      (service[kind] ?? []).map(({ source, target }: { source: string; target?: string }) => [
        target ?? `/run/secrets/${source}`,
        find(source),
      ]);
    const mounts = Object.fromEntries([
      ...listMounts("secrets", (source) => secrets[source].file),
      ...listMounts("configs", (source) => configs[source].file),
      ...listMounts("volumes", (source) => makeVolume(machine, "compose", source)),
    ]);
    return { args: service.command, env: { HOSTNAME: name, ...service.environment }, mounts };
  });
  const config = readFileSync(configs.nats.file, "utf8");
  return { containers, nats: { config, env: services.nats.environment } };
}

export async function readKubernetes(machine: Machine): Promise<Cluster> {
  for (const overlay of ["monitoring", "autoscaling"])
    await machine.run(`kubectl kustomize deploy/kubernetes/${overlay}`);
  const built = await machine.run("kubectl kustomize deploy/kubernetes/first-start");
  const resources: Resource[] = parseAllDocuments(built).map((document) => document.toJS());
  const find = (kind: string, name: string): Resource => {
    const found = resources.find((one) => one.kind === kind && one.metadata.name === name);
    if (found === undefined) throw new Error(`the manifests have no ${kind} ${name}`);
    return found;
  };
  function readPod({ spec, metadata }: Resource, number: number): Container {
    const pod = `${metadata.name}-${number}`;
    return resolveContainer({ ...metadata, name: pod }, spec.template.spec, {
      readData: (kind, name) => find(kind, name).data,
      makeVolume: (name, claim) => makeVolume(machine, claim ?? pod, name),
    });
  }

  const coordinators = [0, 1, 2].map((n) => readPod(find("StatefulSet", "triad-coordinator"), n));
  const { env } = readPod(find("StatefulSet", "triad-nats"), 0);
  return {
    containers: [...coordinators, readPod(find("Deployment", "triad-worker"), 0)],
    nats: { config: find("ConfigMap", "triad-nats").data["nats.conf"] ?? "", env },
  };
}

export type { Container };
