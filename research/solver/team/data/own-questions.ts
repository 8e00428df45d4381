/**
 * The project's own questions, for tests and for runs without recordings: at least two of each kind
 * that a tool can answer.
 */
import type { Kind } from "../questions/kinds.ts";
import type { Question } from "../questions/question.ts";

type Written = readonly [kind: Kind, text: string, gold: string];

const YES_NO = "\nOptions:\n- Yes\n- No";
const lettered = (...choices: readonly string[]): string =>
  `\nOptions:\n${choices.map((choice, i) => `(${String.fromCharCode(65 + i)}) ${choice}`).join("\n")}`;

const ROW =
  "The following paragraphs each describe a set of three objects arranged in a fixed order. The statements are logically consistent within each paragraph.";
const RETURN = "If you follow these instructions, do you return to the starting point?";
const ORDER = "Which sentence has the correct adjective order:";

const WRITTEN: readonly Written[] = [
  ["boolean_expressions", "not ( True and not False ) or False is", "False"],
  ["boolean_expressions", "False or not ( False and True ) is", "True"],
  ["boolean_expressions", "not not True and not ( False or True ) is", "False"],
  ["boolean_expressions", "True or False and False is", "True"],
  ["multistep_arithmetic", "((2 - 5 * 3) + (-4 - -6)) =", "-11"],
  ["multistep_arithmetic", "(7 - (2 - -3) * (1 + 1)) =", "-3"],
  ["multistep_arithmetic", "((0 * 8 - 0) - (3 - 3)) =", "0"],
  ["multistep_arithmetic", "((9 - 4 - 2) * (-1 * -7)) =", "21"],
  [
    "word_sorting",
    "Sort the following words alphabetically: List: river oven apple",
    "apple oven river",
  ],
  [
    "word_sorting",
    "Sort the following words alphabetically: List: stone stoneware stony",
    "stone stoneware stony",
  ],
  ["word_sorting", "Sort the following words alphabetically: List: zinc quartz", "quartz zinc"],
  [
    "word_sorting",
    "Sort the following words alphabetically: List: lemon lamp limb lark",
    "lamp lark lemon limb",
  ],
  [
    "dyck_languages",
    "Complete the rest of the sequence, making sure that the parentheses are closed properly. Input: ( [ ] { <",
    "> } )",
  ],
  [
    "dyck_languages",
    "Complete the rest of the sequence, making sure that the parentheses are closed properly. Input: [ [ ( ) ]",
    "]",
  ],
  ["navigate", `${RETURN} Take 3 steps. Turn around. Take 3 steps.${YES_NO}`, "Yes"],
  [
    "navigate",
    `${RETURN} Always face forward. Take 2 steps left. Take 2 steps forward. Take 2 steps right.${YES_NO}`,
    "No",
  ],
  [
    "navigate",
    `${RETURN} Take 4 steps. Turn left. Take 1 step. Turn right. Take 4 steps.${YES_NO}`,
    "No",
  ],
  [
    "navigate",
    `${RETURN} Always face forward. Take 5 steps backward. Take 1 step right. Take 5 steps forward. Take 1 step left.${YES_NO}`,
    "Yes",
  ],
  [
    "web_of_lies",
    "Question: Ivo lies. Mara says Ivo lies. Kim says Mara lies. Does Kim tell the truth?",
    "No",
  ],
  [
    "web_of_lies",
    "Question: Lou tells the truth. Ned says Lou lies. Oda says Ned lies. Does Oda tell the truth?",
    "Yes",
  ],
  [
    "tracking_shuffled_objects",
    `Alice, Bob, and Claire are on the same team. At the start of the match, they are each assigned to a position: Alice is playing keeper, Bob is playing striker, and Claire is playing left back.\nAs the game progresses, pairs of players occasionally swap positions. First, Claire and Alice trade positions. Then, Claire and Bob trade positions. At the end of the match, Bob is playing${lettered("left back", "keeper", "striker")}`,
    "(B)",
  ],
  [
    "tracking_shuffled_objects",
    `Alice, Bob, and Claire are at a fair. At the start, they each have a prize: Alice has a blue kite, Bob has a red kite, and Claire has a tin drum.\nAs the day goes on, they swap. First, Alice and Bob swap prizes. Then, Bob and Claire swap prizes. Finally, Claire and Alice swap prizes. At the end of the day, Alice has the${lettered("blue kite", "red kite", "tin drum")}`,
    "(A)",
  ],
  [
    "object_counting",
    "I have two plums, a violin, a head of cabbage, and three pears. How many fruits do I have?",
    "5",
  ],
  ["object_counting", "I have a table, four knives, and an owl. How many objects do I have?", "6"],
  [
    "object_counting",
    "I have a goat, two mice, a flute, and a wolf. How many animals do I have?",
    "4",
  ],
  [
    "object_counting",
    "I have a harp, two drums, a stalk of celery, and a trumpet. How many musical instruments do I have?",
    "4",
  ],
  [
    "logical_deduction",
    `${ROW} In a race, there were three runners: Ida, Jon, and Kai. Kai finished below Ida. Jon finished above Ida.${lettered("Ida finished first", "Jon finished first", "Kai finished first")}`,
    "(B)",
  ],
  [
    "logical_deduction",
    `${ROW} On a wall, there are three pictures: a map, a photo, and a print. The map is to the right of the photo. The print is the leftmost.${lettered("The map is the rightmost", "The photo is the rightmost", "The print is the rightmost")}`,
    "(A)",
  ],
  [
    "temporal_sequences",
    `Today, Mara went to the bakery. Between what times could they have gone?\nWe know that:\nMara woke up at 6am.\nIvo saw Mara swimming at the pool from 6am to 9am.\nKim saw Mara reading at home from 11am to 4pm.\nThe bakery was closed after 4pm.\nBetween what times could Mara have gone to the bakery?${lettered("6am to 9am", "9am to 11am", "11am to 4pm", "4pm to 6pm")}`,
    "(B)",
  ],
  [
    "temporal_sequences",
    `Today, Leo went to the museum. Between what times could they have gone?\nWe know that:\nLeo woke up at 8am.\nAda saw Leo cooking from 10am to 12pm.\nBo saw Leo at work from 12pm to 8pm.\nThe museum was closed after 8pm.\nBetween what times could Leo have gone to the museum?${lettered("12pm to 8pm", "10am to 12pm", "8am to 10am", "7am to 8am")}`,
    "(C)",
  ],
  ["hyperbaton", `${ORDER}${lettered("wooden small old box", "small old wooden box")}`, "(B)"],
  [
    "hyperbaton",
    `${ORDER}${lettered("lovely round green Greek vase", "green lovely Greek round vase")}`,
    "(A)",
  ],
  [
    "geometric_shapes",
    `This SVG path element <path d="M 0.00,0.00 L 4.00,0.00 L 2.00,3.00 L 0.00,0.00"/> draws a${lettered("circle", "kite", "pentagon", "rectangle", "triangle")}`,
    "(E)",
  ],
  [
    "geometric_shapes",
    `This SVG path element <path d="M 1.00,1.00 L 5.00,1.00 M 5.00,1.00 L 5.00,3.00 L 1.00,3.00 L 1.00,1.00"/> draws a${lettered("circle", "hexagon", "rectangle", "triangle")}`,
    "(C)",
  ],
];

export const OWN_QUESTIONS: readonly Question[] = WRITTEN.map(([kind, text, gold], i) => ({
  id: `own/${kind}/${i}`,
  text,
  kind,
  gold,
  recorded: {},
}));
