/**
 * The forms of each wish in a sentence: before a noun, after it, or alone. They must sound like
 * people and must not be chosen to suit the agents' grammar (`nlu/`).
 */
import type { Wish } from "../goal.ts";
import type { Random } from "../random.ts";
import { clockIn, numberIn, type Persona, phrase, titled } from "./phrase.ts";

export interface Forms {
  /** "cheap", before a noun; absent if there is no such form. */
  readonly before?: string;
  /** "in the north", after a noun. */
  readonly behind: string;
  /** "the north", as an answer. */
  readonly alone: string;
}

const PRICES: Readonly<Record<string, Forms>> = {
  cheap: {
    before: "cheap|cheap|inexpensive|budget|low-cost|affordable",
    behind:
      "that does not cost much|that is easy on the wallet|in the cheap price range|for little money",
    alone: "cheap|nothing dear|something cheap|on the cheap side",
  },
  moderate: {
    before: "moderately priced|moderately priced|mid-range|mid-priced|reasonably priced",
    behind:
      "in the moderate price range|in the middle price range|that is neither cheap nor dear|at a moderate price",
    alone: "moderate|moderately priced|mid-range|something in the middle",
  },
  expensive: {
    before: "expensive|upmarket|fancy|posh|high-end|really nice and expensive",
    behind:
      "in the expensive range|at the expensive end|that is on the expensive side|where money is no object",
    alone: "expensive|an expensive one|as fancy as it gets|upmarket",
  },
};

function areaForms(value: string): Forms {
  if (value === "centre")
    return {
      before: "central",
      behind:
        "in the centre|in the centre of town|in the city centre|right in the middle of town|downtown",
      alone: "the centre|the town centre|the middle of town|somewhere central",
    };
  return {
    behind: `in the ${value}|in the ${value} of town|in the ${value}ern part of town|at the ${value} end of town|on the ${value} side`,
    alone: `the ${value}|the ${value} end of town|the ${value} side|somewhere in the ${value}`,
  };
}

const TYPES: Readonly<Record<string, Forms>> = {
  guesthouse: {
    behind: "that is a guesthouse|that is a guest house|of the bed and breakfast kind",
    alone: "a guesthouse|a guest house|a bed and breakfast",
  },
  hotel: {
    behind: "that is a real hotel|that is a hotel and not a guesthouse",
    alone: "a hotel|a proper hotel|a hotel rather than a guesthouse",
  },
  museum: { behind: "that is a museum", alone: "a museum|museums|some museum" },
  park: { behind: "that is a park", alone: "a park|parks|a park or garden" },
  "night club": {
    behind: "that is a nightclub|where one can dance",
    alone: "a nightclub|a night club|a club to dance in",
  },
  theatre: {
    behind: "that is a theatre|that puts on plays",
    alone: "a theatre|a play at a theatre",
  },
  "swimming pool": {
    behind: "with a swimming pool|where we can swim",
    alone: "a swimming pool|a pool|a pool to swim in",
  },
  boat: { behind: "with boats|that goes by boat", alone: "a boat trip|boats|something with boats" },
  architecture: {
    behind: "with fine architecture|known for its architecture",
    alone: "architecture|some fine old architecture|an interesting building",
  },
  college: { behind: "that is a college", alone: "a college|colleges|one of the colleges" },
  cinema: {
    behind: "that is a cinema|that shows films",
    alone: "a cinema|a film at a cinema|the pictures",
  },
  concerthall: {
    behind: "that is a concert hall|with live music",
    alone: "a concert hall|a concert",
  },
};

function partyForms(value: string, persona: Persona): Forms {
  if (value === "1")
    return {
      behind: "for (one person|just me|myself only|me alone)",
      alone: "only me|just one|one person|just me",
    };
  const n = numberIn(value, persona);
  const pair = value === "2" ? "|for the two of us|for my wife and me|for a friend and myself" : "";
  return {
    behind: `for ${n} people|for ${n} people|for ${n} persons|for ${n} of us|for a party of ${n}|for ${n}${pair}`,
    alone: `${n}|${n} people|${n} of us|${n} persons|${n} in all`,
  };
}

function clockForms(slot: string, at: string): Forms {
  if (slot === "leaveAt")
    return {
      behind: `leaving after ${at}|that leaves after ${at}|departing at ${at} or later|no earlier than ${at}`,
      alone: `after ${at}|leaving after ${at}|not before ${at}|leaving at ${at} or later`,
    };
  if (slot === "arriveBy")
    return {
      behind: `arriving by ${at}|that gets (me|us) there by ${at}|that arrives before ${at}|to be there by ${at}`,
      alone: `arriving before ${at}|arriving by ${at}|there by ${at}|no later than ${at} at the other end`,
    };
  return {
    behind: `at ${at}|at ${at}|around ${at}|for ${at}`,
    alone: `${at}|at ${at}|around ${at}`,
  };
}

const STAY_ENDINGS = "night|nights";

