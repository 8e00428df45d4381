/**
 * Tests that nobody without a password gets into the NATS cluster that docs/production/clusters.md describes,
 * neither as a client nor as another nats-server.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { eventually, freePorts, NatsServer } from "@triad/testkit";
import { expect, it } from "vitest";
import { PlainNats } from "./support/plain-nats.ts";

const page = readFileSync(join(import.meta.dirname, "../../docs/production/clusters.md"), "utf8");
const documented = /# nats\.conf\nlisten: .*\n([\s\S]*?)```/.exec(page)?.[1] ?? "";

it("a nats-server without the password of the routes hears nothing of the documented cluster", async () => {
  const route = await freePorts(1);
  const own = documented.replaceAll(/(?:0\.0\.0\.0|10\.0\.0\.\d):6222/g, `127.0.0.1:${route}`);
  await using server = await NatsServer.start({ config: own });
  const guest = (secret: string): string =>
    `cluster { name: triad, listen: "127.0.0.1:-1", routes: ["nats://${secret}127.0.0.1:${route}"] }`;
  await using stranger = await NatsServer.start({ config: guest("") });
  await eventually("the route is refused", () => /authoriz|authentic/i.test(server.log));

  await using friend = await NatsServer.start({ config: guest("route:ROUTE_PASSWORD@") });
  const heard: string[] = [];
  await using byStranger = await PlainNats.connect(stranger.url);
  byStranger.subscribe(">", () => heard.push("stranger"));
  await byStranger.flush();
  await using byFriend = await PlainNats.connect(friend.url);
  byFriend.subscribe("secret", () => heard.push("friend"));
  await byFriend.flush();
  await using speaker = await PlainNats.connect(server.url.replace("//", "//triad:PASSWORD@"));
  await eventually("the friend hears", () => {
    speaker.publish("secret", new Uint8Array(1));
    return heard.includes("friend");
  });
  await byStranger.flush();
  expect(heard).not.toContain("stranger");
});
