/**
 * defineTeam: all mistakes are reported together and by name. Also defaults, the manifest, its
 * digest, and prototypes.
 */
import { embedText, limits, ROUTING_DIM, TriadError } from "@triad/protocol";
import { describe, expect, test } from "vitest";
import { partsOf } from "../../src/authoring/manifest-parts.ts";
import { choosePrototypes } from "../../src/authoring/routing/prototypes.ts";
import {
  defineAgent,
  defineTeam,
  digestOf,
  manifestOf,
  type StepAgentOptions,
  type TeamOptions,
} from "../../src/index.ts";

const agent = (more: Partial<StepAgentOptions> = {}): StepAgentOptions =>
  defineAgent({
    name: "hotels",
    prompt: { template: "{{input:text:required}}", version: 1 },
    capabilities: { hotels: 0.9 },
    step: (turn) => turn.finish(),
    ...more,
  });
const team = (more: Partial<TeamOptions> = {}): TeamOptions => ({
  name: "concierge",
  skills: ["hotels", "trains"],
  agents: [agent()],
  ...more,
});

function refusal(config: unknown): TriadError {
  try {
    defineTeam(config as TeamOptions);
  } catch (error) {
    if (error instanceof TriadError) return error;
    throw error;
  }
  throw new Error("the team was accepted");
}

describe("defineTeam", () => {
  test('accepts `defaults: "1.1"`, which changes nothing', () => {
    const declared = manifestOf(defineTeam(team({ defaults: "1.1" })));
    expect(declared).toEqual(manifestOf(defineTeam(team())));
    expect(declared.defaults).toBe("1.1");
  });

  test.each(["0.6", "1.0"])('refuses `defaults: "%s"` with the upgrade step', (defaults) => {
    expect(refusal({ ...team(), defaults })).toMatchObject({
      code: "TRIAD_TEAM_INVALID",
      message: expect.stringMatching(
        /defaults: .*Delete the line.*"Older defaults" \(docs\/production\/upgrading\.md\)/,
      ),
    });
  });

  test("fills in defaults", () => {
    const defined = defineTeam(team({ agents: [agent({ retry: { attempts: 5 } })] }));
    expect(defined.negotiation).toEqual({
      alpha: "auto",
      lambda: 1,
      beta: 0.2,
      weights: "uniform",
      stepPolicy: "reject",
    });
    expect(defined.agents[0]).toMatchObject({
      timeoutMs: 300_000,
      retry: { attempts: 5, backoffMs: limits.RETRY_BACKOFF_MS_DEFAULT },
      concurrency: limits.CONCURRENCY_DEFAULT,
      view: { textTokens: 128, factTokens: 512 },
      examples: [],
    });
  });

  test("uses the agents' skills if none are listed", () => {
    expect(defineTeam({ name: "t", agents: [agent()] }).skills).toEqual(["hotels"]);
  });

  test("reports all problems at once in one line, each with its place", () => {
    const error = refusal(
      team({
        name: "bad name",
        agents: [
          agent({ timeoutMs: 0, capabilities: { hotels: 2 }, retry: { attempts: 0 } }),
          { ...agent(), name: "x.y" },
        ],
      }),
    );
    expect(error.code).toBe("TRIAD_TEAM_INVALID");
    expect(error.message).toMatch(/5 problems: /);
    for (const place of [
      "name: ",
      'agent "hotels", timeoutMs: ',
      'agent "hotels", capabilities, hotels: ',
      'agent "hotels", retry, attempts: ',
      'agent "x.y", name: ',
    ]) {
      expect(error.message).toContain(place);
    }
    expect(error.message).not.toContain("\n");
  });

  test.each([
    [
      "an unknown skill",
      team({ agents: [agent({ capabilities: { trams: 0.5 } })] }),
      '"trams" is not one of the team',
    ],
    [
      "a skill with an invalid name",
      team({ agents: [agent({ capabilities: { "good at": 0.5 } })] }),
      "good at: is not a skill name",
    ],
    [
      "two agents with the same name",
      team({ agents: [agent(), agent()] }),
      'two are named "hotels"',
    ],
    [
      "an agent with examples and a forbidden name",
      team({ agents: [agent({ name: "prototype", examples: ["a"] })] }),
      "can't be used with examples",
    ],
    [
      "a skill that is listed twice",
      team({ skills: ["hotels", "hotels"] }),
      '"hotels" is listed twice',
    ],
    [
      "a misspelt field",
      team({ agents: [{ ...agent(), capabilites: {} } as StepAgentOptions] }),
      "capabilites",
    ],
    ["no agents", team({ agents: [] }), "agents"],
    [
      "no step",
      team({ agents: [{ ...agent(), step: undefined as never }] }),
      "is missing; an agent needs `instructions` or a `step`",
    ],
    ["no team but a number", 7, "team"],
    ["undefined instead of a team", undefined, "team"],
    ["a negative alpha", team({ negotiation: { alpha: -1 } }), "negotiation.alpha"],
  ])("refuses %s", (_what, config, problem) => {
    const error = refusal(config);
    expect(error.code).toBe("TRIAD_TEAM_INVALID");
    expect(error.message).toContain(problem);
  });

  test("throws TRIAD_TEMPLATE_INVALID if a template is the only problem, otherwise lists it with the others", () => {
    const broken = agent({ prompt: { template: "Hello\n{{input}}", version: 1 } });
    expect(refusal(team({ agents: [broken] }))).toMatchObject({
      code: "TRIAD_TEMPLATE_INVALID",
      details: { agent: "hotels", line: 2, column: 1 },
    });
    const both = refusal(
      team({ agents: [broken, agent({ name: "b", capabilities: { trams: 1 } })] }),
    );
    expect(both.code).toBe("TRIAD_TEAM_INVALID");
    expect(both.message).toContain("2 problems");
  });
});

