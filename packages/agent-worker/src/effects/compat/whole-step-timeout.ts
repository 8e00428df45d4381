/**
 * The timeouts of calls before `defaults: "0.8"`. The agent's `timeoutMs` limits the whole step,
 * and a call has a timer only if it has its own `timeoutMs`. When the step's time is over,
 * steps/step-deadline.ts cuts off the tools that still run.
 */
import {
  CallTimeouts,
  type CallTimer,
  callTimer,
  type TimedCall,
  type TimeoutPorts,
} from "../timeouts/call-timeouts.ts";

export class WholeStepTimeout extends CallTimeouts {
  constructor(ports: TimeoutPorts) {
    // The thread's watchdog knows only the deadline of the step.
    super({ ...ports, deadlines: undefined });
  }

  /** Cuts off all running tools. Returns how long the oldest has run, or undefined if none runs. */
  cutOffTools(): number | undefined {
    const tools = [...this.running].filter(({ call }) => call.kind === "tool");
    for (const tool of tools) {
      tool.expire(`did not end within its agent's ${this.ports.agentTimeoutMs} ms`);
    }
    return tools[0]?.ranMs;
  }

  /** Only an effect has a signal of its own. Inside a tool, `turn.signal` is that of the step. */
  override findSignal(): AbortSignal | undefined {
    return callTimer.getStore()?.call.kind === "effect" ? super.findSignal() : undefined;
  }

  protected override getTimeoutMs(call: TimedCall): number | undefined {
    return call.timeoutMs;
  }

  /** Work that a call has left running after its end is still aborted with the step. */
  protected override forwardAbort(timer: CallTimer): () => void {
    super.forwardAbort(timer);
    return () => undefined;
  }

  protected override keepOverdue(): void {
    // A repeat starts at once, even if the call that was cut off still runs.
  }
}
