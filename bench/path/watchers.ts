/** Readers beside the load: an open dashboard, and a Prometheus that scrapes once a second. */
import { setTimeout as pause } from "node:timers/promises";

const SCRAPE_MS = 1_000;

/** Rejects if one of the readers fails. */
export async function whileWatched<T>(
  dashboard: string,
  scraped: readonly string[],
  measure: () => Promise<T>,
): Promise<T> {
  const ending = new AbortController();
  const { signal } = ending;
  const read = async (url: string): Promise<void> => {
    const answer = await fetch(url, { signal });
    if (!answer.ok) throw new Error(`GET ${url}: ${answer.status}`);
    await answer.body?.pipeTo(new WritableStream());
  };
  const look = async (): Promise<never> => {
    await read(`${dashboard}/v1/events`);
    throw new Error("the dashboard's events have ended");
  };
  const scrape = async (): Promise<never> => {
    for (;;)
      await Promise.all([
        pause(SCRAPE_MS, undefined, { signal }),
        ...scraped.map((url) => read(`${url}/metrics`)),
      ]);
  };
  try {
    return await Promise.race([measure(), look(), scrape()]);
  } finally {
    ending.abort();
  }
}
