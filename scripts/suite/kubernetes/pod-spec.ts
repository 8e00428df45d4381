/** Gives a pod's container its variables and its volumes, as a kubelet does. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";

export type Variables = Readonly<Record<string, string>>;

export interface Container {
  readonly args: readonly string[];
  readonly env: Variables;
  /** This machine's file or folder for each path in the container. */
  readonly mounts: Variables;
}

export interface Named {
  readonly name: string;
}

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string };
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly failureThreshold: number;
}

interface PodContainer extends Named {
  readonly image: string;
  readonly ports: readonly (Named & { readonly containerPort: number })[];
  readonly startupProbe?: Probe;
  readonly livenessProbe: Probe;
  readonly readinessProbe: Probe;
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

export interface PodSpec {
  readonly nodeName?: string;
  readonly containers: readonly [PodContainer];
  readonly volumes: readonly (Named & {
    readonly secret?: { readonly secretName: string };
    readonly configMap?: Named;
    readonly persistentVolumeClaim?: { readonly claimName: string };
  })[];
}

export interface PodSources {
  readData(kind: "Secret" | "ConfigMap", name: string): Variables | undefined;
  /** Returns the folder of a volume. */
  makeVolume(name: string, claim: string | undefined): string;
}

export function resolveContainer(
  metadata: Named & { readonly namespace: string },
  { containers, volumes }: PodSpec,
  { readData, makeVolume }: PodSources,
): Container {
  const readSecret = (name: string): Variables =>
    Object.fromEntries(
      Object.entries(readData("Secret", name) ?? {}).map(([key, value]) => [key, atob(value)]),
    );
  const [{ args, env: variables, envFrom = [], volumeMounts }] = containers;
  const fields: Variables = {
    "metadata.name": metadata.name,
    "metadata.namespace": metadata.namespace,
  };
  const env = Object.assign({}, ...envFrom.map((one) => readSecret(one.secretRef.name)));
  for (const { name, value, valueFrom: { secretKeyRef, fieldRef } = {} } of variables) {
    if (secretKeyRef) env[name] = readSecret(secretKeyRef.name)[secretKeyRef.key];
    else if (fieldRef) env[name] = fields[fieldRef.fieldPath];
    else env[name] = String(value).replaceAll(/\$\((\w+)\)/g, (_, other) => env[other]);
  }
  const mounts = volumeMounts.map(({ name, mountPath }) => {
    const { secret, configMap, persistentVolumeClaim } =
      volumes.find((one) => one.name === name) ?? {};
    const folder = makeVolume(name, persistentVolumeClaim?.claimName);
    const files = secret
      ? readSecret(secret.secretName)
      : configMap && readData("ConfigMap", configMap.name);
    for (const [file, text] of Object.entries(files ?? {})) writeFileSync(join(folder, file), text);
    return [mountPath, folder];
  });
  return { args, env, mounts: Object.fromEntries(mounts) };
}
