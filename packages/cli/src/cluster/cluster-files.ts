/**
 * The files of a data directory. `cluster.json` says which cluster it belongs to. Layout:
 *
 *     cluster.json     identity: created once and synced; only the addresses in it may change from `up` to `up`
 *     bootstrapped     present once every coordinator was ready: from then on, an empty store means lost data, not a new cluster
 *     nats.json        port and passwords of the cluster's own nats-server, kept over restarts; readable by the owner only
 *     c1/ c2/ c3/      the coordinators' stores; only they write there
 *     logs/*.log       one per process
 *     run/             state.json, plan.json, nats.conf, up.lock-*, joining/: removed when nothing runs
 */
import { randomBytes, randomUUID } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { isToken, mintId, NATS_ROLES, TriadError } from "@triad/protocol/words";
import { readJson, writeFileAtomically } from "../files/durable-file.ts";
import { type NatsPasswords, natsConfig, natsUrlOf } from "../nats/nats-access.ts";

const OWNER_ONLY = 0o600;

export interface CoordinatorIdentity {
  /** `c1`, `c2`, … */
  readonly id: string;
  /** Its number in Raft, from 1. */
  readonly raftId: number;
  readonly node: string;
  readonly http: string;
}

export interface ClusterIdentity {
  readonly cluster: string;
  readonly coordinators: readonly CoordinatorIdentity[];
}

export class ClusterFiles {
  readonly dataDir: string;

  constructor(dataDir: string) {
    this.dataDir = resolve(dataDir);
  }

  get clusterFile(): string {
    return join(this.dataDir, "cluster.json");
  }
  get natsFile(): string {
    return join(this.dataDir, "nats.json");
  }
  get natsConfigFile(): string {
    return join(this.dataDir, "run", "nats.conf");
  }
  get bootstrappedFile(): string {
    return join(this.dataDir, "bootstrapped");
  }
  /** Exists if the cluster's last start required a token. */
  get securedFile(): string {
    return join(this.dataDir, "secured");
  }
  get stateFile(): string {
    return join(this.dataDir, "run", "state.json");
  }
  get planFile(): string {
    return join(this.dataDir, "run", "plan.json");
  }
  get lockFile(): string {
    return join(this.dataDir, "run", "up.lock");
  }
  logFile(name: string): string {
    return join(this.dataDir, "logs", `${name}.log`);
  }
  /** Where the coordinators keep files if TRIAD_FILES is not set. */
  get filesFolder(): string {
    return join(this.dataDir, "files");
  }
  storeFolder(id: string): string {
    return join(this.dataDir, id);
  }

  /** Whether a coordinator of this name exists or existed. */
  hasStore(id: string): boolean {
    return existsSync(this.storeFolder(id));
  }

  /** The cluster of this data directory; undefined where none was ever started in it. */
  readIdentity(): ClusterIdentity | undefined {
    if (!existsSync(this.clusterFile)) {
      if (!existsSync(this.storeFolder("c1"))) return undefined;
      throw new TriadError(
        "TRIAD_DATA_DIR_FOREIGN",
        `${this.dataDir} holds the store of a coordinator but no cluster.json; restore that file or choose another --data-dir`,
      );
    }
    return readIdentityFile(this.clusterFile);
  }

  writeIdentity(identity: ClusterIdentity): void {
    writeFileAtomically(this.clusterFile, `${JSON.stringify(identity, undefined, 1)}\n`, {
      sync: true,
    });
  }

  get bootstrapped(): boolean {
    return existsSync(this.bootstrappedFile);
  }

  /**
   * If the folder was removed meanwhile, it is not created again: a folder with only this mark
   * would stop the next cluster from bootstrapping.
   */
  markBootstrapped(): void {
    if (!existsSync(this.clusterFile)) throw new Error(`${this.clusterFile} is gone`);
    writeFileAtomically(
      this.bootstrappedFile,
      "Every coordinator was ready once. Without this file, an empty store would be taken for a new one.\n",
      { sync: true },
    );
  }

  /**
   * The last port of the cluster's own nats-server, and its passwords. Clusters of version 0.1 have
   * no passwords.
   */
  readNats(): { readonly port?: number; readonly passwords?: NatsPasswords } {
    const value = readJson(this.natsFile);
    if (
      typeof value !== "object" ||
      value === null ||
      !("port" in value) ||
      !Number.isInteger(value.port)
    )
      return {};
    const passwords =
      "passwords" in value ? (value.passwords as Partial<NatsPasswords> | null) : undefined;
    const isWhole = NATS_ROLES.every((role) => typeof passwords?.[role] === "string");
    return {
      port: Number(value.port),
      ...(isWhole ? { passwords: passwords as NatsPasswords } : {}),
    };
  }

  readNatsPort(): number | undefined {
    return this.readNats().port;
  }

  /** For a nats-server without credentials; `up` uses `writeNats`. */
  writeNatsPort(port: number): void {
    writeFileAtomically(this.natsFile, `${JSON.stringify({ port })}\n`, { sync: false });
  }

  /** The `url` in the file is for programs that use the client over NATS. */
  writeNats(cluster: string, port: number, passwords: NatsPasswords): void {
    const url = natsUrlOf(port, "owner", passwords);
    writeFileAtomically(
      this.natsFile,
      `${JSON.stringify({ port, url, passwords }, undefined, 1)}\n`,
      {
        sync: false,
        mode: OWNER_ONLY,
      },
    );
    writeFileAtomically(this.natsConfigFile, natsConfig(cluster, passwords), {
      sync: false,
      mode: OWNER_ONLY,
    });
  }

  /** Call this only when no process runs any more. */
  removeRunFiles(): void {
    rmSync(join(this.dataDir, "run"), { recursive: true, force: true });
  }
}

/**
 * Reads and checks a cluster file from any path: `triad coordinator` may get one on another
 * machine.
 */
export function readIdentityFile(file: string): ClusterIdentity {
  const identity = readJson(file);
  if (!isIdentity(identity))
    throw new TriadError(
      "TRIAD_DATA_DIR_FOREIGN",
      `${file} does not exist or is not a Triad cluster file`,
    );
  return identity;
}

function isIdentity(value: unknown): value is ClusterIdentity {
  if (
    typeof value !== "object" ||
    value === null ||
    !("cluster" in value) ||
    !("coordinators" in value)
  )
    return false;
  const { cluster, coordinators } = value;
  return (
    typeof cluster === "string" &&
    isToken(cluster) &&
    Array.isArray(coordinators) &&
    coordinators.length > 0 &&
    coordinators.every(isCoordinator)
  );
}

function isCoordinator(value: unknown): value is CoordinatorIdentity {
  if (typeof value !== "object" || value === null) return false;
  const { id, raftId, node, http } = value as Partial<Record<keyof CoordinatorIdentity, unknown>>;
  return (
    typeof id === "string" &&
    isToken(id) &&
    Number.isInteger(raftId) &&
    typeof node === "string" &&
    isToken(node) &&
    typeof http === "string" &&
    URL.canParse(http)
  );
}

export function mintIdentity(urls: readonly string[]): ClusterIdentity {
  return {
    cluster: mintId("cluster", (count) => randomBytes(count)),
    coordinators: urls.map((http, index) => ({
      id: `c${index + 1}`,
      raftId: index + 1,
      node: randomUUID(),
      http,
    })),
  };
}
