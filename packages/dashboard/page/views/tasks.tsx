/**
 * The task list. It handles thousands of tasks: it draws only visible rows, reads page by page, and
 * updates without moving rows under the mouse.
 */
import { isRetriedCall, labelInput, summarizeJson } from "@triad/protocol/internal";
import {
  type AgentView,
  describeFailedCall,
  type FailedCallView,
  findFailedCall,
  RATING_SCORE,
  TASK_STATUSES,
  type TaskRow,
  type TaskView,
} from "@triad/protocol/words";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { costWords, duration, plural, whole } from "../format.ts";
import { Columns } from "../parts/charts/columns.tsx";
import { Empty, Failed, Loading } from "../parts/controls/states.tsx";
import { useAnswer } from "../parts/hooks/use-answer.ts";
import { useKeys } from "../parts/hooks/use-keys.ts";
import { GoesOn, SUBAGENT_ASKS } from "../parts/tasks/goes-on.tsx";
import { Ago } from "../parts/values/ago.tsx";
import { Id } from "../parts/values/copy-id.tsx";
import { getFailedCallClass, Shape, TaskStatus, toneOf } from "../parts/values/status.tsx";
import { summarizeQuestion } from "../question-text.ts";
import { useMay, useSeesAll } from "../reader.ts";
import { hrefs, parseRoute } from "../route.ts";
import { type Filter, LOW_SCORE, listsSubagents, showNewTasks } from "../task-rows.ts";
import { AllMatching } from "../tasks/all-matching.tsx";
import { ORDERS, parseOrder, RANKED_MAX } from "../tasks/ranking.ts";
import { SPANS } from "../tasks/task-query.ts";
import { type Position, useRows } from "../tasks/use-rows.ts";
import { windowOf } from "../virtual-rows.ts";

/** The next page is read when fewer rows than this are left below. */
const ROWS_AHEAD = 30;
/** The address is updated when nothing was typed for this long. */
const TYPING_MS = 250;
/** Below this width a row has two lines. The stylesheet has the same limit. */
const NARROW = "(max-width: 720px)";
const NOTE_LENGTH = 200;
const ROW_HEIGHT = { wide: 45, narrow: 82 } as const;

/**
 * The filter's text while it is typed. The address is updated when typing pauses, and other changes
 * of the address are taken over.
 */
function useDebouncedSearch(filter: Filter, updateFilter: (change: Partial<Filter>) => void) {
  const [text, setText] = useState(filter.q);
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined);
  const latest = useRef(updateFilter);
  latest.current = updateFilter;
  useEffect(() => {
    // Does not replace the text while someone types, or only because the address drops a trailing
    // space.
    if (timer.current === undefined)
      setText((before) => (before.trim() === filter.q ? before : filter.q));
  }, [filter.q]);
  useEffect(() => () => clearTimeout(timer.current), []);
  const type = (event: Event): void => {
    const { value } = event.currentTarget as HTMLInputElement;
    setText(value);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      timer.current = undefined;
      // The reader may have left the list meanwhile and must not be brought back. The address
      // already shows that.
      if (parseRoute(location.hash).view === "tasks") latest.current({ q: value.trim() });
    }, TYPING_MS);
  };
  return { text, type };
}

/** Agents offered in the filter. In a larger team, the others can be found in the agents' view. */
const AGENTS_MAX = 200;

/**
 * The filter for a low rating. A link from the table of scores may select another score instead.
 */
function LowScoreFilter({
  low,
  choose,
}: {
  readonly low: string | undefined;
  readonly choose: (low: string | undefined) => void;
}) {
  const isOn = low !== undefined;
  return (
    <label class={`chip ${isOn ? "is-on" : ""}`}>
      <input
        type="checkbox"
        checked={isOn}
        onChange={() => choose(isOn ? undefined : RATING_SCORE)}
      />
      <Shape tone="bad" /> {isOn && low !== RATING_SCORE ? low : "rated"} below {LOW_SCORE}
    </label>
  );
}

