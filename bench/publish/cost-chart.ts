/** Draws Triad's processor time beside that of its peers. */
import { numbersOf } from "../agents/report.ts";
import { SYSTEM_TITLES } from "../agents/trial.ts";
import { drawPicture } from "../shared/picture/draw-picture.ts";
import type { BarPanel } from "../shared/picture/panel.ts";
import { median } from "../shared/statistics.ts";
import { readResult } from "./runs.ts";

/** The main figure of each run. */
export const COSTS = {
  answers: "processor ms an answer",
  rounds: "processor ms a round",
  chat: "processor ms a model call",
} as const;

function createPanel(run: keyof typeof COSTS, title: string): BarPanel {
  const bars = readResult(run).series.map((one) => {
    const values = numbersOf(one, COSTS[run]);
    return {
      name: SYSTEM_TITLES[one.system],
      value: median(values),
      low: Math.min(...values),
      high: Math.max(...values),
    };
  });
  return { kind: "bars", title, y: { label: COSTS[run] }, groups: [{ name: "", bars }] };
}

export const drawCosts = (): string =>
  drawPicture({
    title: "Processor time beside other products",
    description: "The processor time of a streamed answer and of a round. Less is better.",
    caption:
      "Less is better. The model is simulated. A bar is the median of the trials, and a whisker their range.",
    panels: [
      createPanel("answers", "An answer of 300 tokens among 40 streams"),
      createPanel("rounds", "A model call and its tool, among 16 tasks"),
    ],
  });
