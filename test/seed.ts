/**
 * Gives each property test without its own seed the same cases in every run.
 * `SEED=7 scripts/test tests` tries others.
 */
import "./original-fetch.ts";
import fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env["SEED"] ?? 1) });
