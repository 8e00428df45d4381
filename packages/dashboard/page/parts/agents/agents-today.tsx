/** What each agent has done and cost today, and how much of it has failed. */
import type { UsageReport } from "@triad/protocol/words";
import { costWords, plural, whole } from "../../format.ts";
import { hrefs } from "../../route.ts";
import { Columns } from "../charts/columns.tsx";
import { ScrollBox } from "../controls/scroll-box.tsx";
import { Empty } from "../controls/states.tsx";
import { type QueryState, useAnswer } from "../hooks/use-answer.ts";
import { useChanges } from "../hooks/use-changes.ts";
import { Answered } from "../questions/answered.tsx";
import { FailureCount } from "./failure-count.tsx";

const READ_EVERY_MS = 5_000;
const AGENTS_SHOWN = 10;
const TODAY = { since: "today" } as const;

export function useUsageToday(): QueryState<UsageReport> {
  return useAnswer(
    "/v1/usage?days=1",
    useChanges(() => true, READ_EVERY_MS),
  );
}

export function CostToday({ report }: { readonly report: UsageReport | undefined }) {
  const total = report?.total;
  return (
    <article class="card figure">
      <h3>
        <a href={hrefs.tasks(TODAY)}>Cost today</a>
      </h3>
      <p class="value">{total === undefined ? "–" : costWords(total)}</p>
      <p class="note">
        {total &&
          `${plural(total.calls, "model call")}, ${plural(total.tokensIn + total.tokensOut, "token")}`}
      </p>
    </article>
  );
}

function AgentTable({ report: { agents, tools = [] } }: { readonly report: UsageReport }) {
  if (agents.length === 0) return <Empty title="No agent has worked today" />;
  const toolsByAgent = Map.groupBy(tools, ({ agent }) => agent);
  const rows = agents.map((sums) => {
    const own = toolsByAgent.get(sums.name) ?? [];
    const toolCalls = own.reduce((sum, { calls }) => sum + calls, 0);
    const failedToolCalls = own.reduce((sum, { failedCalls }) => sum + failedCalls, 0);
    const failures = sums.failedAttempts + sums.failedCalls + failedToolCalls;
    return { ...sums, toolCalls, failedToolCalls, failures };
  });
  rows.sort((a, b) => b.failures - a.failures);
  return (
    <ScrollBox label="Table of the agents">
      <table>
        <Columns
          of={[
            "Agent",
            "Failed attempts|num",
            "Failed model calls|num",
            "Failed tool calls|num",
            "Tokens|num",
            "Cost|num",
          ]}
        />
        <tbody>
          {rows.slice(0, AGENTS_SHOWN).map((row) => {
            const filter = { ...TODAY, agent: row.name };
            return (
              <tr key={row.name}>
                <th scope="row">
                  <a href={hrefs.tasks(filter)}>{row.name || "unknown"}</a>
                </th>
                <FailureCount
                  failed={row.failedAttempts}
                  total={row.steps + row.failedAttempts}
                  href={hrefs.tasks({ agent: row.name, status: ["failed"] })}
                />
                <FailureCount
                  failed={row.failedCalls}
                  total={row.calls}
                  href={hrefs.tasks({ agent: row.name, failedCall: "model" })}
                />
                <FailureCount
                  failed={row.failedToolCalls}
                  total={row.toolCalls}
                  href={hrefs.tasks({ agent: row.name, failedCall: "tool" })}
                />
                <td class="num">{whole(row.tokensIn + row.tokensOut)}</td>
                <td class="num">{costWords(row)}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </ScrollBox>
  );
}

export function AgentsToday({ usage }: { readonly usage: QueryState<UsageReport> }) {
  const leftOut = (usage.value?.agents.length ?? 0) - AGENTS_SHOWN;
  return (
    <section class="sums" aria-labelledby="agents-today">
      <h2 id="agents-today">Agents today</h2>
      <Answered answer={usage} what="the sums">
        {(report) => <AgentTable report={report} />}
      </Answered>
      <p class="quiet">
        The day begins at 0:00 UTC.{" "}
        <a href={hrefs.usage({ days: "1" })}>
          See {leftOut > 0 ? `${plural(leftOut, "more agent")}, and ` : ""}each model and tool
        </a>
        .
      </p>
    </section>
  );
}
