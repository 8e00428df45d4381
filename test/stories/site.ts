/** A deployment of the team, real or simulated, and the world around it. Each story gets a space there. */
import { type NewKeyView, TriadClient } from "triad/client";
import { ActorPlay } from "./actors/actor-play.ts";
import type { ActorAction } from "./actors/script.ts";
import { type Deployment, type Environment, OWNER_TOKEN } from "./deployments.ts";
import { checkActorVersions } from "./invariants/actors.ts";
import { checkVersions } from "./invariants/versions.ts";
import { createCheckedFetch, unlessRefused } from "./people/requests.ts";
import { type Access, PATIENCE_MS, Play } from "./play.ts";
import { type PlayHooks, playStory, playWithActors } from "./play-story.ts";
import type { Disruption, Story } from "./script/story.ts";
import { Trace } from "./trace.ts";
import { WorldServer } from "./world/world-server.ts";

const PATIENT = { unreachableMs: PATIENCE_MS, retryMs: PATIENCE_MS, tryMs: PATIENCE_MS };

type KeyAccess = Access & Pick<NewKeyView, "key">;

export class Site {
  readonly deployment: Deployment;
  readonly worldServer: WorldServer;
  private readonly owner: TriadClient;
  private spaces = 0;

  private constructor(deployment: Deployment, worldServer: WorldServer, owner: TriadClient) {
    this.deployment = deployment;
    this.worldServer = worldServer;
    this.owner = owner;
  }

  /** @param deploy gets the variables that the team needs */
  static async open(
    { isGuarded, actors }: Story,
    deploy: (env: Environment) => Promise<Deployment>,
  ): Promise<Site> {
    const worldServer = new WorldServer();
    const deployment = await deploy({
      WORLD_URL: await worldServer.start(),
      GUARDED: isGuarded ? "yes" : "",
      ACTORS: actors ? "yes" : "",
    });
    const { urls } = deployment;
    const owner = await TriadClient.connect({ urls, token: OWNER_TOKEN, ...PATIENT });
    return new Site(deployment, worldServer, owner);
  }

  /** Call this before the stories that will meet the disruption. */
  async prepare(how: Disruption): Promise<void> {
    // Tasks wait only for a provider that has answered before.
    if (how === "outage") await this.play({ channel: "tasks", tools: {}, actions: [] });
  }

  async disrupt(how: Disruption): Promise<void> {
    if (how === "outage") this.worldServer.beginOutage();
    else await this.deployment.disrupt(how);
  }

  async play(
    story: Story,
    hooks: PlayHooks = { disrupt: () => Promise.resolve() },
    trace: Trace = new Trace(),
  ): Promise<Play> {
    const { worlds } = this.worldServer;
    const access = await this.connect(trace);
    const play = new Play(story, access, trace);
    await play.world.start();
    worlds.set(access.space, play.world);
    if (story.actors === undefined) await playStory(play, hooks);
    else await this.playActors(play, story.actors, hooks);
    if (story.hasCanary && (await this.isCanaryRunning())) checkVersions(play);
    worlds.delete(access.space);
    await play.world.stop();
    await this.disconnect(access);
    return play;
  }

  private async playActors(
    play: Play,
    actions: readonly ActorAction[],
    hooks: PlayHooks,
  ): Promise<void> {
    const trace = play.trace.branch();
    const access = await this.connect(trace);
    const actors = new ActorPlay(actions, access, trace);
    await playWithActors(play, actors, hooks);
    if (play.story.hasCanary && (await this.isCanaryRunning()))
      checkActorVersions(actors, actors.audit);
    play.trace.append("== the actors' part", trace);
    await this.disconnect(access);
  }

  private async connect(trace: Trace): Promise<KeyAccess> {
    const { urls } = this.deployment;
    const { space, key, secret: token } = await this.createSpace();
    const fetch = createCheckedFetch(trace);
    const client = await TriadClient.connect({ urls, token, fetch, ...PATIENT });
    return { space, urls, token, client, key };
  }

  private async disconnect({ key }: KeyAccess): Promise<void> {
    await unlessRefused(this.owner.removeKey(key), "TRIAD_KEY_NOT_FOUND");
  }

  stop(): Promise<void> {
    return this.deployment.stop().finally(() => this.worldServer.stop());
  }

  /** A canary that fails its trial is rolled back, and all tasks then move to the other version. */
  private async isCanaryRunning(): Promise<boolean> {
    return (await this.owner.versions()).some(({ share }) => share > 0 && share < 1);
  }

  private async createSpace(): Promise<NewKeyView & { space: string }> {
    // The last letter keeps a name that was cut short from looking like another space.
    const space = `space${++this.spaces}x`;
    const adding = this.owner.addKey({ name: space, space, can: ["operate"] });
    // If an election has taken the response, the secret is lost.
    const key = await unlessRefused(adding, "TRIAD_KEY_EXISTS");
    return key === undefined ? this.createSpace() : { ...key, space };
  }
}
