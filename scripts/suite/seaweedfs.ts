/** A real S3 server on loopback, with one empty bucket. conda-forge has it as `seaweedfs`. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually, freePorts } from "@triad/testkit";
import { type Counts, withScratch } from "./part.ts";

const SERVICES = ["master", "volume", "filer", "s3"];
/** Triad signs its requests. The test makes the bucket and lists it without a key. */
const IDENTITIES = [
  {
    name: "test",
    credentials: [{ accessKey: "test", secretKey: "test" }],
    actions: ["Read", "Write", "List"],
  },
  { name: "anonymous", actions: ["Admin", "Read", "List"] },
];

/** @param use gets the bucket's address */
export function withBucket(use: (address: string) => Promise<Counts>): Promise<Counts> {
  return withScratch(async (folder) => {
    const first = await freePorts(2 * SERVICES.length);
    const ports = SERVICES.flatMap((name, i) => [
      `-${name}.port=${first + i}`,
      `-${name}.port.grpc=${first + SERVICES.length + i}`,
    ]);
    const own = [
      "-ip=127.0.0.1",
      "-ip.bind=127.0.0.1",
      "-master.telemetry=false",
      "-s3.port.iceberg=0",
      "-master.volumeSizeLimitMB=256",
    ];
    const access = join(folder, "access.json");
    writeFileSync(access, JSON.stringify({ identities: IDENTITIES }));
    const weed = spawn(
      "weed",
      ["server", "-s3", `-s3.config=${access}`, `-dir=${folder}`, ...own, ...ports],
      { stdio: "ignore" },
    );
    await once(weed, "spawn");
    try {
      const address = `http://127.0.0.1:${first + SERVICES.indexOf("s3")}/files`;
      await eventually(
        "SeaweedFS makes a bucket",
        async () => (await fetch(address, { method: "PUT" })).ok,
      );
      return await use(address);
    } finally {
      if (weed.kill("SIGKILL")) await once(weed, "exit");
    }
  });
}
