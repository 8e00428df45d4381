/** Turns moves into sentences. A sentence contains all wishes of its move and no others. */
import type { Move } from "../agenda.ts";
import type { Errand, Wish } from "../goal.ts";
import type { Random } from "../random.ts";
import { joined, type Persona, phrase } from "./phrase.ts";
import { type Forms, formsOf, nounOf } from "./wishes.ts";

export interface Voice {
  readonly persona: Persona;
  readonly random: Random;
}

const NOUNS: Readonly<Record<string, string>> = {
  hotel: "hotel|hotel|place to stay|room|place to sleep|hotel room|place to spend the night",
  restaurant: "restaurant|restaurant|place to eat|restaurant|place for dinner|place to have lunch",
  attraction: "attraction|place to visit|place to see|sight|thing to do|attraction",
  train: "train|train|train|train connection",
  taxi: "taxi|taxi|cab|taxi ride",
};

/** Nouns that express a type by themselves. */
const TYPE_NOUNS: Readonly<Record<string, string>> = {
  guesthouse: "guesthouse|guest house|bed and breakfast|B&B",
  museum: "museum",
  park: "park|park to walk in",
  "night club": "nightclub|night club",
  theatre: "theatre",
  "swimming pool": "swimming pool|pool",
  boat: "boat trip|boat ride",
  architecture: "piece of architecture|building with interesting architecture",
  college: "college",
  cinema: "cinema|movie theatre",
  concerthall: "concert hall|concert",
};

const ASKED: Readonly<Record<string, string>> = {
  phone: "phone number|telephone number|phone number|number to call",
  address: "address|exact address|street address",
  postcode: "postcode|post code|postal code",
  fee: "entrance fee|price of admission|entry price",
  price: "fare|ticket price|price per ticket",
  duration: "travel time|journey time|length of the ride",
  trainID: "train number|train ID",
  car: "type of car|colour and make of the car|kind of car",
  ref: "reference number|booking reference|confirmation number",
};

const SLOT_NAMES: Readonly<Record<string, string>> = {
  area: "area|part of town|location",
  pricerange: "price|price range",
  food: "food|kind of food",
  type: "kind|type",
  stars: "stars|number of stars",
};

/** The wishes as one noun phrase: "a cheap place to eat in the north". */
function nounPhrase({ persona, random }: Voice, domain: string, wishes: readonly Wish[]): string {
  const type =
    domain === "train" || domain === "taxi"
      ? undefined
      : wishes.find(({ slot, value }) => slot === "type" && TYPE_NOUNS[value] !== undefined);
  const noun = phrase(
    random,
    (type && TYPE_NOUNS[type.value]) ?? NOUNS[domain] ?? domain,
    {},
    persona.slips,
  );
  const before: string[] = [];
  const behind: string[] = [];
  for (const wish of wishes) {
    if (wish === type) continue;
    const forms: Forms = formsOf(wish, persona, random);
    if (forms.before !== undefined && before.length < 2 && random.chance(65))
      before.push(forms.before);
    else behind.push(forms.behind);
  }
  return `a ${before.join(" ")} ${noun} ${behind.join(" ")}`;
}

const OPENINGS: readonly string[] = [
  "I need {np}.|I'm looking for {np}.|We're looking for {np}.|I'd like {np}, please.|We want {np}.|I am after {np}.|I'm trying to find {np}.|We could do with {np}.",
  "Could you find (me|us) {np}?|Can you suggest {np}?|Is there {np}?|Do you know {np}?|Would there be {np}?|Can I get {np}?|Do you happen to have {np}?",
  "Please find (me|us) {np}.|Find me {np}, please.|{np}, please.|I was told you could find {np}.|I was hoping for {np}.",
];

const TAXI_OPENINGS =
  "I need {np}.|Please send {np}.|Could you get (me|us) {np}?|Can I book {np}?|We'd like {np}, please.|Order {np} for us.|I want {np}.|Get me {np}, please.";

function opening(voice: Voice, domain: string, wishes: readonly Wish[]): string {
  const { random, persona } = voice;
  const np = nounPhrase(voice, domain, wishes);
  return phrase(
    random,
    domain === "taxi" ? TAXI_OPENINGS : random.pick(OPENINGS),
    { np },
    persona.slips,
  );
}

