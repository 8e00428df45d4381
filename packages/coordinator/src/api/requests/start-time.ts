/** Reads the `startAt` of a request. Only its result enters the log, so no rule parses a time. */
import { createRequire } from "node:module";
import { parseStart, type Start, type TimePorts } from "@triad/protocol/internal";

export { START_FORMS } from "@triad/protocol/internal";

const PORTS: TimePorts = {
  nowMs: () => Date.now(),
  loadChrono: () => createRequire(import.meta.url)("chrono-node/en"),
};

export const parseStartAt = (text: string): Start | undefined => parseStart(text, PORTS);