function plainForms({ slot, value }: Wish, persona: Persona, random: Random): Forms {
  if (slot === "area") return areaForms(value);
  if (slot === "pricerange") return PRICES[value] ?? { behind: value, alone: value };
  if (slot === "type") return TYPES[value] ?? { behind: `of the type ${value}`, alone: value };
  if (slot === "people") return partyForms(value, persona);
  if (slot === "food") {
    const meals = value.endsWith("food") ? value : `${value} food`;
    return {
      before: value,
      behind: `that serves ${meals}|with ${meals}|with ${value} dishes|for a ${value} meal`,
      alone: `${value}|${meals}|something ${value}`,
    };
  }
  if (slot === "day")
    return {
      behind: `on ${titled(value)}|on ${titled(value)}|this ${titled(value)}|coming ${titled(value)}`,
      alone: `${titled(value)}|on ${titled(value)}|this ${titled(value)}`,
    };
  if (slot === "stay") {
    const n = numberIn(value, persona);
    const nights = value === "1" ? STAY_ENDINGS.split("|")[0] : STAY_ENDINGS.split("|")[1];
    return {
      behind: `for ${n} ${nights}|for ${n} ${nights}|to stay ${n} ${nights}`,
      alone: `${n} ${nights}|${n}|${n} ${nights} in all`,
    };
  }
  if (slot === "stars") {
    const n = numberIn(value, persona);
    return {
      before: `${n}-star|${n} star`,
      behind: `with ${n} stars|rated ${n} stars|that has ${n} stars`,
      alone: `${n} stars|a ${n}-star one|${n} stars, not more or less`,
    };
  }
  if (slot === "internet")
    return {
      behind: "with wifi|with free wifi|that has internet|where I can get online",
      alone: "wifi|free wifi|an internet connection",
    };
  if (slot === "parking")
    return {
      behind: "with parking|with free parking|with a place for our car|where we can park",
      alone: "parking|free parking|somewhere to leave the car",
    };
  if (slot === "departure")
    return {
      behind: "from {x}|leaving from {x}|starting from {x}".replaceAll("{x}", titled(value)),
      alone: "from {x}|{x}|starting from {x}".replaceAll("{x}", titled(value)),
    };
  if (slot === "destination")
    return {
      behind: "to {x}|going to {x}|bound for {x}".replaceAll("{x}", titled(value)),
      alone: "to {x}|{x}|going to {x}".replaceAll("{x}", titled(value)),
    };
  if (slot === "name")
    return {
      behind: `called ${titled(value)}`,
      alone: `${titled(value)}|the ${titled(value).replace(/^The /, "")}`,
    };
  if (slot === "department")
    return { behind: `with a ${value}|for the ${value}`, alone: `the ${value}` };
  return clockForms(slot, clockIn(value, persona, random));
}

/** The noun with which a user refers to a domain. */
export function nounOf(domain: string, random: Random): string {
  const nouns: Readonly<Record<string, string>> = {
    hotel: "hotel|hotel|hotel|place we are staying at|accommodation",
    restaurant: "restaurant|restaurant|restaurant|dinner|place we eat at",
    attraction: "attraction|place we are going to see|sight",
    train: "train|train|train ride|train journey",
  };
  return phrase(random, nouns[domain] ?? domain);
}

function pointedForms({ slot, like = "hotel", plain = false }: Wish, random: Random): Forms {
  const noun = nounOf(like, random);
  const bare = plain && random.chance(55);
  const both = (text: string): Forms => ({ behind: text, alone: text });
  if (slot === "people") {
    if (bare)
      return both(
        "for the same (group|party|people|number of people)|for all of us again|for the same number of people as before|for everyone again",
      );
    return both(
      `for the same (party|group|number of people) as (for|at) the ${noun}|for as many people as for the ${noun}`,
    );
  }
  if (slot === "day") {
    if (bare) return both("on the same day|the same day|on that same day|that day too");
    return both(
      `on the same day as the ${noun}|on the day of the ${noun}|the same day as our ${noun}`,
    );
  }
  if (slot === "area") {
    if (bare)
      return both(
        "in the same (area|part of town)|nearby|in that part of town too|in the same neighbourhood",
      );
    return both(
      `near the ${noun}|close to the ${noun}|in the same area as the ${noun}|in the same part of town as the ${noun}|not far from the ${noun}|around the corner from the ${noun}`,
    );
  }
  if (slot === "pricerange") {
    if (bare)
      return both("in the same price range|at about the same price|that costs about as much");
    return both(`in the same price range as the ${noun}|that costs about the same as the ${noun}`);
  }
  if (slot === "departure")
    return {
      behind: `from the ${noun}|leaving the ${noun}`,
      alone: `from the ${noun}|the ${noun}`,
    };
  if (slot === "destination")
    return { behind: `to the ${noun}|over to the ${noun}`, alone: `to the ${noun}|the ${noun}` };
  return both(
    "in time for (our|the) (reservation|booking|table)|by the time of (our|the) (reservation|booking)|to be there when our table is booked",
  );
}

/** The three forms of a wish, with random choices already made. */
export function formsOf(wish: Wish, persona: Persona, random: Random): Forms {
  const forms =
    wish.like === undefined ? plainForms(wish, persona, random) : pointedForms(wish, random);
  const behind = phrase(random, forms.behind);
  const alone = phrase(random, forms.alone);
  return forms.before === undefined
    ? { behind, alone }
    : { before: phrase(random, forms.before), behind, alone };
}
