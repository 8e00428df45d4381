/** Plays many stories side by side, each in a space of its own. Starts their servers. */
import { type DefaultsVersion, getDefaults } from "@triad/protocol";
import { type NewKeyView, TriadClient } from "triad/client";
import {
  type Deployment,
  type Environment,
  OWNER_TOKEN,
  startCluster,
  startServer,
} from "./deployments.ts";
import { listInternalErrors } from "./invariants/accounts.ts";
import { createCheckedFetch, unlessRefused } from "./people/requests.ts";
import { PATIENCE_MS, Play } from "./play.ts";
import { playStory } from "./play-story.ts";
import { type Disruption, findDisruption, type Story } from "./script/story.ts";
import { Trace } from "./trace.ts";
import { WorldServer } from "./world/world-server.ts";

/** Stories at a time in one deployment. */
const LANES = 24;
/** Stories that share one disruption. A new process takes seconds, and is slow at first. */
const WAVE_SIZE = 80;
const PATIENT = { unreachableMs: PATIENCE_MS, retryMs: PATIENCE_MS, tryMs: PATIENCE_MS };

interface Site {
  readonly deployment: Deployment;
  readonly worldServer: WorldServer;
  readonly owner: TriadClient;
}

type OnPlayed = (play: Play) => void;

const needsCluster = (story: Story): boolean =>
  ["killLeader", "killWorker"].includes(findDisruption(story) ?? "");

export class Runner implements AsyncDisposable {
  private readonly defaults: DefaultsVersion | undefined;
  private readonly env: Environment;
  private readonly sites = new Map<string, Site>();
  private spaces = 0;

  /**
   * @param defaults undefined for a team that declares no `defaults`
   * @param env further variables for Triad's processes
   */
  constructor(defaults: DefaultsVersion | undefined, env: Environment = {}) {
    this.defaults = defaults;
    this.env = env;
  }

  /** Returns the plays that have broken a rule, in the order of the stories. */
  async findFailures(stories: readonly Story[], onPlayed?: OnPlayed): Promise<readonly Play[]> {
    const failures = new Map<Story, Play>();
    const collect = (play: Play): void => {
      if (play.trace.violations.size > 0) failures.set(play.given, play);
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
    const stop = ({ deployment, worldServer }: Site) =>
      deployment.stop().finally(() => worldServer.stop());
    await Promise.all([...this.sites.values()].map(stop));
  }

  private async getSite(story: Story): Promise<Site> {
    const name = `${needsCluster(story)} ${story.isGuarded}`;
    const site = this.sites.get(name) ?? (await this.startSite(story));
    this.sites.set(name, site);
    return site;
  }

  private async createSpace(owner: TriadClient): Promise<NewKeyView & { space: string }> {
    // The last letter keeps a name that was cut short from looking like another space.
    const space = `space${++this.spaces}x`;
    const adding = owner.addKey({ name: space, space, can: ["operate"] });
    // If an election has taken the response, the secret is lost.
    const key = await unlessRefused(adding, "TRIAD_KEY_EXISTS");
    return key === undefined ? this.createSpace(owner) : { ...key, space };
  }

  private async startSite(story: Story): Promise<Site> {
    const worldServer = new WorldServer();
    const env = {
      ...this.env,
      WORLD_URL: await worldServer.start(),
      DEFAULTS: this.defaults ?? "",
      GUARDED: story.isGuarded ? "yes" : "",
    };
    // At a deployment, short steps finish, others are handed over, and slow calls are cut.
    const drainFlags = ["--drain", "1s", "--hand-over", "200ms"];
    const deployment = await (needsCluster(story)
      ? startCluster(env)
      : startServer(env, { drainFlags }));
    const owner = await TriadClient.connect({
      urls: deployment.urls,
      token: OWNER_TOKEN,
      ...PATIENT,
    });
    return { deployment, worldServer, owner };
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
      for (const story of queue) onPlayed(await this.play(site, story));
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
    // Tasks wait only for a provider that has answered before.
    if (how === "outage") await this.play(site, { channel: "tasks", tools: {}, actions: [] });
    const arrivals = stories.map((story) => ({ story, ...Promise.withResolvers<void>() }));
    const disruption = Promise.all(arrivals.map(({ promise }) => promise)).then(() =>
      how === "outage" ? site.worldServer.beginOutage() : site.deployment.disrupt(how),
    );
    const plays = arrivals.map(async ({ story, resolve: arrive }) => {
      const disrupt = (): Promise<void> => {
        arrive();
        return disruption;
      };
      onPlayed(await this.play(site, story, disrupt).finally(arrive));
    });
    await Promise.all([disruption, ...plays]);
  }

  private async play(
    { deployment: { urls }, worldServer, owner }: Site,
    story: Story,
    disrupt = () => Promise.resolve(),
  ): Promise<Play> {
    const { space, key, secret: token } = await this.createSpace(owner);
    const trace = new Trace();
    const client = await TriadClient.connect({
      urls,
      token,
      fetch: createCheckedFetch(trace),
      ...PATIENT,
    });
    const play = new Play(
      story,
      getDefaults({ defaults: this.defaults }),
      { space, urls, token, client },
      trace,
    );
    await play.world.start();
    worldServer.worlds.set(space, play.world);
    await playStory(play, disrupt);
    worldServer.worlds.delete(space);
    await play.world.stop();
    await unlessRefused(owner.removeKey(key), "TRIAD_KEY_NOT_FOUND");
    return play;
  }
}
