/** A small real file system for tests of a full disk. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "./eventually.ts";

/** Whether a file can be mounted as a file system: needs Linux, root and loop devices. */
export function canMount(): boolean {
  if (process.platform !== "linux" || process.getuid?.() !== 0 || !existsSync("/dev/loop-control"))
    return false;
  try {
    execFileSync("mkfs.ext4", ["-V"], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

/** A small file system in a file. */
export class SmallDisk implements AsyncDisposable {
  readonly #folder: string = mkdtempSync(join(tmpdir(), "triad-disk-"));
  readonly path: string = join(this.#folder, "mounted");

  constructor(mebibytes: number) {
    const image = join(this.#folder, "disk.img");
    execFileSync("truncate", ["-s", `${mebibytes}M`, image]);
    execFileSync("mkfs.ext4", ["-q", "-m", "0", image]);
    mkdirSync(this.path);
    execFileSync("mount", ["-o", "loop", image, this.path]);
  }

  /**
   * Fails if a process goes on using the disk. One that is just ending gets time to close its
   * files.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    await eventually("the small disk is unmounted", () =>
      execFileSync("umount", [this.path], { stdio: "pipe" }),
    );
    rmSync(this.#folder, { recursive: true });
  }
}
