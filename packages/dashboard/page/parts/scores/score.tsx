/**
 * Shows the candidates of a routing decision. Each score is a bar of its parts: positive ones to
 * the right, negative ones to the left.
 */
import { type CandidateScore, describeDecision, type ExplainView } from "@triad/protocol/words";
import { number } from "../../format.ts";
import { PARTS } from "../../quality-text.ts";
import { AgentLink } from "../agents/agent-link.tsx";
import { ScrollBox } from "../controls/scroll-box.tsx";

const WIDTH = 320;
const HEIGHT = 16;

function extents(candidates: readonly CandidateScore[]): {
  readonly least: number;
  readonly most: number;
} {
  let least = 0;
  let most = 0;
  for (const { parts } of candidates) {
    let negativeSum = 0;
    let positiveSum = 0;
    for (const { key } of PARTS) {
      if (parts[key] < 0) negativeSum += parts[key];
      else positiveSum += parts[key];
    }
    least = Math.min(least, negativeSum);
    most = Math.max(most, positiveSum);
  }
  return most - least > 0 ? { least, most } : { least: 0, most: 1 };
}

function StackedBar({
  candidate,
  least,
  most,
}: {
  readonly candidate: CandidateScore;
  readonly least: number;
  readonly most: number;
}) {
  const scale = WIDTH / (most - least);
  const zero = -least * scale;
  let left = zero;
  let right = zero;
  return (
    <svg
      class="parts"
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      {PARTS.map(({ key, name }) => {
        const value = candidate.parts[key];
        const width = Math.abs(value) * scale;
        if (width === 0) return null;
        if (value < 0) left -= width;
        const x = value < 0 ? left : right;
        if (value > 0) right += width;
        return (
          <rect key={key} class={`part-${key}`} x={x} y={2} width={width} height={HEIGHT - 4}>
            <title>{`${name} ${number(value)}`}</title>
          </rect>
        );
      })}
      <line x1={zero} x2={zero} y1={0} y2={HEIGHT} class="zero" />
    </svg>
  );
}

interface ScoresProps {
  readonly chosen: string;
  readonly decision: Parameters<typeof describeDecision>[0] &
    Pick<ExplainView, "candidates" | "jobCandidates">;
}

export function Scores({ chosen, decision }: ScoresProps) {
  const { candidates, jobCandidates } = decision;
  return (
    <div class="scores">
      <p>
        <strong>{chosen}</strong>: {describeDecision(decision)}.
      </p>
      <Candidates label="Candidates" chosen={chosen} candidates={candidates} />
      {jobCandidates === undefined ? null : (
        <>
          <p>Several agents have this job. The matrix and the load chose among them:</p>
          <Candidates label="Agents of the job" chosen={chosen} candidates={jobCandidates} />
        </>
      )}
    </div>
  );
}

interface CandidatesProps {
  readonly label: string;
  readonly chosen: string;
  readonly candidates: readonly CandidateScore[];
}

function Candidates({ label, chosen, candidates }: CandidatesProps) {
  const { least, most } = extents(candidates);
  return (
    <ScrollBox label={label}>
      <table>
        <caption class="only-read">
          Candidates with their scores, and the parts that add up to each score
        </caption>
        <thead>
          <tr>
            <th scope="col">Candidate</th>
            <th scope="col" class="num">
              Score
            </th>
            {PARTS.map(({ key, name, means }) => (
              <th key={key} scope="col" class="num" title={means}>
                <span class={`swatch part-${key}`} aria-hidden="true" />
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {candidates.map((candidate) => (
            <tr key={candidate.agent} class={candidate.agent === chosen ? "is-chosen" : ""}>
              <th scope="row">
                <AgentLink name={candidate.agent} />
                {candidate.agent === chosen ? <span class="only-read"> (chosen)</span> : null}
                <StackedBar candidate={candidate} least={least} most={most} />
              </th>
              <td class="num">{number(candidate.score)}</td>
              {PARTS.map(({ key }) => (
                <td key={key} class="num">
                  {number(candidate.parts[key])}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </ScrollBox>
  );
}
