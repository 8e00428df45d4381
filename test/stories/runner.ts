/** Plays many stories side by side, each in a space of its own. Starts their servers. */
import { type Environment, startCluster, startServer } from "./deployments.ts";
import { listInternalErrors } from "./invariants/accounts.ts";
import type { Play } from "./play.ts";
import { type Disruption, findDisruption, needsCluster, type Story } from "./script/story.ts";
import { Site } from "./site.ts";

/** Stories at a time in one deployment. */
const LANES = 24;
/** Stories that share one disruption. A new process takes seconds, and is slow at first. */
const WAVE_SIZE = 80;

type OnPlayed = (play: Play) => void;

export class Runner implements AsyncDisposable {
  private readonly env: Environment;
  private readonly sites = new Map<string, Site>();

  /** @param env further variables for Triad's processes */
  constructor(env: Environment = {}) {
    this.env = env;
  }

  /** Returns the plays that have broken a rule, in the order of the stories. */
  async findFailures(stories: readonly Story[], onPlayed?: OnPlayed): Promise<readonly Play[]> {
    const failures = new Map<Story, Play>();
    const collect = (play: Play): void => {
      if (play.trace.violations.size > 0) failures.set(play.story, play);
      onPlayed?.(play);
    };
    // The cluster comes last, because it costs processor time even while it is idle.
    for (const isCluster of [false, true]) {
      const chosen = stories.filter((story) => needsCluster(story) === isCluster);
      const groups = new Map<Site, Story[]>();
      for (const group of Map.groupBy(chosen, (story) => story.isGuarded).values())
        groups.set(await this.getSite(group[0]!), group);
      await Promise.all([...groups].map(([site, group]) => this.playAll(site, group, collect)));
    }
    return stories.flatMap((story) => failures.get(story) ?? []);
  }

  listInternalErrors(): readonly string[] {
    return [...this.sites.values()].flatMap(({ deployment }) =>
      listInternalErrors(deployment.readLog()),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.sites.values()].map((site) => site.stop()));
  }

  private async getSite(story: Story): Promise<Site> {
    const name = `${needsCluster(story)} ${story.isGuarded}`;
    const site = this.sites.get(name) ?? (await this.startSite(story));
    this.sites.set(name, site);
    return site;
  }

  private startSite(story: Story): Promise<Site> {
    // At a deployment, short steps finish, others are handed over, and slow calls are cut.
    const drainFlags = ["--drain", "1s", "--hand-over", "200ms"];
    // Later stories of this site may have actors.
    return Site.open({ ...story, actors: [] }, (teamEnv) => {
      const env = { ...this.env, ...teamEnv };
      return needsCluster(story) ? startCluster(env) : startServer(env, { drainFlags });
    });
  }

  private async playAll(site: Site, stories: readonly Story[], onPlayed: OnPlayed): Promise<void> {
    for (const [how, left] of Map.groupBy(stories, findDisruption)) {
      if (how === undefined) await this.playInLanes(site, left, onPlayed);
      else
        while (left.length > 0) await this.playWave(site, how, left.splice(0, WAVE_SIZE), onPlayed);
    }
  }

  private async playInLanes(
    site: Site,
    stories: readonly Story[],
    onPlayed: OnPlayed,
  ): Promise<void> {
    const queue = stories.values();
    const playLane = async (): Promise<void> => {
      for (const story of queue) onPlayed(await site.play(story));
    };
    await Promise.all(Array.from({ length: LANES }, playLane));
  }

  /** Each story waits at its own moment, so one disruption serves all. */
  private async playWave(
    site: Site,
    how: Disruption,
    stories: readonly Story[],
    onPlayed: OnPlayed,
  ): Promise<void> {
    await site.prepare(how);
    const arrivals = stories.map((story) => ({ story, ...Promise.withResolvers<void>() }));
    const disruption = Promise.all(arrivals.map(({ promise }) => promise)).then(() =>
      site.disrupt(how),
    );
    const plays = arrivals.map(async ({ story, resolve: arrive }) => {
      const disrupt = (): Promise<void> => {
        arrive();
        return disruption;
      };
      onPlayed(await site.play(story, { disrupt }).finally(arrive));
    });
    await Promise.all([disruption, ...plays]);
  }
}
