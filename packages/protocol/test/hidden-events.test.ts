/** Which events a task reads after a chat route has pruned the history. */
import { expect, test } from "vitest";
import {
  type EventRange,
  encodeMarker,
  omitHiddenEvents,
  type ReadingTask,
} from "../src/conversation/hidden-events.ts";

interface Event {
  readonly type: string;
  readonly task: string;
  readonly step: number;
  readonly messages?: string;
}

const opened = (task: string): Event => ({ type: "opened", task, step: 0 });
const round = (task: string): Event => ({ type: "round", task, step: 1 });
const marker = (task: string, range: EventRange): Event => ({
  type: "observed",
  task,
  step: 0,
  messages: encodeMarker([range]),
});

function listVisible(events: readonly Event[], reader: ReadingTask): readonly number[] {
  const numbered = events.map((event, i) => ({ ...event, seq: i + 1 }));
  return omitHiddenEvents(numbered, reader).map(({ seq }) => seq);
}

const STEERING: ReadingTask = { task: "b", steered: ["a"] };

test("a later history hides a steered task only from tasks that have not steered it", () => {
  const events = [opened("a"), round("a"), opened("b"), marker("c", [1, 3]), opened("c")];
  expect(listVisible(events, STEERING)).toEqual([1, 2, 3, 5]);
  expect(listVisible(events, { task: "b" })).toEqual([3, 5]);
  expect(listVisible(events, { task: "c" })).toEqual([5]);
});

test("what the route has dropped with the steering message stays hidden", () => {
  const events = [opened("a"), round("a"), marker("b", [2, 2]), opened("b")];
  expect(listVisible(events, STEERING)).toEqual([1, 4]);
  expect(listVisible([...events, marker("c", [1, 4]), opened("c")], STEERING)).toEqual([1, 4, 6]);
});

test("only the newest copy of a steered message is restored", () => {
  const events = [opened("a"), marker("b", [1, 1]), opened("a"), opened("b"), marker("c", [1, 4])];
  expect(listVisible(events, STEERING)).toEqual([3, 4]);
});