describe("the manifest of a team", () => {
  const examples = ["a cheap hotel", "a room in the centre", "a guest house with parking"];

  test("contains the declarations without code, and has a stable digest", () => {
    const make = () =>
      manifestOf(
        defineTeam(
          team({
            agents: [agent({ examples }), agent({ name: "trains", capabilities: { trains: 0.8 } })],
          }),
        ),
      );
    const manifest = make();
    expect(manifest.agents[0]).not.toHaveProperty("step");
    expect(manifest.agents[0]).not.toHaveProperty("model");
    expect(manifest.idf.length).toBe(ROUTING_DIM * 4);
    expect(Object.keys(manifest.prototypes)).toEqual(["hotels"]);
    expect(manifest.prototypes["hotels"]?.map((prototype) => prototype.length)).toEqual([
      ROUTING_DIM,
      ROUTING_DIM,
      ROUTING_DIM,
    ]);
    expect(digestOf(manifest)).toBe(digestOf(make()));
  });

  test("has a digest that changes with the declarations but not with code", () => {
    const digest = (more: Partial<StepAgentOptions>) =>
      digestOf(manifestOf(defineTeam(team({ agents: [agent(more)] }))));
    expect(digest({ step: (turn) => turn.finish({ output: "other" }) })).toBe(digest({}));
    expect(digest({ timeoutMs: 1_234 })).not.toBe(digest({}));
    expect(digest({ examples })).not.toBe(digest({}));
    expect(digest({ view: { textTokens: 77 } })).not.toBe(digest({}));
    expect(digest({ price: { inputUsdPerMillion: 1, outputUsdPerMillion: 2 } })).not.toBe(
      digest({}),
    );
  });

  test("has no idf if there are no examples", () => {
    expect(manifestOf(defineTeam(team())).idf.length).toBe(0);
  });

  test("is split into at most the allowed number of parts, and a larger one is refused", () => {
    // A little more than half a part, so that no two agents fit into one.
    const length = limits.MANIFEST_PART_BYTES / 2;
    const agents = (count: number): readonly StepAgentOptions[] =>
      Array.from({ length: count }, (_, i) =>
        agent({ name: `a${i}`, prompt: { template: "x".repeat(length), version: 1 } }),
      );
    const most = (limits.MANIFEST_PARTS_MAX * limits.MANIFEST_PART_BYTES) / 2;
    const parts = partsOf(
      manifestOf(defineTeam(team({ agents: agents(Math.floor(most / (length + 512))) }))),
    );
    expect(parts.length).toBeGreaterThan(limits.MANIFEST_PARTS_MAX / 2);
    expect(parts.length).toBeLessThanOrEqual(limits.MANIFEST_PARTS_MAX);
    expect(() => manifestOf(defineTeam(team({ agents: agents(most / length) })))).toThrow(
      expect.objectContaining({ code: "TRIAD_TEAM_INVALID" }),
    );
  });

  test("contains at most AGENTS_MAX agents", () => {
    const agents = (count: number): readonly StepAgentOptions[] =>
      Array.from({ length: count }, (_, i) => agent({ name: `a${i}` }));
    expect(defineTeam(team({ agents: agents(limits.AGENTS_MAX) })).agents).toHaveLength(
      limits.AGENTS_MAX,
    );
    expect(refusal(team({ agents: agents(limits.AGENTS_MAX + 1) })).code).toBe(
      "TRIAD_TEAM_INVALID",
    );
  });
});

describe("choosePrototypes", () => {
  const topics = [
    "cheap hotel with parking",
    "train to cambridge on tuesday",
    "indian restaurant in the centre",
  ];
  const embedded = topics.flatMap((topic) =>
    Array.from({ length: 10 }, (_, i) => embedText(`${topic} for ${i} people`, ROUTING_DIM)),
  );
  const dot = (a: Float32Array, b: Float32Array): number =>
    a.reduce((sum, x, i) => sum + x * (b[i] ?? 0), 0);

  test("returns a few vectors unchanged", () => {
    expect(choosePrototypes(embedded.slice(0, 5), 16)).toEqual(embedded.slice(0, 5));
  });

  test("reduces many vectors to unit vectors that cover every topic, the same each time", () => {
    const prototypes = choosePrototypes(embedded, 3);
    expect(prototypes.length).toBe(3);
    for (const prototype of prototypes) expect(dot(prototype, prototype)).toBeCloseTo(1, 5);
    for (const topic of topics) {
      const query = embedText(topic, ROUTING_DIM);
      expect(Math.max(...prototypes.map((prototype) => dot(prototype, query)))).toBeGreaterThan(
        0.8,
      );
    }
    expect(choosePrototypes(embedded, 3)).toEqual(prototypes);
  });
});
