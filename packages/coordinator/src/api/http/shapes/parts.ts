/** Small schemas that the response schemas of this folder share. */
import { eachLabel, type Json } from "@triad/protocol";
import { z } from "zod";

export const optional = <T extends z.ZodType>(type: T) => z.exactOptional(type);
export const whole = z.number().int().min(0);
export const json = z.unknown() as z.ZodType<Json>;
export const facts = z.record(z.string(), json);
/** A task's labels, as answers show them. */
export const labels = eachLabel((description) => optional(z.string()).describe(description));
export const time = z.string().describe("ISO 8601, by the leader's clock.");
