/** A scrape of /metrics, parsed into names, labels and values. */
import { type Metrics, parseMetrics, total } from "@triad/client/metrics";
import { askOnce } from "@triad/testkit";

export type Labels = Readonly<Record<string, string>>;

export class Scrape {
  readonly text: string;
  readonly #metrics: Metrics;

  constructor(text: string) {
    this.text = text;
    this.#metrics = parseMetrics(text);
  }

  /** The sum of all series with this name and at least these labels; 0 if there is none. */
  sum(name: string, labels: Labels = {}): number {
    return total(this.#metrics, name, labels) ?? 0;
  }

  /** Names with a TYPE line. */
  get declared(): ReadonlySet<string> {
    return new Set([...this.text.matchAll(/^# TYPE (\S+) /gm)].map(([, name = ""]) => name));
  }

  /** All values of all labels. */
  get labelValues(): ReadonlySet<string> {
    return new Set(
      [...this.#metrics.values()].flat().flatMap(({ labels }) => Object.values(labels)),
    );
  }
}

export async function scrape(url: string): Promise<Scrape> {
  const answer = await askOnce(`${url}/metrics`, "GET");
  if (answer.status !== 200) throw new Error(`${url}/metrics answered ${answer.status}`);
  return new Scrape(answer.text);
}