const NEEDS_POLICE =
  "I've been robbed.|Somebody took my purse.|My bicycle is gone, someone must have taken it.|I would like to report something stolen.|There was a break-in at our place.|I need the police.|Where is the nearest police station?";
const NEEDS_HOSPITAL =
  "I need the {department} of the hospital.|My son has to see the {department} at the hospital.|Is there a hospital with a {department}?|We are looking for the hospital, the {department}.|Someone here is not well, we need the {department}.";

/** "Please give me its phone number and postcode." */
function asking(voice: Voice, requests: readonly string[], own: string): string {
  const { random, persona } = voice;
  const what = joined(
    requests.map((request) => `${own} ${phrase(random, ASKED[request] ?? request)}`),
  );
  return phrase(
    random,
    "What is {what}?|Can I have {what}?|Could you give me {what}?|Please give me {what}.|I need {what}.|Tell me {what}, please.|Would you know {what}?|I'd like to have {what}.",
    { what },
    persona.slips,
  );
}

function service(voice: Voice, errand: Errand, requests: readonly string[]): string {
  const department = errand.wishes[0]?.value ?? "";
  const need = phrase(
    voice.random,
    errand.domain === "police" ? NEEDS_POLICE : NEEDS_HOSPITAL,
    { department },
    voice.persona.slips,
  );
  return requests.length === 0 ? need : `${need} ${asking(voice, requests, "the")}`;
}

const BOOKINGS: Readonly<Record<string, string>> = {
  hotel:
    "please book it {x}.|book it {x}.|I'd like to book it {x}.|can you book that {x}?|please reserve it {x}.|we'll take it {x}.|let's book that one {x}.|go ahead and book {x}.",
  restaurant:
    "please book a table {x}.|book a table {x}.|can you reserve a table {x}?|I'd like a table there {x}.|reserve it {x}, please.|we'll go there, {x} please.|make a reservation {x}.",
  train:
    "please book it {x}.|book seats {x}.|can I get tickets {x}?|I'll take that one {x}.|book that train {x}.|reserve seats {x}, please.",
};

const MEANT =
  "No, I mean the {noun}.|I was talking about the {noun}.|The {noun}, I mean.|It is about the {noun}.";

function meaning({ random }: Voice, domain: string): string {
  return phrase(random, MEANT, { noun: nounOf(domain, random) });
}

function booking(voice: Voice, errand: Errand, move: Move): string {
  const { random, persona } = voice;
  const { tell, requests } = move;
  const x = tell.map((wish) => formsOf(wish, persona, random).behind).join(" ");
  const agreed = move.plainly
    ? meaning(voice, errand.domain)
    : phrase(
        random,
        "Yes,|Great,|Perfect,|Sounds good,|Lovely,|Okay,|That will do,|Fine,|That's the one,|",
      );
  const book = phrase(
    random,
    BOOKINGS[errand.domain] ?? "please book it {x}.",
    { x },
    persona.slips,
  );
  const named = requests.filter((request) => request !== "ref" || random.chance(30));
  return named.length === 0
    ? `${agreed} ${book}`
    : `${agreed} ${book} ${asking(voice, named, "the")}`;
}

const AMENDS =
  "About the {noun} booking: can we make it {x} instead?|Going back to the {noun}, please change the booking, {x} instead.|I have to change the {noun} booking. It is {x} now.|Could you rebook the {noun}? It should be {x}.|Something came up, so the {noun} should be {x}. Please book it again.";
const ASKS_AGAIN =
  "Going back to the {noun}: {ask}|About the {noun}. {ask}|Coming back to the {noun}, {ask}|One question about the {noun}: {ask}|I forgot to ask about the {noun}. {ask}";

/** For words after a comma or a colon. */
export function lowerFirst(text: string): string {
  return /^(?:I|B&B)\b/.test(text) ? text : `${(text[0] ?? "").toLowerCase()}${text.slice(1)}`;
}

