/** Reads which containers a deployment has, from the output of Compose and of kustomize. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { findProgram } from "../debian-package.ts";
import type { Machine, Variables } from "./machine.ts";

export interface Container {
  readonly args: readonly string[];
  readonly env: Variables;
  /** This machine's file or folder for each path in the container. */
  readonly mounts: Variables;
}

export interface Cluster {
  readonly containers: readonly Container[];
  readonly nats: { readonly config: string; readonly env: Variables };
}

interface Named {
  readonly name: string;
}

interface PodContainer {
  readonly args: readonly string[];
  readonly env: readonly (Named & {
    readonly value?: string;
    readonly valueFrom?: {
      readonly secretKeyRef?: Named & { readonly key: string };
      readonly fieldRef?: { readonly fieldPath: string };
    };
  })[];
  readonly envFrom?: readonly { readonly secretRef: Named }[];
  readonly volumeMounts: readonly (Named & { readonly mountPath: string })[];
}

interface Pod {
  readonly containers: readonly [PodContainer];
  readonly volumes: readonly (Named & {
    readonly secret?: { readonly secretName: string };
    readonly configMap?: Named;
    readonly persistentVolumeClaim?: { readonly claimName: string };
  })[];
}

/** A Secret and a ConfigMap have `data`. A StatefulSet and a Deployment have `spec`. */
interface Resource {
  readonly kind: string;
  readonly metadata: Named & { readonly namespace: string };
  readonly data: Variables;
  readonly spec: { readonly template: { readonly spec: Pod } };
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
  const readSecret = (name: string): Variables =>
    Object.fromEntries(
      Object.entries<string>(find("Secret", name).data).map(([key, value]) => [key, atob(value)]),
    );

  function readPod({ spec, metadata }: Resource, number: number): Container {
    const pod = `${metadata.name}-${number}`;
    const { containers, volumes } = spec.template.spec;
    const [{ args, env: variables, envFrom = [], volumeMounts }] = containers;
    const fields: Variables = { "metadata.name": pod, "metadata.namespace": metadata.namespace };
    const env = Object.assign({}, ...envFrom.map((one) => readSecret(one.secretRef.name)));
    for (const { name, value, valueFrom: { secretKeyRef, fieldRef } = {} } of variables) {
      if (secretKeyRef) env[name] = readSecret(secretKeyRef.name)[secretKeyRef.key];
      else if (fieldRef) env[name] = fields[fieldRef.fieldPath];
      else env[name] = String(value).replaceAll(/\$\((\w+)\)/g, (_, other) => env[other]);
    }
    const mounts = volumeMounts.map(({ name, mountPath }) => {
      const { secret, configMap, persistentVolumeClaim } =
        volumes.find((one) => one.name === name) ?? {};
      const folder = makeVolume(machine, persistentVolumeClaim?.claimName ?? pod, name);
      const files = secret
        ? readSecret(secret.secretName)
        : configMap && find("ConfigMap", configMap.name).data;
      for (const [file, text] of Object.entries<string>(files ?? {}))
        writeFileSync(join(folder, file), text);
      return [mountPath, folder];
    });
    return { args, env, mounts: Object.fromEntries(mounts) };
  }

  const coordinators = [0, 1, 2].map((n) => readPod(find("StatefulSet", "triad-coordinator"), n));
  const { env } = readPod(find("StatefulSet", "triad-nats"), 0);
  return {
    containers: [...coordinators, readPod(find("Deployment", "triad-worker"), 0)],
    nats: { config: find("ConfigMap", "triad-nats").data["nats.conf"] ?? "", env },
  };
}
