/** The arguments of `bench scale`. */
import { accessSync, constants } from "node:fs";
import { dirname } from "node:path";
import { parseArgs } from "node:util";
import { z } from "zod";
import { checkProject } from "../agents/triad-files.ts";

const DEFAULT_PARTS = ["curves", "overload", "cells"] as const;

const positive = z.coerce.number<string>().positive();
const schema = z.object({
  parts: z.array(z.enum([...DEFAULT_PARTS, "messages"])),
  workers: z
    .string()
    .transform((list) => list.split(","))
    .pipe(z.array(positive.int().max(64)))
    .default([1, 2, 4, 8]),
  share: positive.max(1).default(0.05),
  "coordinator-share": positive.max(1).default(0.12),
  "leader-share": positive.max(1).default(0.07),
  seconds: positive.default(15),
  repeats: positive.int().default(3),
  warm: positive.int().default(400),
  package: z.array(z.string().transform(checkProject)).default([]),
  json: z.string().optional(),
  svg: z.string().optional(),
});

export type ScaleOptions = z.infer<typeof schema>;

export function readScaleOptions(): ScaleOptions {
  const flags = Object.keys(schema.shape).filter((name) => name !== "parts");
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: Object.fromEntries(
      flags.map((name) => [name, { type: "string" as const, multiple: name === "package" }]),
    ),
  });
  const parts = positionals.length > 0 ? positionals : DEFAULT_PARTS;
  const { data, error } = schema.safeParse({ ...values, parts });
  if (error !== undefined) {
    throw new Error(z.prettifyError(error));
  }
  if (data.parts.some((part) => part !== "messages") && data.package.length > 1) {
    throw new Error("only the part `messages` takes more than one --package");
  }
  for (const file of [data.json, data.svg].filter((one) => one !== undefined)) {
    accessSync(dirname(file), constants.W_OK);
  }
  return data;
}