function Filters({ filter }: { readonly filter: Filter }) {
  const seesAll = useSeesAll();
  const { value, error } = useAnswer<{
    readonly agents: readonly AgentView[];
    readonly total: number;
  }>(seesAll ? `/v1/agents?limit=${AGENTS_MAX}` : undefined);
  const updateFilter = (change: Partial<Filter>): void => {
    location.replace(hrefs.tasks({ ...filter, ...change }));
  };
  const toggle = (status: string): void => {
    const has = filter.status.includes(status);
    updateFilter({
      status: has ? filter.status.filter((one) => one !== status) : [...filter.status, status],
    });
  };
  const { text, type } = useDebouncedSearch(filter, updateFilter);
  const { failedCall } = filter;
  const names = (value?.agents ?? []).map(({ id }) => id);
  const agentOptions =
    filter.agent === "" || names.includes(filter.agent) ? names : [...names, filter.agent];
  return (
    <search>
      <form class="filters" aria-label="Tasks" onSubmit={(event) => event.preventDefault()}>
        <fieldset>
          <legend class="only-read">Status</legend>
          {TASK_STATUSES.map((status) => (
            <label key={status} class={`chip ${filter.status.includes(status) ? "is-on" : ""}`}>
              <input
                type="checkbox"
                checked={filter.status.includes(status)}
                onChange={() => toggle(status)}
              />
              <Shape tone={toneOf(status)} /> {status}
            </label>
          ))}
        </fieldset>
        <label class={`chip ${filter.refused === true ? "is-on" : ""}`}>
          <input
            type="checkbox"
            checked={filter.refused === true}
            onChange={() => updateFilter({ refused: filter.refused !== true })}
          />
          <Shape tone={toneOf("refused")} /> only refused
        </label>
        <label class={`chip ${failedCall === undefined ? "" : "is-on"}`}>
          <input
            type="checkbox"
            checked={failedCall !== undefined}
            onChange={() =>
              updateFilter({ failedCall: failedCall === undefined ? "any" : undefined })
            }
          />
          <Shape tone="bad" /> errors of{" "}
          {failedCall === undefined || failedCall === "any" ? "calls" : failedCall}
        </label>
        <LowScoreFilter low={filter.low} choose={(low) => updateFilter({ low })} />
        <label class={`chip ${listsSubagents(filter) ? "is-on" : ""}`}>
          <input
            type="checkbox"
            checked={listsSubagents(filter)}
            disabled={listsSubagents({ ...filter, subagents: false })}
            onChange={() => updateFilter({ subagents: filter.subagents !== true })}
          />
          with subagents
        </label>
        {seesAll ? (
          <label class="field">
            <span class="only-read">Agent</span>
            <select
              value={filter.agent}
              onChange={(event) => updateFilter({ agent: event.currentTarget.value })}
            >
              <option value="">every agent</option>
              {agentOptions.map((name) => (
                <option key={name} value={name}>
                  {name}
                </option>
              ))}
              {error === undefined ? null : (
                <option disabled>the other agents can't be read</option>
              )}
              {value === undefined || value.total <= AGENTS_MAX ? null : (
                <option disabled>{whole(value.total - AGENTS_MAX)} more</option>
              )}
            </select>
          </label>
        ) : null}
        <label class="field">
          <span class="only-read">Time</span>
          <select
            value={filter.since ?? ""}
            onChange={(event) => updateFilter({ since: event.currentTarget.value })}
          >
            <option value="">any time</option>
            {Object.entries(SPANS).map(([word, { name }]) => (
              <option key={word} value={word}>
                {name}
              </option>
            ))}
          </select>
        </label>
        <label class="field">
          <span class="only-read">Order</span>
          <select
            value={filter.order ?? ""}
            onChange={(event) => updateFilter({ order: parseOrder(event.currentTarget.value) })}
          >
            <option value="">newest first</option>
            {Object.entries(ORDERS).map(([order, { label }]) => (
              <option key={order} value={order}>
                the {RANKED_MAX} {label}
              </option>
            ))}
          </select>
        </label>
        <label class="field grows">
          <span class="only-read">Text</span>
          <input
            type="search"
            placeholder="Text, answer, fact, id or error"
            value={text}
            onInput={type}
            maxLength={200}
          />
        </label>
      </form>
    </search>
  );
}

/**
 * A click anywhere in the row opens the task, except on its links and buttons or while text is
 * selected.
 */
function openRow(event: MouseEvent, href: string): void {
  const isOnControl = (event.target as Element).closest("a, button") !== null;
  if (!isOnControl && getSelection()?.isCollapsed !== false) location.hash = href;
}

/** The second line of a row. It has room for only one of these. */
function RowNote({
  row,
  failed,
}: {
  readonly row: TaskRow;
  readonly failed: FailedCallView | undefined;
}) {
  const { error, waitingFor } = row;
  if (error !== undefined)
    return (
      <span class="tone-bad row-note" title={`${error.code}: ${error.message}`} dir="auto">
        {error.message || error.code}
      </span>
    );
  if (waitingFor !== undefined)
    return (
      <span class="quiet row-note" dir="auto">
        {summarizeQuestion(waitingFor).slice(0, NOTE_LENGTH)}
      </span>
    );
  if (row.waitsForPerson) return <span class="quiet row-note">{SUBAGENT_ASKS}</span>;
  if (failed === undefined) return null;
  return (
    <span class={`${getFailedCallClass(failed, row.status)} row-note`} title={failed.error}>
      {describeFailedCall(failed)}
    </span>
  );
}

