/**
 * Implements `turn.mcp`: connects a step to MCP servers, records their lists of tools, and closes
 * the connections when the step is over.
 */

import { type Dispatch, withoutLogins } from "@triad/protocol";
import type { AgentDefinition } from "../../authoring/define.ts";
import type { McpServer, Tool } from "../../authoring/turn.ts";
import { CLOCK } from "../../clock.ts";
import type { EffectJournal } from "../../effects/journal/effect-journal.ts";
import type { UsedServer } from "../../loop/round-context.ts";
import type { McpLink } from "../../ports.ts";
import { createCallLimiter, type RateLimitPorts } from "../../tools/call-limits.ts";
import { askForServer } from "../../tools/server-question.ts";
import { readTaskState } from "../task-end.ts";
import type { TurnInTeam } from "./turn-dependencies.ts";

interface Ports {
  readonly dispatch: Dispatch;
  readonly definition: AgentDefinition;
  readonly dependencies: TurnInTeam;
  effects(): EffectJournal;
  lines(): RateLimitPorts;
  warn(message: string): void;
}

const LOCK_AFTER_ABORT_MS = 10_000;

/**
 * Takes a lock on a key. A step that was aborted may still need one, to renew an access token with
 * which it cancels its calls.
 */
async function lockKey(key: string, lines: RateLimitPorts): Promise<(() => void) | undefined> {
  const signal = lines.signal().aborted ? CLOCK.timeoutSignal(LOCK_AFTER_ABORT_MS) : lines.signal();
  return createCallLimiter(key, { concurrency: 1 }, { ...lines, signal: () => signal })?.(signal);
}

export class TurnServers {
  readonly used: UsedServer[] = [];
  private readonly ports: Ports;
  private readonly links: McpLink[] = [];

  constructor(ports: Ports) {
    this.ports = ports;
  }

  async tools(server: McpServer): Promise<Readonly<Record<string, Tool>>> {
    const { dispatch, definition, dependencies, effects, lines, warn } = this.ports;
    const { sdk, memory } = dependencies;
    const isLoop =
      definition.instructed === "rounds" && !dispatch.ensemble && dispatch.check === undefined;
    const link = await sdk.mcp(server, {
      cluster: memory,
      dispatch,
      sleep: dependencies.sleep,
      reportsLostSession: isLoop,
      warn,
      note: (session) => effects().log.sessions.set(session.key, session),
      ask: (question) => askForServer(question, effects()),
      hasTaskEnded: () => this.hasTaskEnded(),
      lock: (key) => lockKey(key, lines()),
    });
    this.links.push(link);
    const effect = {
      kind: "listing",
      name: "mcp",
      input: { server: link.label },
    } as const;
    const definitions = await effects().run(effect, () => link.definitions());
    const tools = link.tools(definitions);
    this.used.push({ tools: Object.keys(tools), ...link.news(definitions) });
    return tools;
  }

  private async hasTaskEnded(): Promise<boolean> {
    const { dispatch, dependencies, warn } = this.ports;
    try {
      return (await readTaskState(dependencies.memory.reader, dispatch.task)) === "ended";
    } catch (error) {
      warn(`a call of an MCP server stays open, as its task can't be read: ${String(error)}`);
      return false;
    }
  }

  /** Called when the step is over. */
  end(): void {
    for (const link of this.links.splice(0))
      link.close().catch((error: unknown) => {
        this.ports.warn(
          `the connection to the MCP server ${withoutLogins(link.label)} was not closed cleanly: ${String(error)}`,
        );
      });
  }
}
