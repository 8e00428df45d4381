/**
 * Work: the rules for payments cost other tools nothing. What is wanted twice is made twice, or the
 * model is told. No call is left out or repeated, and nobody is asked, without a reason.
 */
import type { Play } from "../play.ts";
import { findDisruption, hasChatAgent } from "../script/story.ts";
import { stands, type Try } from "../world/bank.ts";
import type { ModelRequest, SimulatedModel, ToolCall } from "../world/model.ts";
import { listResults, tellsOfReusedResult, tellsOfSharedKey, tellsOfTimeout } from "./reading.ts";

export function checkWork(play: Play): void {
  const results = readOwnResults(play);
  checkSecondOrders(play, results);
  checkStops(play);

  // A crash is a reason for all of these.
  if (findDisruption(play.story) !== undefined) return;
  checkQuestions(play);
  const tries = Map.groupBy(
    play.world.bank.ledger.flatMap((payment) => payment.tries),
    ({ call }) => call,
  );
  for (const [call, result] of results) checkTries(play, call, result, tries.get(call) ?? []);
}

/** What the model of each call's own task has first read of it. */
function readOwnResults({ world: { model } }: Play): ReadonlyMap<ToolCall, string> {
  const results = new Map<ToolCall, string>();
  for (const request of model.requests) {
    for (const { call, text } of listResults(model, request)) {
      if (call.task === request.task && !results.has(call)) results.set(call, text);
    }
  }
  return results;
}

function checkSecondOrders(play: Play, results: ReadonlyMap<ToolCall, string>): void {
  const { story, world, trace } = play;
  for (const { call: first, task, tries, receipt, traits, isConfirmedByHand } of world.bank
    .ledger) {
    if (isConfirmedByHand) continue;
    for (const { call, at } of tries.filter((one) => one.call.order !== first.order)) {
      // The repeats of equal orders may swap their keys. Each order then has its payment.
      if (world.bank.ledger.some((own) => own.call.order === call.order && stands(own, at)))
        continue;
      const firstOfTask = tries.find((one) => one.call.task === call.task)?.call;
      const isWantedOnce =
        [call, world.model.calls.get(call.order) ?? call].some((one) =>
          isRegenerated(world.model, first, one),
        ) ||
        (call.order === firstOfTask?.order && isEarlierInRegenerated(world.model, first, call)) ||
        isEdited(play, first, call) ||
        isCutOffUnseen(play, task, first, call);
      // A chat agent's model gets no note about the key of an inner tool.
      const mayLackNote = hasChatAgent(story) && traits.isNested;
      if (mayLackNote && isWantedOnce) continue;
      const result = results.get(call) ?? "";
      const earlier = tries.filter((one) => one.at < at).map((one) => one.call);
      const isTold =
        tellsOfSharedKey(result) || (mayLackNote && wasWarned(play, call, earlier, results));
      if (result.includes(receipt) && !isTold && !(traits.once && tellsOfReusedResult(result))) {
        trace.fail("work/second-order-swallowed", `${call.id} reads ${result.slice(0, 200)}`);
      }
    }
  }
}

/**
 * Without a note in the result, the error of an earlier call must say that the key is
 * shared. Only a later task reads the error of an interrupted call.
 */
function wasWarned(
  { world: { model } }: Play,
  call: ToolCall,
  earlier: readonly ToolCall[],
  ownResults: ReadonlyMap<ToolCall, string>,
): boolean {
  const request = findRequest(model, call);
  const history = (request === undefined ? [] : listResults(model, request))
    .filter((result) => earlier.includes(result.call))
    .map(({ text }) => text);
  return [...history, ...earlier.map((one) => ownResults.get(one) ?? "")].some(tellsOfSharedKey);
}

const findRequest = ({ requests }: SimulatedModel, call: ToolCall): ModelRequest | undefined =>
  requests.find(({ move }) => move.calls?.some(({ id }) => id === call.id));

