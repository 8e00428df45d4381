/**
 * The inbox: all open questions by their deadlines, to be answered one after the other.
 *
 * - I1: Only the user changes which question is shown, by choosing another one or by answering.
 *   Live updates change only the list beside it.
 * - I2: A new question gets the focus itself, never one of its answers. So a key that is pressed
 *   twice answers only once.
 */
import { labelInput, summarizeJson } from "@triad/protocol/internal";
import { limits, type OpenQuestion, type QuestionList } from "@triad/protocol/words";
import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { plural, whole } from "../format.ts";
import { questionChanges, urgent } from "../open-questions.ts";
import { Empty } from "../parts/controls/states.tsx";
import { NoticeSwitch } from "../parts/frame/notices.tsx";
import { useAnswer } from "../parts/hooks/use-answer.ts";
import { useKeys } from "../parts/hooks/use-keys.ts";
import type { Sent } from "../parts/hooks/use-sending.ts";
import { Answered } from "../parts/questions/answered.tsx";
import { Question, refusalOf } from "../parts/questions/question.tsx";
import { QuestionContext } from "../parts/questions/question-context.tsx";
import { Name, nameOf, toQuestionProps } from "../parts/questions/questions.tsx";
import { Due } from "../parts/values/ago.tsx";
import { Shape } from "../parts/values/status.tsx";
import { summarizeQuestion } from "../question-text.ts";
import { useMay } from "../reader.ts";
import { hrefs, withQuery } from "../route.ts";
import { useStore } from "../store.ts";

const PAGE = 50;
/** More questions are read when fewer than these are left below the chosen one. */
const AHEAD = 10;
const RECEIPTS_SHOWN = 5;
const TITLE_LENGTH = 160;

/** What became of an answer of this reader. */
interface Receipt {
  readonly asked: OpenQuestion;
  readonly sent: Sent;
}

function Receipts({ of: receipts }: { readonly of: readonly Receipt[] }) {
  return (
    <div role="log" aria-label="Your last answers" class="receipts">
      {receipts.slice(0, RECEIPTS_SHOWN).map(({ asked, sent }, i) => (
        <p key={receipts.length - i}>
          <Shape tone={sent.state === "stored" ? "ok" : "bad"} />{" "}
          {sent.state === "stored" ? (
            <>
              Answered: <bdi>{sent.said}</bdi>
            </>
          ) : sent.state === "refused" ? (
            refusalOf(sent.said, sent.error)
          ) : null}
          <a class="one-line" href={hrefs.conversation(asked.conversation, asked.task)}>
            <bdi>{summarizeJson(labelInput(asked)) || asked.task}</bdi>
          </a>
        </p>
      ))}
    </div>
  );
}

interface ListProps {
  readonly open: readonly OpenQuestion[];
  readonly at: number;
  readonly choose: (asked: OpenQuestion) => void;
}

function List({ open, at, choose }: ListProps) {
  const box = useRef<HTMLOListElement>(null);
  const chosen = open[at];
  // Only the list scrolls. On a phone it lies below the question, which must stay in sight.
  useEffect(() => {
    const [list, row] = [
      box.current,
      box.current?.querySelector<HTMLElement>("[aria-current=true]"),
    ];
    if (list && row)
      list.scrollTop = Math.min(
        row.offsetTop,
        Math.max(list.scrollTop, row.offsetTop + row.offsetHeight - list.clientHeight),
      );
  }, [chosen && nameOf(chosen)]);
  return (
    <ol ref={box} class="inbox-list" aria-label="Open questions">
      {open.map((asked, i) => (
        <li key={nameOf(asked)}>
          <button type="button" aria-current={i === at} onClick={() => choose(asked)}>
            <strong dir="auto">{summarizeQuestion(asked.waiting).slice(0, TITLE_LENGTH)}</strong>
            <span class="one-line quiet">
              {asked.waiting.agent} · <bdi>{summarizeJson(labelInput(asked)) || asked.task}</bdi>
            </span>
            <Due at={asked.dueAt} />
          </button>
        </li>
      ))}
    </ol>
  );
}

/** Keeps track of the question that is shown, which only the user changes (I1). */
function useChoice(questions: readonly OpenQuestion[]) {
  const [chosen, choose] = useState<OpenQuestion>();
  const [receipts, setReceipts] = useState<readonly Receipt[]>([]);
  const answered = new Set(
    receipts.flatMap(({ asked, sent }) => (sent.state === "stored" ? [nameOf(asked)] : [])),
  );
  const open = questions.filter((one) => !answered.has(nameOf(one)));
  /** Where the chosen question was last. Its successor stands there once it is gone. */
  const position = useRef(0);
  const successor = open[position.current] ?? open[0];
  const shown = chosen === undefined || answered.has(nameOf(chosen)) ? successor : chosen;
  useLayoutEffect(() => choose(shown), [shown]);
  const at = shown === undefined ? -1 : open.findIndex((one) => nameOf(one) === nameOf(shown));
  if (at >= 0) position.current = at;
  const note = (receipt: Receipt): void => setReceipts((before) => [receipt, ...before]);
  return {
    open,
    shown,
    at,
    choose,
    receipts,
    note,
    previous: open[position.current - 1],
    next: at < 0 ? successor : open[at + 1],
  };
}