function again(voice: Voice, errand: Errand, move: Move): string {
  const { random, persona } = voice;
  const noun = nounOf(errand.domain, random);
  const x = move.tell.map((wish) => formsOf(wish, persona, random).behind).join(" ");
  if (move.kind === "amend") return phrase(random, AMENDS, { noun, x }, persona.slips);
  return phrase(
    random,
    ASKS_AGAIN,
    { noun, ask: lowerFirst(asking(voice, move.requests, "its")) },
    persona.slips,
  );
}

function answering({ persona, random }: Voice, { tell, free }: Move): string {
  if (tell.length > 0) {
    const forms = tell.map((wish) => formsOf(wish, persona, random));
    const x = joined(forms.map(({ alone, behind }) => (tell.length > 1 ? behind : alone)));
    return phrase(random, "{x}.|{x}, please.|{x}, if you would.|Well, {x}.|Hm, {x}.", { x }, 0);
  }
  const slot = phrase(random, SLOT_NAMES[free[0] ?? ""] ?? "that");
  return phrase(
    random,
    "I don't mind.|I have no preference.|Any {slot} will do.|The {slot} does not matter.|Whatever you recommend.|I'm not fussy about the {slot}.|We don't care about the {slot}.|You choose the {slot}.",
    { slot },
    persona.slips,
  );
}

const SHORT: Readonly<Partial<Record<Move["kind"], string>>> = {
  refine:
    "I'd like one {behind}.|It should be one {behind}.|We want one {behind}.|Preferably one {behind}.|Make it one {behind}, please.|Do you have one {behind}?|Ideally, {alone}.|I forgot to say: {alone}.",
  relent:
    "Oh. How about {alone}?|Pity. What about {alone} then?|Too bad. Then let's try {alone}.|In that case, one {behind}.|Never mind that, {alone} would be all right too.|Hm, would you have one {behind}?",
  rethink:
    "Actually, make that {alone} instead.|On second thoughts, I'd rather have {alone}.|Wait, {alone} after all.|Hmm, come to think of it, we'd prefer {alone}.|I changed my mind: {alone}, please.",
  correct:
    "No, I said {alone}.|Not quite. I meant {alone}.|Hold on, we need {alone}.|That's not right, I asked for {alone}.|Sorry, no. It has to be {alone}.",
};

function short({ persona, random }: Voice, move: Move): string {
  const forms = move.tell.map((wish) => formsOf(wish, persona, random));
  const alone = joined(forms.map((form) => form.alone));
  const behind = forms.map((form) => form.behind).join(" and ");
  return phrase(random, SHORT[move.kind] ?? "{alone}.", { alone, behind }, persona.slips);
}

const REPEATS =
  "Sorry, let me try again. {again}|Once more: {again}|Perhaps I wasn't clear. {again}|I'll put it differently. {again}|Let me start over. {again}";

/**
 * The sentence of a move. If the user was not understood, the sentence repeats the values in
 * digits.
 */
export function sentenceOf({ persona: usual, random }: Voice, errand: Errand, move: Move): string {
  const persona: Persona = move.plainly ? { ...usual, words: false, clock: "24h" } : usual;
  const voice: Voice = { persona, random };
  const { kind, domain } = errand;
  switch (move.kind) {
    case "open":
      return kind === "service"
        ? service(voice, errand, move.requests)
        : opening(voice, domain, move.tell);
    case "repeat":
      return phrase(random, REPEATS, {
        again:
          kind === "service"
            ? service(voice, errand, errand.requests)
            : opening(voice, domain, move.tell),
      });
    case "answer":
      return answering(voice, move);
    case "other":
      return phrase(
        random,
        "Is there anything else?|Do you have another one?|What else is there?|Any other suggestions?|Hm, is that the only one?",
        {},
        persona.slips,
      );
    case "book":
      return booking(voice, errand, move);
    case "amend":
      return again(voice, errand, move);
    case "ask":
      if (kind === "again") return again(voice, errand, move);
      return `${move.plainly ? meaning(voice, domain) : ""} ${asking(voice, move.requests, random.chance(50) ? "its" : "the")}`;
    default:
      return short(voice, move);
  }
}
