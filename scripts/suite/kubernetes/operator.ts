/** What an operator does in an ordinary week, with the commands of the manual. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@triad/testkit";
import type { ControlPlane } from "./control-plane.ts";
import type { Kubelet } from "./kubelet.ts";
import type { Shop } from "./shop.ts";

const WORKERS = "deployment/triad-worker";
const COORDINATORS = "statefulset/triad-coordinator";
const NATS = "statefulset/triad-nats";
const PATIENCE = { withinMs: 300_000, everyMs: 500 };
/** It is even, so it needs an approval. No customer gets this far. */
const WAITING_ORDER = 2_000_000;

const createSecret = (): string => `k${randomBytes(24).toString("hex")}`;

interface Workplace {
  readonly folder: string;
  readonly plane: ControlPlane;
  readonly kubelet: Kubelet;
  readonly shop: Shop;
  runTriad(line: string): Promise<unknown>;
}

export function listTasksOfWeek({
  folder,
  plane,
  kubelet,
  shop,
  runTriad,
}: Workplace): Readonly<Record<string, () => Promise<void>>> {
  const locate = (file: string): string => join(folder, "deploy/kubernetes/cluster", file);
  const read = (file: string): string => readFileSync(locate(file), "utf8");
  const write = (file: string, text: string): void => writeFileSync(locate(file), text);
  const edit = (file: string, passage: RegExp, replacement: string): void => {
    assert.match(read(file), passage);
    write(file, read(file).replace(passage, replacement));
  };
  const setNatsVariable = (name: string, value: string): void =>
    edit("secrets/nats.env", new RegExp(`(?<=^${name}=).*`, "m"), value);
  const setWorkerTag = (tag: string): void =>
    edit("kustomization.yaml", /(?<=name: triad-worker.*newTag: )\w+/, tag);
  const apply = (overlay = "cluster"): Promise<string> =>
    plane.kubectl(`apply -k deploy/kubernetes/${overlay}`);
  const awaitRollout = async (...workloads: readonly string[]): Promise<void> => {
    for (const workload of workloads)
      await plane.kubectl(`rollout status ${workload} --timeout=8m`);
  };
  const restart = async (workload: string): Promise<void> => {
    await plane.kubectl(`rollout restart ${workload}`);
    await awaitRollout(workload);
  };
  const awaitWorkers = (count: number): Promise<unknown> =>
    eventually(
      `${count} workers are left`,
      () =>
        kubelet.listPods("triad-worker").length === count &&
        kubelet.listReady("triad-worker").length === count,
      PATIENCE,
    );

  return {
    async "the first start"() {
      edit("workers.yaml", /(?<=TRIAD_THREADS, value: )"4"/, '"1"');
      write("secrets/team.env", "TRIAD_MODEL_API_KEY=first-provider-key\n");
      await apply("first-start");
      await awaitRollout(NATS, COORDINATORS);
      await awaitWorkers(2);
      await shop.useToken(read("secrets/api-token").trim());
      shop.open();
      await apply();
      await awaitRollout(COORDINATORS);
    },

    async "more workers, and fewer"() {
      for (const count of [3, 2]) {
        await plane.kubectl(`scale ${WORKERS} --replicas=${count}`);
        await awaitWorkers(count);
      }
    },

    async "a good rollout"() {
      setWorkerTag("good");
      await apply();
      await awaitRollout(WORKERS);
      await awaitWorkers(2);
    },

    async "a rollout with a mistyped model stands still before any task"() {
      const good = kubelet.listReady("triad-worker");
      setWorkerTag("mistyped");
      await apply();
      await eventually(
        "the check keeps the version out",
        async () => (await shop.client.cluster()).versionFaults?.[0]?.kind === "refused",
        PATIENCE,
      );
      assert.deepEqual(kubelet.listReady("triad-worker"), good);
      await plane.kubectl(`rollout undo ${WORKERS}`);
      setWorkerTag("good");
      await awaitWorkers(2);
    },

    async "a broken rollout that begins with an approval stands still, and is undone"() {
      const good = kubelet.listReady("triad-worker");
      // Without other orders, the new version's first step is the one that only replays its model.
      await shop.close();
      const approve = await shop.placeOrder(WAITING_ORDER);
      await eventually(
        "the order waits for its approval",
        async () => (await shop.client.tasks({ status: ["waiting"] })).tasks.length > 0,
        PATIENCE,
      );
      const [before] = await shop.client.versions();
      setWorkerTag("broken");
      await apply();
      await eventually(
        "a worker of the broken version is up",
        async () => {
          const [newest] = await shop.client.versions();
          return newest?.version !== before?.version && newest?.workers.length !== 0;
        },
        PATIENCE,
      );
      await approve();
      shop.open();
      await eventually(
        "Triad takes the version back",
        async () => JSON.stringify(await shop.client.versions()).includes("steps failed"),
        PATIENCE,
      );
      await assert.rejects(plane.kubectl(`rollout status ${WORKERS} --timeout=40s`));
      assert.deepEqual(kubelet.listReady("triad-worker"), good);
      await plane.kubectl(`rollout undo ${WORKERS}`);
      setWorkerTag("good");
      await awaitWorkers(2);
    },

    async "the drain of a node with a coordinator and a worker"() {
      const listNodes = (workload: string) =>
        kubelet.listPods(workload).map(({ spec }) => spec.nodeName);
      const withCoordinator = listNodes("triad-coordinator");
      const node =
        listNodes("triad-worker").find((one) => withCoordinator.includes(one)) ??
        withCoordinator[0];
      await plane.kubectl(`drain ${node} --delete-emptydir-data --timeout=5m`);
      await awaitRollout(NATS, COORDINATORS);
      await plane.kubectl(`uncordon ${node}`);
    },

    async "a lost volume"() {
      await runTriad("coordinators remove c2");
      await plane.kubectl("delete pvc/store-triad-coordinator-1 pod/triad-coordinator-1");
      await awaitRollout(COORDINATORS);
      await eventually(
        "three coordinators vote",
        async () => {
          const { coordinators } = await shop.client.cluster();
          return (
            coordinators.filter(({ role, learner }) => role !== "down" && !learner).length === 3
          );
        },
        PATIENCE,
      );
    },

    async "a new key of the provider"() {
      shop.providerKeys.add("second-provider-key");
      write("secrets/team.env", "TRIAD_MODEL_API_KEY=second-provider-key\n");
      await apply();
      await awaitRollout(WORKERS);
      shop.providerKeys.delete("first-provider-key");
    },

    async "a new context key"() {
      const finishOldOrder = await shop.placeOrder(1_000_000);
      write("secrets/context-key", `${createSecret()}\n${read("secrets/context-key")}`);
      await apply();
      await restart(WORKERS);
      await restart(COORDINATORS);
      await finishOldOrder();
    },

    async "a new token of the API"() {
      const { client: oldClient } = shop;
      const token = createSecret();
      write("secrets/api-token-next", token);
      await apply();
      await restart(COORDINATORS);
      await shop.useToken(token);
      write("secrets/api-token", token);
      write("secrets/api-token-next", "");
      await apply();
      await restart(COORDINATORS);
      await assert.rejects(oldClient.cluster(), { code: "TRIAD_UNAUTHORIZED" });
    },

    async "new passwords of NATS"() {
      const [ofCoordinators, ofWorkers] = [createSecret(), createSecret()];
      setNatsVariable("second-password", ofCoordinators);
      setNatsVariable("second-worker-password", ofWorkers);
      await apply();
      await restart(NATS);
      edit("secrets/nats.env", /(?<=^url=nats:..)[^@]+/m, `coordinator:${ofCoordinators}`);
      edit("secrets/nats.env", /(?<=^worker-url=nats:..)[^@]+/m, `worker2:${ofWorkers}`);
      await apply();
      await restart(COORDINATORS);
      await restart(WORKERS);
      await awaitWorkers(2);
      for (const name of ["password", "worker-password", "route-password"])
        setNatsVariable(name, createSecret());
      await apply();
      const listNatsPods = (): string[] =>
        kubelet.listPods("triad-nats").map(({ metadata }) => metadata.uid);
      const oldPods = new Set(listNatsPods());
      // kubectl may wait for ever if a new pod has taken the name of a deleted one.
      await plane.kubectl("delete pods -l app=triad-nats --wait=false");
      await eventually(
        "the old nats-servers are gone",
        () => !listNatsPods().some((uid) => oldPods.has(uid)),
        PATIENCE,
      );
      await awaitRollout(NATS);
    },

    async "the change to autoscaling keeps the workers"() {
      await plane.kubectl(`annotate ${WORKERS} kubectl.kubernetes.io/last-applied-configuration-`);
      await apply("autoscaling");
      assert.equal(await plane.kubectl(`get ${WORKERS} -o jsonpath={.spec.replicas}`), "2");
      await shop.close();
    },
  };
}
