/**
 * The changes since the previous release that are meant to reach all teams. An entry names the kind
 * of call, what the release did, and what happens now, so that it hides no other difference.
 */
import { type Correction, compareRuns } from "./compare.ts";
import {
  contains,
  faultOf,
  findCall,
  findEdit,
  isCall,
  isInnerCall,
  listQuestions,
  listRequests,
  nodesOf,
  stopsNext,
  toCallName,
} from "./evidence.ts";
import type { Trace } from "./trace.ts";

const STOPS = "now stop instead of repeating a write";

export const CORRECTIONS: readonly Correction[] = [
  {
    name: "a renamed write stops its task, instead of running again",
    upgrading: STOPS,
    changes: "rest of the run",
    explains(difference, runs) {
      const writes = listRequests(difference, runs).filter(
        ({ name }) => findCall(runs.program, name)?.options.readOnly !== true,
      );
      const isNewStop = stopsNext(runs.after, difference) && !stopsNext(runs.before, difference);
      const isRenamed = findEdit(difference, runs)?.endsWith(" names") === true;
      return isRenamed && writes.length > 0 && isNewStop;
    },
  },
  {
    name: "an edit that stops nothing causes a dry run, which calls nothing",
    upgrading: STOPS,
    changes: "rest of the run",
    explains(difference, runs) {
      const { index } = difference;
      const { kind, value } = runs.after[index] ?? {};
      if (findEdit(difference, runs) === undefined || kind !== "result" || value !== null)
        return false;
      const withoutCode = (trace: Trace): Trace =>
        trace.filter((one, i) => i < index || (one.kind !== "result" && one.name !== "caught"));
      const rest = { ...runs, before: withoutCode(runs.before), after: withoutCode(runs.after) };
      return compareRuns(rest, CORRECTIONS).difference === undefined;
    },
  },
  {
    name: "the begun call of a removed tool is no longer reported as not made",
    upgrading: "The unfinished call of a removed tool has an unknown outcome",
    changes: "rest of the run",
    explains: (difference, runs) =>
      findEdit(difference, runs) === "tool names" &&
      contains(runs.before[difference.index], "there is no tool") &&
      !stopsNext(runs.after, difference),
  },
  {
    name: "the key of an inner tool depends on its `id`",
    upgrading: "a tool's `id` now identifies its call and its key",
    changes: "value",
    explains({ index, path }, { program, before }) {
      const name = before[index]?.name;
      // The keys of the calls inside such a tool are derived from its key.
      const withId = nodesOf(program)
        .filter(isCall)
        .filter((call) => call.options.id !== undefined && isInnerCall(program, call.name));
      return path === "request.key" && contains(withId, `"name":"${name}"`);
    },
  },
  {
    name: "an inner tool with an unknown outcome throws its recorded message",
    upgrading: "an error has its recorded message",
    changes: "rest of the run",
    explains: (difference, runs) =>
      listRequests(difference, runs).some(({ name }) => isInnerCall(runs.program, name)) &&
      String(difference.after).startsWith("OutcomeUnknown") &&
      contains(runs.before[difference.index], "The outcome is unknown"),
  },
  {
    name: "a recorded `Response` keeps its status",
    upgrading: "now has `ok`, `status` and `statusText`",
    changes: "value",
    explains({ path, before, after }, { program }) {
      if (!nodesOf(program).some((node) => isCall(node) && node.returns === "Response"))
        return false;
      // A step shows the digest of its model's request.
      if (/^step\..*\.output\.request$/.test(path)) return true;
      if (before === undefined) return /\.(?:ok|status|statusText)$/.test(path);
      const fields = /\\*"ok\\*":true,\\*"status\\*":201,\\*"statusText\\*":\\*"\\*"/g;
      return String(after).replaceAll(fields, "") === before;
    },
  },
  {
    name: 'the undo of an "ask" call gets one try',
    upgrading: "Its undo now gets one try",
    changes: "rest of the run",
    explains(difference, runs) {
      const { kind, name = "" } = runs.before[difference.index] ?? {};
      const call = findCall(runs.program, /^undo-(.+)/.exec(name)?.[1]);
      const lastTry = listRequests(difference, runs).findLast((one) => one.name === name);
      const isRetry = kind === "request" && faultOf(lastTry) !== undefined;
      return difference.path === "" && isRetry && call?.options.onDoubt === "ask";
    },
  },
  {
    name: 'the question about an "ask" call outlives its task',
    upgrading: "stays in the inbox after its task has ended",
    changes: "rest of the run",
    explains({ path, before, after }, { program }) {
      const { name = "", question } = Object(after).waiting ?? {};
      const call = findCall(program, toCallName(name));
      const isNew = path.startsWith("inbox.questions[") && before === undefined;
      return isNew && question === undefined && call?.options.onDoubt === "ask";
    },
  },
  {
    name: 'before "1.0", an operator is asked about an "ask" call that 0.9.0 retried',
    upgrading: "a 429 or a refused connection",
    changes: "rest of the run",
    explains(difference, runs) {
      const { defaults } = runs.program;
      // If the code did not catch the error, 1.0.0 asked too, but only in the next attempt.
      if (defaults === "1.0" || !/^$|\.attempt$/.test(difference.path)) return false;
      const questions = listQuestions(runs.after);
      return listRequests(difference, runs).some((request) => {
        const { onDoubt, retry } = findCall(runs.program, request.name)?.options ?? {};
        const hadRetries = defaults === "0.9" || retry !== undefined;
        const isAsked = questions.some(({ name }) => toCallName(name) === request.name);
        const isRejected = /^(?:4\d\d|503|connection refused)$/.test(String(faultOf(request)));
        return onDoubt === "ask" && hadRetries && isRejected && isAsked;
      });
    },
  },
  {
    name: 'before "1.0", a transfer keeps the submitted input',
    upgrading: "transfer keeps the submitted input",
    changes: "rest of the run",
    explains({ index, path, after }, runs) {
      const [, tool = ""] = /^model\.tools\[(\d+)\]\.inputSchema\.properties\./.exec(path) ?? [];
      const { name = "" } = Object(runs.before[index]?.value).tools?.[tool] ?? {};
      return runs.program.defaults !== "1.0" && name.startsWith("transfer_to_") && !after;
    },
  },
  {
    name: "the retry of an undone task does not rerun a tool that waited and then failed",
    upgrading: "no longer reruns a tool that waited",
    changes: "rest of the run",
    explains({ index, path, before, after }, runs) {
      if (!/^reply\.toolCalls\[\d+\]$/.test(path) || after !== undefined) return false;
      const { name } = Object(before);
      const toolCalls: readonly object[] = Object(runs.after[index]?.value).toolCalls;
      const lastRun = toolCalls.findLast((one) => Object(one).name === name) ?? {};
      const isRetried = runs.before
        .slice(0, index)
        .some((one) => one.kind === "action" && one.name === "retry");
      const call = findCall(runs.program, name);
      const waits =
        call?.kind === "tool" && call.body.some(({ kind }) => kind === "ask" || kind === "signal");
      return isRetried && "error" in lastRun && waits && call.undo !== undefined;
    },
  },
];
