/**
 * Is loaded into each process of a cluster. A coordinator is a learner only for a moment. If the
 * file `wanted` lies in the folder TESTS_LEARNER, the next new coordinator takes it, and stands
 * still from the time when it has joined until the test removes the file `held`, which has its pid.
 */
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isMainThread } from "node:worker_threads";

const folder = process.env["TESTS_LEARNER"] ?? "";
const [wanted, held] = [join(folder, "wanted"), join(folder, "held")];
const { argv } = process;

if (isMainThread && argv.includes("coordinator") && existsSync(wanted)) {
  const identity = join(argv[argv.indexOf("--data-dir") + 1] ?? "", "identity.json");
  // It writes its identity when the leader has accepted it. It asks for its vote in a later timer
  // of this thread, so this one always comes first.
  const watch = setInterval(() => {
    if (!existsSync(identity)) return;
    clearInterval(watch);
    writeFileSync(wanted, String(process.pid));
    renameSync(wanted, held);
    while (existsSync(held)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  }, 5).unref();
  // An old coordinator has started again.
  if (existsSync(identity)) clearInterval(watch);
}
