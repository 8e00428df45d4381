/** The types of a project's facts and secrets, for the compiler and for editors. */
import type { Json } from "../text/json.ts";

/**
 * Declare `facts` and `runtimeContext` once, and the compiler checks your tools, instructions and
 * chat routes. Nothing checks the values at run time.
 *
 * ```ts
 * declare module "triad" {
 *   interface ProjectTypes {
 *     facts: { plan?: "free" | "pro" };
 *     runtimeContext: { token: string };
 *   }
 * }
 * ```
 */
// biome-ignore lint/suspicious/noEmptyInterface: programs add their types
export interface ProjectTypes {}

export type DeclaredFacts = ProjectTypes extends { facts: infer Facts }
  ? Facts
  : Record<string, Json>;

/** The facts that a step or a route sets. `null` removes one. */
export type FactChanges<Otherwise> = ProjectTypes extends { facts: infer Facts }
  ? { readonly [Name in keyof Facts]?: Facts[Name] | null | undefined }
  : Otherwise;

export type DeclaredContext<Otherwise = Readonly<Record<string, Json>>> = ProjectTypes extends {
  runtimeContext: infer Context;
}
  ? Readonly<Context>
  : Otherwise;
