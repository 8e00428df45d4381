/** Ports for the servers of tests. */
import { expect, it, onTestFinished, vi } from "vitest";
import { freePorts } from "../src/free-ports.ts";

it("gives no port out twice, although the same place is drawn and nobody listens there yet", async () => {
  const random = vi.spyOn(Math, "random").mockReturnValueOnce(0.5).mockReturnValueOnce(0.5);
  onTestFinished(() => random.mockRestore());
  const [first, second] = [await freePorts(3), await freePorts(3)];
  expect(Math.abs(first - second)).toBeGreaterThanOrEqual(3);
});
