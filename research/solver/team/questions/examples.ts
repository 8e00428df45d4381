/**
 * Typical questions of each kind, in the project's own words. The reader assigns a question to the
 * kind with the nearest examples.
 */
import type { Kind } from "./kinds.ts";

export const KIND_EXAMPLES: Readonly<Record<Kind, readonly string[]>> = {
  boolean_expressions: [
    "not ( False ) or True and False is",
    "True and not not ( not True or False ) is",
    "( False or True ) and ( not False ) is",
  ],
  causal_judgement: [
    "How would a typical person answer this question about causation? Two guards sleep and a thief walks in. Did the thief walk in because the first guard slept?",
    "A typical person is asked: a manager starts a plan knowing that it will harm the river. Did he intentionally harm the river? Did his act cause it?",
  ],
  date_understanding: [
    "Today is March 3rd, 1988. What is the date one week ago in MM/DD/YYYY?",
    "Yesterday was the last day of May 2012. What is the date tomorrow in MM/DD/YYYY?",
    "Ann was born on the first Sunday of 1990 and today is her birthday. What is the date 24 hours later?",
  ],
  disambiguation_qa: [
    "In the following sentences, explain the antecedent of the pronoun (which thing the pronoun refers to), or state that it is ambiguous. Sentence: The baker thanked the farmer because she had brought eggs.",
    "Which person does the pronoun he refer to, or is it ambiguous? Sentence: The clerk called the guard after he came back.",
  ],
  dyck_languages: [
    "Complete the rest of the sequence, making sure that the parentheses are closed properly. Input: ( { [ ]",
    "Close what is open in this sequence of brackets. Input: < < [ ] >",
  ],
  formal_fallacies: [
    "It is hard to know who is related to whom. The following argument seeks to clarify this: First, every cousin of Ada is a friend of Bo. Therefore, no friend of Bo is a cousin of Ada. Is the argument, given the explicitly stated premises, deductively valid or invalid?",
    "To begin with, whoever is a member is not a guest. From this follows: some guest is not a member. Is this deductively valid, given the premises?",
  ],
  geometric_shapes: [
    'This SVG path element <path d="M 1.00,2.00 L 3.00,4.00 L 5.00,1.00 L 1.00,2.00"/> draws a (A) circle (B) triangle (C) pentagon',
    'Which shape does the SVG path <path d="M 0.00,0.00 A 2.00,2.00 0.00 1,0 4.00,0.00"/> draw?',
  ],
  hyperbaton: [
    "Which sentence has the correct adjective order: (A) round tiny red ball (B) tiny round red ball",
    "Which order of the adjectives is correct: (A) Greek old lovely vase (B) lovely old Greek vase",
  ],
  logical_deduction: [
    "The following paragraphs each describe a set of three objects arranged in a fixed order. The statements are logically consistent within each paragraph. On a bench, there are three cats: a black cat, a white cat, and a tabby. The tabby is the leftmost. The white cat is to the right of the black cat.",
    "The following paragraphs each describe a set of five objects arranged in a fixed order. In a race, there were five runners. Lee finished above Kim. Kim finished last.",
    "A shop sells three cakes. The statements are logically consistent. The lemon cake is cheaper than the plum cake. The plum cake is the second-most expensive.",
  ],
  movie_recommendation: [
    "Find a movie similar to Alien, The Matrix, Titanic, Gladiator: (A) Jaws (B) Clue",
    "Which movie is similar to Toy Story, Heat, Rocky?",
  ],
  multistep_arithmetic: [
    "((3 + -2 * 4) * (7 - 9 - -1)) =",
    "((-5 * -6 - 2 - 8) + (1 * 0 + 4 * 4)) =",
    "((8 + 9) - (0 - 3 * -3 + 5)) =",
  ],
  navigate: [
    "If you follow these instructions, do you return to the starting point? Take 3 steps. Turn left. Take 2 steps. Turn around.",
    "If you follow these instructions, do you return to the starting point? Always face forward. Take 4 steps right. Take 4 steps left. Take 1 step backward.",
  ],
  object_counting: [
    "I have two lamps, a chair, and three ovens. How many objects do I have?",
    "I have an apple, two trumpets, a dog, and a carrot. How many fruits do I have?",
    "I have a cat, two pigs, a piano, and a head of cabbage. How many animals do I have? How many vegetables do I have? How many musical instruments do I have?",
  ],
  penguins_in_a_table: [
    "Here is a table where the first line is a header and each subsequent line is a penguin: name, age, height (cm), weight (kg) Pip, 4, 60, 12. Which penguin is the tallest?",
    "Here is a table of penguins: name, age, height (cm), weight (kg). We now add a penguin to the table. How many penguins are older than 6 years and weigh less than 13 kg?",
  ],
  reasoning_about_colored_objects: [
    "On the table, you see a green cup, a purple keychain, and a teal pen. What color is the keychain? (A) red (B) orange (C) yellow (D) green (E) blue (F) brown",
    "On the desk, you see several things arranged in a row: a red mug, a blue plate, and a gold ring. What is the color of the object directly to the left of the ring?",
    "On the floor, there are two grey bracelets, one mauve puzzle, and three fuchsia crayons. If I remove all the crayons from the floor, how many grey objects remain on it? (A) zero (B) one (C) two (D) three",
  ],
  ruin_names: [
    "Which of the following is a humorous edit of this artist or movie name: 'star trek'? (A) star truck (B) star treks",
    "Which is the funniest edit of this name of an artist or a movie: 'the birds'?",
  ],
  salient_translation_error_detection: [
    "The following translations from German to English contain a particular error. That error will be one of the following types: Named Entities, Numerical Values, Modifiers or Adjectives, Negation or Antonyms, Facts, Dropped Content. Please identify that error. Source: Der Hund schläft. Translation: The cat sleeps. The translation contains an error pertaining to",
  ],
  snarks: [
    "Which statement is sarcastic? (A) What a lovely surprise, a parking ticket (B) What an unlovely surprise, a parking ticket",
    "Which of the statements is meant in sarcasm? (A) Great idea, nobody gets hurt (B) Great idea, everybody gets hurt",
  ],
  sports_understanding: [
    'Is the following sentence plausible? "Wayne Gretzky hit a home run."',
    'Is the following sentence plausible? "Serena Williams scored a touchdown in the final."',
  ],
  temporal_sequences: [
    "Today, Mara went to the bakery. Between what times could they have gone? We know that: Mara woke up at 6am. Ivo saw Mara swimming at the pool from 7am to 9am. The bakery was closed after 5pm. Between what times could Mara have gone to the bakery? (A) 6am to 7am",
  ],
  tracking_shuffled_objects: [
    "Alice, Bob, and Claire are playing a game. At the start, they each have a hat: Alice has a red hat, Bob has a green hat, and Claire has a white hat. As the game progresses, they swap hats. First, Bob and Claire swap hats. Then, Alice and Bob swap. Finally, Claire and Alice swap. At the end of the game, Bob has the",
    "Alice, Bob, and Dave are dancers. At the start of a song, they each have a partner: Alice is dancing with Ola. Throughout the song, they often trade partners. First, Dave and Bob switch partners. At the end of the dance, Alice is dancing with",
    "At the start of the match, they are each assigned to a position: Bob is playing striker. Then, Bob and Eve trade positions. At the end of the match, Eve is playing",
  ],
  web_of_lies: [
    "Question: Ivo tells the truth. Mara says Ivo lies. Kim says Mara tells the truth. Does Kim tell the truth?",
    "Question: Lou lies. Ned says Lou lies. Oda says Ned lies. Does Oda tell the truth?",
  ],
  word_problem: [
    "Lena buys 4 boxes of pencils with 12 pencils in each box. She gives 9 pencils to her brother. How many pencils does she have left?",
    "A baker sells 30 loaves a day at $4 each and spends $45 on flour. How much money does he make in a week?",
    "Tom runs 3 miles an hour faster than Ben. If Ben runs 12 miles in 2 hours, how far does Tom run in 5 hours?",
    "There are twice as many girls as boys in a class of 36 students. If a third of the girls wear glasses, how many girls do not?",
    "A shirt costs $20 and is 25% off. What is the total price of 6 shirts? How much did he save?",
    "Nora is 5 years older than her sister, who is half as old as their cousin of 18. How many years until Nora is 30?",
    "A tank holds 200 liters and loses 15 liters every minute. How many minutes does it take until it is empty? What percentage is left after 4 minutes?",
    "Mia reads 20 pages on Monday, twice as many on Tuesday and 10 more than that on Wednesday. How many pages did she read in total?",
    "A farmer has 48 hens. Each hen lays 5 eggs per week. If he sells eggs for $3 per dozen, how much does he earn in 4 weeks?",
    "Jack is 12 and his father is three times as old. How old will the father be when Jack is 20 years old?",
    "A bus with 40 people stops; half of them get off and 7 get on. At the second stop 3 more leave. How many people are on the bus now?",
    "It takes a machine 6 hours to fill 300 bottles. How many hours would it take to fill 1,200 bottles? How many would 2 machines fill in one day?",
    "A recipe needs 2 cups of flour and 3 eggs for 12 cookies. How many cups of flour does she need for 60 cookies? How many eggs?",
    "Sam has 3 cats, and each cat eats 2 cans of food a day. A can costs $1.50. How much will he spend on cat food in the month of June?",
    "The distance between two towns is 180 miles. A car drives at 60 mph for the first 2 hours. How many miles are left? What is its average speed?",
    "In a garden there are 15 red roses, and 6 fewer white ones than red ones. How many flowers are there altogether if 4 are yellow?",
    "Each week Dan earns $80 for mowing and saves 40% of it. How many weeks does he need to save enough to buy a bicycle that costs $256?",
  ],
  word_sorting: [
    "Sort the following words alphabetically: List: river cloud apple stone",
    "Sort these words alphabetically: List: zebra oven bread needle",
  ],
};