function Row({
  row,
  index,
  filter,
}: {
  readonly row: TaskRow;
  readonly index: number;
  readonly filter: Filter;
}) {
  const failedCalls = [...(row.failedCalls ?? []), ...(row.failedBelow ?? [])];
  const failed =
    filter.failedCall === undefined
      ? (failedCalls.find((call) => !isRetriedCall(call)) ?? failedCalls[0])
      : findFailedCall(row, filter.failedCall);
  const input = summarizeJson(labelInput(row));
  const answer = row.answer && summarizeJson(row.answer);
  const via =
    row.firstAgent === row.lastAgent || row.firstAgent === null
      ? row.lastAgent
      : `${row.firstAgent} → ${row.lastAgent}`;
  const href = hrefs.conversation(row.conversation, row.task);
  const took =
    row.endedAt === undefined ? undefined : Date.parse(row.endedAt) - Date.parse(row.openedAt);
  return (
    <tr aria-rowindex={index + 2} data-task={row.task} onClick={(event) => openRow(event, href)}>
      <td class="col-status">
        <TaskStatus of={row} isShort />
      </td>
      <td class="col-input">
        <a href={href} title={input} dir="auto">
          {input || "(empty)"}
        </a>{" "}
        {row.waitsForPerson ? null : <GoesOn of={row} />}
        <RowNote row={row} failed={failed} />
      </td>
      <td class="col-answer" title={answer} dir="auto">
        {answer ?? "–"}
      </td>
      <td class="col-user" title={row.user}>
        {row.user === undefined ? (
          "–"
        ) : (
          <a href={hrefs.user(row.user, row.task)}>
            <bdi>{row.user}</bdi>
          </a>
        )}
      </td>
      <td class="col-agent" title={via ?? ""}>
        {via ?? "–"}
      </td>
      <td class="col-took num" title={plural(row.steps, "step")}>
        {took === undefined ? "–" : duration(took)}
      </td>
      <td class="col-cost num">{row.usage === undefined ? "–" : costWords(row.usage)}</td>
      <td class="col-when">
        <Ago at={row.endedAt ?? row.openedAt} />
      </td>
      <td class="col-id">
        <Id id={row.task} what="task id" />
      </td>
    </tr>
  );
}

function useNarrow(): boolean {
  const [isNarrow, setIsNarrow] = useState(() => matchMedia(NARROW).matches);
  useEffect(() => {
    const media = matchMedia(NARROW);
    const read = (): void => setIsNarrow(media.matches);
    media.addEventListener("change", read);
    return () => media.removeEventListener("change", read);
  }, []);
  return isNarrow;
}

interface TableProps {
  readonly filter: Filter;
  readonly rows: readonly TaskRow[];
  readonly isWhole: boolean;
  readonly position: Position;
  readonly onNearEnd: () => void;
}

const taskOf = (element: Element | null): string | undefined =>
  element?.closest("tr")?.dataset["task"];

function Table({ filter, rows, isWhole, position, onNearEnd }: TableProps) {
  const box = useRef<HTMLDivElement>(null);
  const [viewport, setViewport] = useState({ scrolled: position.scrolled, height: 600 });
  const rowHeight = ROW_HEIGHT[useNarrow() ? "narrow" : "wide"];
  const measureViewport = (): void => {
    const element = box.current;
    if (element === null) return;
    position.scrolled = element.scrollTop;
    setViewport({ scrolled: element.scrollTop, height: element.clientHeight });
  };
  const links = (): HTMLElement[] => [
    ...(box.current?.querySelectorAll<HTMLElement>(".col-input a") ?? []),
  ];
  useLayoutEffect(() => {
    box.current?.scrollTo(0, position.scrolled);
    links()
      .find((link) => taskOf(link) === position.task)
      ?.focus({ preventScroll: true });
    position.task = "";
    measureViewport();
  }, []);
  const move = (by: number): void => {
    const at = links().findIndex((link) => taskOf(link) === taskOf(document.activeElement));
    links()[at < 0 ? Math.ceil(viewport.scrolled / rowHeight) - first : at + by]?.focus();
  };
  useKeys((key) => (key === "j" ? () => move(1) : key === "k" ? () => move(-1) : undefined));
  useEffect(() => {
    addEventListener("resize", measureViewport);
    return () => removeEventListener("resize", measureViewport);
  }, []);
  const { first, end, roomAbove, roomBelow } = windowOf(
    rows.length,
    rowHeight,
    viewport.scrolled,
    viewport.height,
  );
  useEffect(() => {
    if (end >= rows.length - ROWS_AHEAD) onNearEnd();
  });
  return (
    <section
      class="table-box"
      ref={box}
      onScroll={measureViewport}
      onClickCapture={({ target }) =>
        Object.assign(position, { task: taskOf(target as Element) ?? "" })
      }
      tabIndex={0}
      aria-label="List of tasks, scrolls"
    >
      <table class="tasks" aria-rowcount={isWhole ? rows.length + 1 : -1}>
        <Columns
          of={[
            "Status|col-status",
            "Asked|col-input",
            "Answer|col-answer",
            "User|col-user",
            "Agent|col-agent",
            "Took|col-took num",
            "Cost|col-cost num",
            "When|col-when",
            "Task|col-id",
          ]}
          rowIndex={1}
        />
        <tbody>
          <tr class="room" style={{ height: `${roomAbove}px` }} />
          {rows.slice(first, end).map((row, i) => (
            <Row key={row.task} row={row} index={first + i} filter={filter} />
          ))}
          <tr class="room" style={{ height: `${roomBelow}px` }} />
        </tbody>
      </table>
    </section>
  );
}

