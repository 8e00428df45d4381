/**
 * Generates a conversation with planted facts. The opening states all facts. Then comes small talk,
 * one utterance per hop, and every second hop changes a fact. The result depends only on the
 * arguments, so the experiment's process and the live cluster's workers get the same words.
 *
 * - The number of required facts stays the same at every hop: a dropped fact is replaced.
 * - To confuse a careless reader, names differ in only a digit or two, values repeat, and the
 *   latest value counts.
 * - Details are mentioned, but never recorded as facts. Only text can carry them.
 */
import { SeededRandom } from "@triad/testkit";

export interface Said {
  readonly by: string;
  readonly text: string;
  /** The facts that the speaker set, by name. null drops a fact. */
  readonly facts: Readonly<Record<string, string | null>>;
}

export interface Detail {
  readonly thing: string;
  readonly place: string;
}

export interface ChainScript {
  readonly opening: readonly Said[];
  /** One utterance per agent step. Hop n is at index n − 1. */
  readonly hops: readonly Said[];
  readonly details: readonly Detail[];
}

export const DESKS = ["amber", "basil", "cedar"] as const;
/** The most observations that a task can bring along (limits.OBSERVATIONS_MAX). */
const OPENING_MAX = 16;
const DETAILS = 4;
const CHANGE_EVERY = 2;
const DROP_EVERY = 8;

const VALUES: readonly string[] = (
  "elm oak ash birch maple pine cedar willow poplar hazel rowan alder beech larch spruce fir holly ivy fern moss clover thistle " +
  "rose lily daisy tulip violet poppy iris peony aster lotus orchid heather lavender jasmine"
).split(" ");
const THINGS: readonly string[] =
  "ladder lantern hammer kettle trumpet compass saddle anchor basket mirror pillow bucket".split(
    " ",
  );
const PLACES: readonly string[] =
  "cellar attic garage kitchen stable library garden chapel harbour bakery tower workshop".split(
    " ",
  );
const TALK: readonly string[] = [
  "I have spoken with the people next door and they are happy with how it goes.",
  "There was some traffic on the way, so this took a little longer than usual.",
  "The weather should stay dry until the evening, which helps everyone.",
  "Thank you for waiting, I am looking at the list right now.",
  "If anything else comes up, just tell whoever you speak with next.",
  "We had a similar case last month and it ended well.",
  "I will pass this on to my colleague, who knows more about it.",
  "Please bear with me for a moment while I write that down.",
];

export const sentenceOf = (name: string, value: string | null): string =>
  value === null ? `${name} is dropped.` : `${name} is ${value}.`;
const detailSentence = ({ thing, place }: Detail): string =>
  `By the way, the ${thing} is kept in the ${place}.`;
export const questionOf = ({ thing }: Detail): string => `Where is the ${thing} kept?`;

function drawn<T>(random: SeededRandom, items: readonly T[], count: number): readonly T[] {
  const left = [...items];
  return Array.from(
    { length: count },
    () => left.splice(random.integer(0, left.length - 1), 1)[0]!,
  );
}

export function chainScript(seed: number, facts: number, hops: number): ChainScript {
  const random = new SeededRandom(seed * 7919 + facts);
  const details = drawn(random, THINGS, DETAILS).map(
    (thing): Detail => ({ thing, place: random.pick(PLACES) }),
  );
  const live = new Map<string, string>();
  for (let i = 1; i <= facts; i++) live.set(`room.${i}`, random.pick(VALUES));
  const opening = openingOf([...live], details);
  let named = facts;
  const said = Array.from({ length: hops }, (_, at): Said => {
    const hop = at + 1;
    const changes: Record<string, string | null> = {};
    if (hop % CHANGE_EVERY === 0) {
      const name = random.pick([...live.keys()]);
      if (hop % DROP_EVERY === 0) {
        changes[name] = null;
        changes[`room.${++named}`] = random.pick(VALUES);
      } else {
        changes[name] = random.pick(VALUES.filter((value) => value !== live.get(name)));
      }
      applyChanges(live, changes);
    }
    const talk = drawn(random, TALK, 2);
    const sentences = Object.entries(changes).map(([name, value]) => sentenceOf(name, value));
    return {
      by: DESKS[at % DESKS.length]!,
      text: [talk[0], ...sentences, talk[1]].join(" "),
      facts: changes,
    };
  });
  return { opening, hops: said, details };
}

function openingOf(
  facts: readonly (readonly [string, string])[],
  details: readonly Detail[],
): readonly Said[] {
  const groups = Math.min(facts.length, OPENING_MAX - details.length);
  const told = Array.from({ length: groups }, (_, group): Said => {
    const share = facts.slice(
      Math.floor((group * facts.length) / groups),
      Math.floor(((group + 1) * facts.length) / groups),
    );
    return {
      by: "guest",
      text: share.map(([name, value]) => sentenceOf(name, value)).join(" "),
      facts: Object.fromEntries(share),
    };
  });
  // Spread the details over the opening. At its end, a window would keep them longest.
  const every = Math.max(1, Math.floor(groups / details.length));
  details.forEach((detail, i) => {
    told.splice(Math.min(told.length, i * (every + 1)), 0, {
      by: "guest",
      text: detailSentence(detail),
      facts: {},
    });
  });
  return told;
}

function applyChanges(facts: Map<string, string>, changes: Said["facts"]): void {
  for (const [name, value] of Object.entries(changes)) {
    if (value === null) facts.delete(name);
    else facts.set(name, value);
  }
}

/**
 * The facts that are valid after these utterances, each with the number (from 1) of the utterance
 * that set it.
 */
export function factsAfter(
  said: readonly Said[],
): ReadonlyMap<string, { readonly value: string; readonly setBy: number }> {
  const facts = new Map<string, { readonly value: string; readonly setBy: number }>();
  said.forEach((one, at) => {
    for (const [name, value] of Object.entries(one.facts)) {
      if (value === null) facts.delete(name);
      else facts.set(name, { value, setBy: at + 1 });
    }
  });
  return facts;
}
