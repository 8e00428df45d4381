/**
 * The form for the options of the next message in the Try view: its agent, user, skills, facts and
 * files. Names are suggested to readers who may list the agents.
 */
import type { AgentList } from "@triad/protocol/words";
import { useAnswer } from "../parts/hooks/use-answer.ts";
import { useSeesAll } from "../reader.ts";
import { withQuery } from "../route.ts";
import type { Order } from "./order.ts";

const SUGGESTED_MAX = 100;

interface OrderFormProps {
  readonly order: Order;
  readonly change: (order: Order) => void;
  /** How many messages were sent. */
  readonly sent: number;
}

export function OrderForm({ order, change, sent }: OrderFormProps) {
  const { value } = useAnswer<AgentList>(
    useSeesAll()
      ? withQuery("/v1/agents", { limit: SUGGESTED_MAX, like: order.to.trim() })
      : undefined,
  );
  const agents = (value?.agents ?? []).filter(({ internal }) => internal !== true);
  const skills = new Set(agents.flatMap(({ triple }) => Object.keys(triple.capabilities)));
  const chosen = /^.*,\s*/.exec(order.skills)?.[0] ?? "";
  const field = (name: "to" | "user" | "skills" | "facts") => ({
    value: order[name],
    autocapitalize: "off" as const,
    onInput: (event: Event) =>
      change({ ...order, [name]: (event.currentTarget as HTMLInputElement).value }),
  });
  return (
    <section class="card order-form" aria-labelledby="order">
      <h2 id="order">With the next message</h2>
      <label for="order-to">Agent</label>
      <input
        id="order-to"
        list="order-agents"
        maxLength={64}
        placeholder="the router chooses"
        {...field("to")}
      />
      <datalist id="order-agents">
        {agents.map(({ id }) => (
          <option key={id} value={id} />
        ))}
      </datalist>
      <label for="order-user">User</label>
      <input id="order-user" maxLength={64} placeholder="nobody" {...field("user")} />
      <label for="order-skills">Skills</label>
      <input
        id="order-skills"
        list="order-known"
        placeholder="skill, other=0.5"
        {...field("skills")}
      />
      <datalist id="order-known">
        {[...skills].map((skill) => (
          <option key={skill} value={chosen + skill} />
        ))}
      </datalist>
      <label for="order-facts">Facts</label>
      <textarea
        id="order-facts"
        rows={3}
        placeholder="name = value, one in each line"
        {...field("facts")}
      />
      <label for="order-files">Files</label>
      {/* A new key empties the field once the files are sent. */}
      <input
        key={sent}
        id="order-files"
        type="file"
        multiple
        onChange={(event) => change({ ...order, files: [...(event.currentTarget.files ?? [])] })}
      />
      {order.fromStep === undefined ? null : (
        <p class="quiet">
          With the history of the original{" "}
          <button type="button" onClick={() => change({ ...order, fromStep: undefined })}>
            Leave out
          </button>
        </p>
      )}
    </section>
  );
}