/**
 * Links directly to the task whose id was typed, so that the user need not wait for the search
 * through all newer tasks. If there is no such task, the search says so.
 */
function NamedTask({ id }: { readonly id: string }) {
  const { value } = useAnswer<TaskView>(
    /^t-\S{12,}$/.test(id) ? `/v1/tasks/${encodeURIComponent(id)}` : undefined,
  );
  return value === undefined ? null : (
    <p>
      <a href={hrefs.conversation(value.conversation, value.task)}>Open task {value.task}</a>{" "}
      <TaskStatus of={value} />
    </p>
  );
}

export function TasksView(filter: Filter) {
  const { rows, setRows, paging, position, readOn: loadNextPage, reload } = useRows(filter);
  const { shown, waiting, isBehind } = rows;
  const maySubmit = useMay("submit");
  const awaitsFirstRows =
    (paging.state === "loading" || paging.state === "more") && shown.length === 0;
  const searched = `${whole(paging.examined)} searched so far`;
  useEffect(() => {
    if ((awaitsFirstRows || filter.order !== undefined) && paging.state === "more") loadNextPage();
  });
  const isFiltered = hrefs.tasks(filter) !== hrefs.tasks();
  return (
    <div class="stack is-tight">
      <div class="filters">
        <h1>Tasks</h1>
        {filter.order === undefined ? <AllMatching filter={filter} onChanged={reload} /> : null}
      </div>
      <Filters filter={filter} />
      <NamedTask id={filter.q} />
      <div class="news" role="status">
        {waiting.length > 0 ? (
          <button type="button" class="pill" onClick={() => setRows(showNewTasks)}>
            ↑ {plural(waiting.length, "new task")}
          </button>
        ) : isBehind ? (
          <button type="button" class="pill" onClick={reload}>
            ↻ This list is out of date; reload it
          </button>
        ) : null}
      </div>
      {paging.state === "failed" && shown.length === 0 ? (
        <Failed error={paging.error} onRetry={reload} />
      ) : null}
      {awaitsFirstRows ? (
        <Loading what={paging.examined === 0 ? "tasks" : `tasks, ${searched}`} />
      ) : null}
      {shown.length === 0 && paging.state === "end" ? (
        <Empty title={isFiltered ? "No tasks found" : "No tasks yet"}>
          {isFiltered ? (
            <a href={hrefs.tasks()}>Show all tasks</a>
          ) : maySubmit ? (
            <a href={hrefs.try()}>Try one</a>
          ) : null}
        </Empty>
      ) : null}
      {shown.length > 0 ? (
        <Table
          filter={filter}
          rows={shown}
          isWhole={paging.state === "end"}
          position={position}
          onNearEnd={() => paging.state === "more" && loadNextPage()}
        />
      ) : null}
      {shown.length > 0 ? (
        <p class="quiet" role="status">
          {plural(shown.length, "task")}
          {paging.state === "end"
            ? `, ${filter.order === undefined ? "all shown" : `the ${ORDERS[filter.order].label} of all`}`
            : paging.state === "failed"
              ? "; the next ones can't be read"
              : isFiltered
                ? `, ${searched}`
                : ", more below"}{" "}
          {paging.state === "failed" || paging.state === "more" ? (
            <button type="button" onClick={loadNextPage}>
              {paging.state === "failed" ? "Ask again" : "Load more"}
            </button>
          ) : null}
        </p>
      ) : null}
    </div>
  );
}
