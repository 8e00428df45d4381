/** Shows the experiments' pictures and conclusions. */
import { coordinators, RequestError } from "../cluster.ts";
import { Empty } from "../parts/controls/states.tsx";
import { useAnswer } from "../parts/hooks/use-answer.ts";
import { Answered } from "../parts/questions/answered.tsx";

interface Experiment {
  readonly name: string;
  readonly title?: string;
  readonly sentence: string;
  /** File name of the picture, if there is one. */
  readonly svg?: string;
}

/** Reads the index file and skips entries that are not valid experiments. */
export function experimentsIn(value: unknown): readonly Experiment[] {
  if (!Array.isArray(value)) return [];
  return value.flatMap((entry: unknown): Experiment[] => {
    const { name, title, sentence, svg } = (entry ?? {}) as Partial<
      Record<keyof Experiment, unknown>
    >;
    if (typeof name !== "string" || typeof sentence !== "string") return [];
    const isPicture = typeof svg === "string" && /^[\w.-]+\.svg$/.test(svg);
    return [
      {
        name,
        sentence,
        ...(typeof title === "string" ? { title } : {}),
        ...(isPicture ? { svg } : {}),
      },
    ];
  });
}

export function ExperimentsView() {
  const answer = useAnswer<unknown>("/experiments/index.json");
  const isNone = answer.error instanceof RequestError && answer.error.status === 404;
  return (
    <div class="stack">
      <h1>Experiments</h1>
      <Answered
        answer={isNone ? { ...answer, value: [], error: undefined } : answer}
        what="experiments"
      >
        {(index) => <Results found={experimentsIn(index)} />}
      </Answered>
    </div>
  );
}

function Results({ found }: { readonly found: readonly Experiment[] }) {
  return (
    <>
      {found.length === 0 ? (
        <Empty title="No results yet">
          <p>
            Run one with <code>triad experiment NAME</code>; <code>triad experiment --help</code>{" "}
            lists them. Results in <code>research/results</code> are shown here.
          </p>
        </Empty>
      ) : (
        found.map(({ name, title = name, sentence, svg }) => (
          <article key={name} class="card experiment">
            <h2>{title}</h2>
            <p class="quiet">
              <code>triad experiment {name}</code>
            </p>
            <p>{sentence}</p>
            {svg === undefined ? null : (
              <a href={`${coordinators.current}/experiments/${svg}`}>
                <img
                  src={`${coordinators.current}/experiments/${svg}`}
                  alt={`${title}: ${sentence}`}
                  loading="lazy"
                />
              </a>
            )}
          </article>
        ))
      )}
    </>
  );
}
