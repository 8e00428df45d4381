import { errors } from "@nats-io/transport-node";
import { expect, it } from "vitest";
import { getRequestFailure, isUnanswered } from "../src/nats/request-failure.ts";

const noResponders = new errors.NoRespondersError("subject");

it.for([
  [noResponders, "noResponder", true],
  [new errors.RequestError("", { cause: noResponders }), "noResponder", true],
  [new errors.RequestError("", { cause: new errors.ClosedConnectionError() }), "silent", true],
  [new errors.TimeoutError(), "silent", true],
  [new errors.ClosedConnectionError(), "disconnected", false],
  [new errors.DrainingConnectionError(), "disconnected", false],
  [new errors.InvalidSubjectError("subject"), undefined, false],
  ["TimeoutError", undefined, false],
] as const)("knows the NATS client's error %s", ([error, failure, unanswered]) => {
  expect([getRequestFailure(error), isUnanswered(error)]).toEqual([failure, unanswered]);
});
