/** A row of the capability matrix follows a sudden change, unless one customer is behind it. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { learnAttempt, learnRating } from "../../src/rules/routing/matrix-learning.ts";
import {
  adaptToCustomer,
  estimateQuality,
  type MatrixRow,
} from "../../src/rules/routing/matrix-row.ts";
import { createStatistics } from "../../src/rules/routing/statistics.ts";

const EVE = 7;
const forCustomer = (customer: number) => ({ at: 1, customer, share: 1 });
const repeat = (count: number, customer: number): readonly number[] => Array(count).fill(customer);

/** @param serviceMs absent if the attempts fail */
function attempt(before: MatrixRow, customers: readonly number[], serviceMs?: number): MatrixRow {
  const measure = serviceMs === undefined ? undefined : { serviceMs, costUsd: serviceMs / 1e5 };
  return customers.reduce(
    (row, customer) => learnAttempt(row, forCustomer(customer), measure),
    before,
  );
}

const SETTLED = attempt(createStatistics(0.8), repeat(300, 1), 100);

it.each([[[2, 3, 4, 5]], [[2, 3, 2, 3]], [repeat(4, 0)], [repeat(4, 1)]])(
  "starts anew after four failures of several, anonymous or its only customers (%j)",
  (customers) => {
    expect(attempt(SETTLED, customers.slice(1)).done).toBeGreaterThan(0.97);
    expect(attempt(SETTLED, customers).done).toBe(0);
    expect(attempt(attempt(SETTLED, customers), customers, 100).done).toBeGreaterThan(0.75);
  },
);

it("counts one customer's failures only for itself, until it succeeds again", () => {
  const row = attempt(SETTLED, repeat(500, EVE));
  expect(adaptToCustomer(row, 1).done).toBeGreaterThan(0.97);
  expect(adaptToCustomer(row, EVE).done).toBeLessThan(0.2);
  expect(adaptToCustomer(attempt(row, [EVE], 100), EVE).done).toBeGreaterThan(0.97);
});

it("counts a bad rating for others only when a second customer gives one too", () => {
  const row = learnRating(SETTLED, forCustomer(EVE), 0);
  expect(estimateQuality(row, 1)).toBeCloseTo(0.8);
  expect(estimateQuality(row, EVE)).toBeCloseTo(0.71);
  expect(estimateQuality(learnRating(row, forCustomer(2), 0), 1)).toBeCloseTo(0.65);
});

it("stays good, whatever mix of failures, long tasks and bad ratings one customer sends", () => {
  const result = fc.oneof(
    fc.constantFrom("fails", "rates", "other"),
    fc.integer({ min: 100, max: 1e7 }),
  );
  const property = fc.property(fc.array(result, { minLength: 50, maxLength: 150 }), (results) => {
    let row = SETTLED;
    for (const one of results) {
      if (one === "rates") row = learnRating(row, forCustomer(EVE), 0);
      else if (one === "other") row = attempt(row, [1], 100);
      else row = attempt(row, [EVE], one === "fails" ? undefined : one);
    }
    expect(row.done).toBeGreaterThan(0.95);
    expect(row.quality).toBeGreaterThan(0.7);
    expect(row.latencyMs).toBeLessThan(105);
    expect(row.costUsd).toBeLessThan(0.00105);
  });
  fc.assert(property, { seed: 1 });
});
