/** The state of an agent: its prompt P, its context C and its capability matrix M. */
import type { AgentView } from "@triad/protocol/words";
import type { ComponentChildren } from "preact";
import { number, plural, whole } from "../../format.ts";
import { Variants } from "../scores/variants.tsx";
import { LongText } from "../values/long-text.tsx";
import { Matrix } from "./matrix.tsx";

interface AgentProps {
  readonly agent: AgentView;
}

function Part({
  letter,
  name,
  children,
}: {
  readonly letter: string;
  readonly name: string;
  readonly children: ComponentChildren;
}) {
  return (
    <section class="card stack is-tight" aria-label={name}>
      <h3>
        <span class="triple-letter" aria-hidden="true">
          {letter}
        </span>{" "}
        {name}
      </h3>
      {children}
    </section>
  );
}

function Prompt({ agent: { instructed, triple } }: AgentProps) {
  const { template, version } = triple.prompt;
  if (template === "")
    return (
      <p class="quiet">
        {instructed === undefined
          ? "It has no template. Its code writes the prompts."
          : "A function writes its instructions anew for each call of the model."}
      </p>
    );
  if (instructed !== undefined) return <LongText text={template} label="Instructions" />;
  return (
    <>
      <p class="quiet">Version {version} of its template</p>
      <LongText text={template} label="Prompt template" />
    </>
  );
}

function Context({ agent }: AgentProps) {
  const { dim, norm, steps } = agent.triple.context;
  if (steps === 0)
    return <p class="quiet">Not measured yet: this agent has not finished a step.</p>;
  if (steps === 1)
    return (
      <p class="quiet">
        A vector sums up its latest results. One step is too few to say how they vary.
      </p>
    );
  if (dim === 0) return <p class="quiet">Not measured: no step of this agent is kept.</p>;
  return (
    <p>
      A vector of {whole(dim)} numbers sums up its latest results. They are{" "}
      <strong>{norm > 0.5 ? "similar" : "varied"}</strong>: its length is {number(norm)} of at most
      1, after {plural(steps, "step")}.
    </p>
  );
}

export function Triple({ agent }: AgentProps) {
  const estimates = Object.entries(agent.triple.capabilities)
    .filter(([skill]) => skill !== "*")
    .map(([skill, { quality }]) => `${number(quality)} for ${skill}`);
  return (
    <section class="stack is-tight" aria-labelledby="triple">
      <h2 id="triple">Triple</h2>
      <Part letter="P" name="Prompt">
        <Prompt agent={agent} />
        <Variants agent={agent.id} />
      </Part>
      <Part letter="C" name="Context">
        <Context agent={agent} />
      </Part>
      <Part letter="M" name="Capability matrix">
        <Matrix agents={[agent]} />
        {estimates.length === 0 ? null : (
          <p class="quiet">
            The router expects a quality of {estimates.join(", ")}. It begins with the declared
            value, and ratings correct that.
          </p>
        )}
      </Part>
    </section>
  );
}
