/** The process behind a `Version`. Its argument is the folder that has the version's packages. */
import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import type { Program } from "../program.ts";
import { VirtualClock } from "./virtual-clock.ts";

const checkout = new URL("../../../packages/", import.meta.url).href;
const chosen = pathToFileURL(`${process.argv[2]}/packages/`).href;

// Whatever the programs import from the checkout's packages comes from the chosen version instead.
registerHooks({
  resolve(specifier, context, next) {
    const found = next(specifier, context);
    return { ...found, url: found.url.replace(checkout, chosen) };
  },
});

const clock = new VirtualClock();

const { traceProgram } = await import("./trace-program.ts");

process.on("message", async (message: Program | "defaults") => {
  process.send?.(message === "defaults" ? ["1.1"] : await traceProgram(message, clock));
});