/** Focuses a new question (I2), unless the user is typing elsewhere or choosing a filter. */
function useFocus(
  card: RefObject<HTMLElement | null>,
  name: string | undefined,
): (event: KeyboardEvent) => void {
  const focus = (): void => card.current?.querySelector<HTMLElement>(".question")?.focus();
  useLayoutEffect(() => {
    if (!document.activeElement?.matches("input:not([type=checkbox]), select")) focus();
  }, [name]);
  useKeys((key) => {
    if (key === "e")
      return () => card.current?.querySelector<HTMLElement>("[data-change]")?.click();
    if (!/^[1-9]$/.test(key)) return undefined;
    return () =>
      card.current
        ?.querySelectorAll<HTMLElement>(".aimed :is(button, input, select, textarea)")
        [Number(key) - 1]?.focus();
  });
  return ({ key }) => {
    if (key === "Escape") focus();
  };
}

function Inbox({
  list,
  readMore,
}: {
  readonly list: QuestionList;
  readonly readMore: (() => void) | undefined;
}) {
  const {
    open,
    shown: current,
    at: index,
    choose,
    receipts,
    note: addReceipt,
    previous,
    next,
  } = useChoice(list.questions);
  const card = useRef<HTMLElement>(null);
  const handleEscape = useFocus(card, current && nameOf(current));
  const mayAnswer = useMay("answer");
  const unloadedCount = list.total - list.questions.length;
  useKeys((key) =>
    key === "j"
      ? () => choose(next ?? current)
      : key === "k"
        ? () => choose(previous ?? current)
        : undefined,
  );
  useEffect(() => {
    if (unloadedCount > 0 && index >= open.length - AHEAD) readMore?.();
  }, [index]);
  return (
    <div class="inbox">
      <section ref={card} aria-label="The chosen question" onKeyDown={handleEscape}>
        {current === undefined ? (
          <Empty title="No open questions" />
        ) : (
          <>
            <p class="field-line">
              <button
                type="button"
                disabled={previous === undefined}
                onClick={() => choose(previous)}
              >
                Previous
              </button>
              <button type="button" disabled={next === undefined} onClick={() => choose(next)}>
                Next
              </button>
              <span class="quiet">
                {index < 0
                  ? plural(open.length + unloadedCount, "open question")
                  : `${whole(index + 1)} of ${whole(open.length + unloadedCount)}`}
              </span>
            </p>
            <Question
              key={nameOf(current)}
              {...toQuestionProps(current)}
              name={nameOf(current)}
              isListed={index >= 0}
              onSent={(sent) => addReceipt({ asked: current, sent })}
            />
            {mayAnswer ? (
              <p class="quiet only-wide keys-line">
                <kbd>j</kbd> <kbd>k</kbd> next, previous · <kbd>1</kbd> … <kbd>9</kbd> go to an
                answer · <kbd>Enter</kbd> send it · <kbd>e</kbd> change arguments
              </p>
            ) : null}
          </>
        )}
        <Receipts of={receipts} />
      </section>
      {current === undefined ? null : (
        <section aria-labelledby="context">
          <h2 id="context">Conversation and facts</h2>
          <QuestionContext conversation={current.conversation} />
        </section>
      )}
      {open.length === 0 ? null : (
        <div>
          <List open={open} at={index} choose={choose} />
          {unloadedCount <= 0 ? null : (
            <p class="quiet field-line">
              {plural(unloadedCount, "less urgent question")}{" "}
              {readMore === undefined ? (
                "will move up as these are answered."
              ) : (
                <button type="button" onClick={readMore}>
                  Show more
                </button>
              )}
            </p>
          )}
        </div>
      )}
    </div>
  );
}

function InboxLoader({ agent }: { readonly agent: string }) {
  const [limit, setLimit] = useState(PAGE);
  const answer = useAnswer<QuestionList>(
    withQuery("/v1/questions", { agent, limit }),
    useStore(questionChanges),
  );
  // The shorter list stays while the longer one is read.
  const lastList = useRef<QuestionList | undefined>(undefined);
  lastList.current = answer.value ?? lastList.current;
  const limitMax = limits.QUESTIONS_LISTED_MAX;
  const readMore = (): void =>
    setLimit(Math.max(limit, Math.min(limitMax, 2 * (lastList.current?.questions.length ?? 0))));
  return (
    <Answered answer={{ ...answer, value: lastList.current }} what="questions">
      {(list) => <Inbox list={list} readMore={limit < limitMax ? readMore : undefined} />}
    </Answered>
  );
}

export function InboxView({ agent }: { readonly agent: string }) {
  const { agents, total } = useStore(urgent);
  const isMissing = agent !== "" && !agents.some((one) => one.agent === agent);
  return (
    <div class="stack is-tight">
      <div class="filters">
        <h1>Inbox</h1>
        <select
          aria-label="Agent"
          value={agent}
          onChange={(event) => location.replace(hrefs.inbox(event.currentTarget.value))}
        >
          <option value="">every agent ({whole(total)})</option>
          {[...agents, ...(isMissing ? [{ agent, questions: 0 }] : [])].map((one) => (
            <option key={one.agent} value={one.agent}>
              {one.agent} ({whole(one.questions)})
            </option>
          ))}
        </select>
        {useMay("answer") ? <Name /> : null}
        <NoticeSwitch />
      </div>
      <InboxLoader key={agent} agent={agent} />
    </div>
  );
}