/** The later call is for an edit, which has taken the first one's message out of the chat. */
function isEdited({ story, world }: Play, first: ToolCall, later: ToolCall): boolean {
  const isEdit = story.actions.some((one) => one.do === "edit" && later.input.includes(one.job.id));
  return isEdit && findRequest(world.model, later)?.text.includes(first.input) === false;
}

/**
 * The user's next message has interrupted the first call, which the page never got. Only with its key
 * does the chat show every payment that is made.
 */
function isCutOffUnseen(
  { story, world, tasks }: Play,
  firstTask: string,
  first: ToolCall,
  later: ToolCall,
): boolean {
  const row = tasks.known.get(firstTask);
  const request = findRequest(world.model, later);
  const isUnseen =
    request !== undefined && !listResults(world.model, request).some(({ call }) => call === first);
  return story.interrupts === true && row?.error?.code === "TRIAD_INTERRUPTED" && isUnseen;
}

/**
 * Another task has played the same round of the same message, which the user has sent once. A repeat
 * stands for the call that the script has wanted.
 */
function isRegenerated(model: SimulatedModel, first: ToolCall, later: ToolCall): boolean {
  const [firstRound, laterRound] = [first, later].map(
    (call) => findRequest(model, call)?.move.content,
  );
  return first.task !== later.task && first.input === later.input && firstRound === laterRound;
}

/**
 * Another task answers the same message again, and has not reached the first call's round. Equal
 * calls can't be told apart, so an earlier one may be the repeat. That holds for one call only.
 */
function isEarlierInRegenerated(model: SimulatedModel, first: ToolCall, later: ToolCall): boolean {
  const firstRound = findRequest(model, first)?.move.content ?? "";
  const job = /^\[job\d+ /.exec(firstRound)?.[0];
  const request = findRequest(model, later);
  return (
    first.task !== later.task &&
    first.input === later.input &&
    job !== undefined &&
    request?.move.content?.startsWith(job) === true &&
    !request.text.includes(firstRound)
  );
}

/** A task stops only for an edit of the story, or for a question whose text has changed. */
function checkStops({ stops, story, trace }: Play): void {
  const mayStop = Object.values(story.tools).some(
    ({ edit, priceRises }) => priceRises || (edit && edit !== "patched"),
  );
  if (!mayStop && stops.length > 0) trace.fail("work/needless-stop", stops[0]?.question ?? "");
}

function checkQuestions(play: Play): void {
  const { doubts, story, world, trace } = play;
  for (const { name, row, detached, error } of doubts) {
    const { bank, reportsErrors, isSlow } = story.tools[/pay\d+/.exec(name)?.[0] ?? ""] ?? {};
    // The end of its task, or its time limit, may have cut the call off before the refusal.
    const mayBeCutOff =
      row.undoing !== undefined ||
      (detached && error === undefined) ||
      play.wasRetried(row.task) ||
      isSlow;
    if (bank === "refuses" && reportsErrors && !mayBeCutOff && !world.hasLateReport) {
      trace.fail("work/asked-about-refusal", name);
    }
  }
}

function checkTries(play: Play, call: ToolCall, result: string, tries: readonly Try[]): void {
  const { bank, isSlow, readOnly, ignoresSignal } = play.story.tools[call.tool] ?? {};
  if (readOnly && ignoresSignal && tellsOfTimeout(result) && tries.length < 2) {
    play.trace.fail("work/stuck-request-not-repeated", call.id);
  }

  const hasFault = bank !== undefined || isSlow || play.wasRetried(call.task);
  // If one lookup runs again for its cart, those that have built on its sources do too.
  const tools = Object.values(play.story.tools);
  const mayCollide = readOnly && tools.some((tool) => tool.readOnly && tool.setsFacts);
  if (tries.length > 1 && !hasFault && !mayCollide) play.trace.fail("work/call-repeated", call.id);
}
