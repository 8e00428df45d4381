/** Converts a file in a subprocess, so that no file can stall or crash a worker. */

import { DOCUMENT_PACKAGES } from "@triad/protocol/internal";
import { CONVERSION, type Conversion, type Converted, isHeic } from "../files/conversion.ts";
import { installCommand, locatePackages } from "../subprocess/optional-packages.ts";
import { beside, JobQueue } from "../subprocess/subprocess.ts";
import { describeMissingPackages } from "./unreadable.ts";

const queue = new JobQueue(2);

export async function convert(job: Conversion): Promise<Converted> {
  const needed =
    job.of !== "picture"
      ? DOCUMENT_PACKAGES
      : isHeic(job.bytes)
        ? (["sharp", "heic-decode"] as const)
        : (["sharp"] as const);
  const packages = locatePackages(needed);
  const install = installCommand(needed, packages);
  if (install !== undefined)
    return { kind: "none", why: describeMissingPackages(install), install };
  const { timeMs, memoryMib } = CONVERSION;
  const end = await queue.run<Converted>({
    main: beside(import.meta.url, "convert-main"),
    job,
    limits: { timeMs, memoryMib },
    packages,
  });
  return "result" in end ? end.result : { kind: "none", why: `its conversion ${end.stopped}` };
}
