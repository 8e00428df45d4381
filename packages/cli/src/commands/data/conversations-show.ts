/**
 * `triad conversations show`: prints the transcript and the facts. With --verify it also checks the
 * hash chain, and exits with 1 if the chain is broken.
 */
import {
  CLUSTER_VOICE,
  describeRound,
  getRoundMessages,
  roundLine,
  type TranscriptEvent,
  TriadError,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { parseIntegerInRange } from "../../settings/values.ts";
import { EXIT, type ExitCode } from "../../terminal/exit-code.ts";
import { data, json, note, styled, table } from "../../terminal/output.ts";

/** Enough characters of a hash for people to compare. */
const HASH_SHOWN = 12;
const LAST_MAX = 1_000_000;

function eventCells(event: TranscriptEvent, by: string): readonly string[] {
  const { type, text } = event;
  if (type !== "round")
    return [type === "observed" && by === CLUSTER_VOICE ? "note" : type, by, text];
  const round = describeRound(getRoundMessages(event));
  return [round.isSummary ? "summary" : type, by, roundLine(round)];
}

export async function runConversationsShow(
  id: string,
  flags: ClusterFlags & {
    readonly verify?: boolean;
    readonly last?: string;
    readonly json?: boolean;
  },
): Promise<number> {
  const last = flags.last === undefined ? undefined : parseIntegerInRange(flags.last, 1, LAST_MAX);
  if (last?.ok === false)
    throw new TriadError("TRIAD_USAGE", `conversations show: --last ${last.problem}`);
  const client = await connectCluster(flags);
  const conversation = await client.conversation(id, {
    verify: flags.verify === true,
    ...(last === undefined ? {} : { last: last.value }),
  });
  const code: ExitCode =
    flags.verify === true && conversation.verified !== true ? EXIT.failed : EXIT.done;
  if (code !== EXIT.done)
    note(
      `the hash chain of ${conversation.conversation} is broken: its transcript was changed after it was committed`,
    );
  if (flags.json === true) {
    json(conversation);
    return code;
  }
  const verified =
    flags.verify !== true
      ? ""
      : conversation.verified === true
        ? `  ${styled("green", "verified")}`
        : `  ${styled("red", "broken")}`;
  data(
    `${styled("bold", conversation.conversation)}  root ${conversation.root.slice(0, HASH_SHOWN)}${verified}`,
  );
  const { eventsLeftOut = 0 } = conversation;
  if (eventsLeftOut > 0)
    data(`\n${eventsLeftOut} earlier ${eventsLeftOut === 1 ? "event" : "events"} not shown`);
  if (conversation.events.length > 0) {
    const rows = conversation.events.map((e) => [
      e.seq,
      ...eventCells(e, conversation.callers?.[e.seq] ?? e.by),
      e.id.slice(0, HASH_SHOWN),
    ]);
    data(
      `\n${table(["SEQ", "EVENT", "BY", "TEXT", "HASH"], rows, { texts: ["TEXT"], optional: ["HASH"] })}`,
    );
  }
  const facts = Object.entries(conversation.facts).map(([name, value]) => [
    name,
    JSON.stringify(value),
  ]);
  if (facts.length > 0) data(`\n${table(["FACT", "VALUE"], facts, { texts: ["VALUE"] })}`);
  return code;
}
