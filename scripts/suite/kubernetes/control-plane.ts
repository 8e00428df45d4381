/** Kubernetes' real API server, scheduler and controllers, with etcd, all on loopback. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { closeSync, existsSync, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { eventually, freePorts } from "@triad/testkit";

const run = promisify(execFile);

const PACKAGES = ["kubernetes-server", "kubernetes-client", "etcd"];
const CONTROLLERS =
  "deployment,replicaset,statefulset,disruption,serviceaccount,persistentvolume-binder,pvc-protection";

/** Returns the folder of the programs. */
export async function installKubernetes(root: string): Promise<string> {
  const prefix = join(root, "node_modules/.cache/kubernetes");
  if (!existsSync(join(prefix, "bin/kube-apiserver")))
    await run("micromamba", ["create", "-q", "-y", "-p", prefix, "-c", "conda-forge", ...PACKAGES]);
  return join(prefix, "bin");
}

export function spawnLogged(
  logFile: string,
  command: string,
  args: readonly string[],
  options: { readonly cwd: string; readonly env?: NodeJS.ProcessEnv },
): ChildProcess {
  const log = openSync(logFile, "a");
  const child = spawn(command, args, { ...options, stdio: ["ignore", log, log] });
  closeSync(log);
  return child;
}

export class ControlPlane implements Disposable {
  readonly #bin: string;
  readonly #folder: string;
  readonly #children: ChildProcess[] = [];
  /** Every program gets this file, so none can reach another cluster. */
  readonly #kubeconfig: string;
  #proxy = "";

  constructor(bin: string, folder: string) {
    this.#bin = bin;
    this.#folder = folder;
    this.#kubeconfig = join(folder, "kubeconfig");
  }

  async start(namespace: string): Promise<void> {
    const first = await freePorts(4);
    const [etcd, peers, apiPort, proxyPort] = [
      `http://127.0.0.1:${first}`,
      `http://127.0.0.1:${first + 1}`,
      first + 2,
      first + 3,
    ];
    this.#writeCredentials(`https://127.0.0.1:${apiPort}`, namespace);
    this.#start("etcd", [
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=${peers}`,
      "--unsafe-no-fsync",
    ]);
    this.#start("kube-apiserver", [
      `--etcd-servers=${etcd}`,
      "--bind-address=127.0.0.1",
      "--advertise-address=127.0.0.1",
      `--secure-port=${apiPort}`,
      "--cert-dir=certificates",
      "--token-auth-file=tokens.csv",
      "--service-account-issuer=triad-test",
      "--service-account-key-file=accounts.key",
      "--service-account-signing-key-file=accounts.key",
      "--service-cluster-ip-range=10.96.0.0/24",
      "--endpoint-reconciler-type=none",
      "--disable-admission-plugins=TaintNodesByCondition",
    ]);
    const config = `--kubeconfig=${this.#kubeconfig}`;
    this.#start("kubectl", ["proxy", config, `--port=${proxyPort}`]);
    this.#proxy = `http://127.0.0.1:${proxyPort}`;
    await eventually(
      "the API server is ready",
      () =>
        fetch(`${this.#proxy}/readyz`).then(
          ({ ok }) => ok,
          () => false,
        ),
      { withinMs: 180_000 },
    );
    const alone = [config, "--leader-elect=false", "--secure-port=0"];
    this.#start("kube-scheduler", alone);
    this.#start("kube-controller-manager", [
      ...alone,
      `--controllers=${CONTROLLERS}`,
      "--pvclaimbinder-sync-period=2s",
    ]);
  }

  #writeCredentials(server: string, namespace: string): void {
    const token = randomUUID();
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    writeFileSync(
      join(this.#folder, "accounts.key"),
      privateKey.export({ type: "pkcs1", format: "pem" }),
    );
    writeFileSync(join(this.#folder, "tokens.csv"), `${token},admin,admin,system:masters\n`);
    const config = {
      apiVersion: "v1",
      kind: "Config",
      // The API server makes its own certificate.
      clusters: [{ name: "test", cluster: { server, "insecure-skip-tls-verify": true } }],
      users: [{ name: "test", user: { token } }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test", namespace } }],
      "current-context": "test",
    };
    writeFileSync(this.#kubeconfig, JSON.stringify(config));
  }

  #start(program: string, args: readonly string[]): void {
    const cwd = this.#folder;
    this.#children.push(
      spawnLogged(join(cwd, `${program}.log`), join(this.#bin, program), args, { cwd }),
    );
  }

  /** @param line its words have no spaces */
  async kubectl(line: string): Promise<string> {
    const args = [
      `--kubeconfig=${this.#kubeconfig}`,
      "--cache-dir=kubectl-cache",
      ...line.split(" "),
    ];
    return (await run(join(this.#bin, "kubectl"), args, { cwd: this.#folder })).stdout;
  }

  /** A controller may have removed or replaced the object meanwhile. That is no error. */
  async request<T>(method: string, path: string, body?: object): Promise<T> {
    const type = method === "PATCH" ? "application/strategic-merge-patch+json" : "application/json";
    const sent = body && { headers: { "content-type": type }, body: JSON.stringify(body) };
    const response = await fetch(`${this.#proxy}/api/v1/${path}`, { method, ...sent });
    if (response.ok || response.status === 404 || response.status === 409)
      return (await response.json()) as T;
    throw new Error(`${method} ${path}: ${await response.text()}`);
  }

  async list<T>(path: string): Promise<readonly T[]> {
    return (await this.request<{ items: T[] }>("GET", path)).items;
  }

  [Symbol.dispose](): void {
    for (const child of this.#children) child.kill("SIGKILL");
  }
}
