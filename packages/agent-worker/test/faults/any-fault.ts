import fc from "fast-check";
import type { Fault } from "./simulated-services.ts";

/** Few of the 200 have a meaning, so those are drawn more often. */
const anyStatus = fc.oneof(
  fc.integer({ min: 400, max: 599 }),
  fc.constantFrom(400, 401, 403, 404, 413, 429, 500, 503),
);

/** A failure of a model whose words mean nothing. */
export const anyFault: fc.Arbitrary<Fault> = fc.oneof(
  { weight: 5, arbitrary: anyStatus },
  {
    weight: 3,
    arbitrary: fc.record({
      code: fc.oneof(anyStatus, fc.constantFrom("teapot", "abort")),
      afterText: fc.boolean(),
    }),
  },
  { weight: 1, arbitrary: fc.constantFrom("unreachable", "breaks") },
);
