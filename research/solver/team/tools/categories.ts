/**
 * Common things by category, for questions such as how many fruits there are. Things that are not
 * listed are never guessed.
 */
export const CATEGORIES: Readonly<Record<string, ReadonlySet<string>>> = {
  fruit: new Set(
    "apple apricot avocado banana blackberry blackcurrant blueberry cantaloupe cherry clementine coconut cranberry currant date fig gooseberry grape grapefruit guava kiwi lemon lime lychee mandarin mango melon mulberry nectarine orange papaya peach pear persimmon pineapple plum pomegranate quince raspberry strawberry tangerine watermelon".split(
      " ",
    ),
  ),
  vegetable: new Set(
    "artichoke asparagus aubergine bean beet beetroot broccoli cabbage carrot cauliflower celery chard corn courgette cucumber eggplant endive fennel garlic kale leek lettuce mushroom okra onion parsnip pea pepper potato pumpkin radish rhubarb rutabaga scallion shallot spinach squash turnip yam zucchini".split(
      " ",
    ),
  ),
  animal: new Set(
    "ant badger bat bear beaver bee bird bull camel cat chicken cow crab crow deer dog dolphin donkey duck eagle elephant ferret fish fox frog gerbil giraffe goat goose guinea hamster hare hedgehog hen horse kangaroo kitten lamb lion lizard llama lobster monkey mouse newt octopus otter owl ox panda parrot peacock penguin pig pigeon pony puppy rabbit raccoon rat rooster salamander seal shark sheep skunk snail snake sparrow spider squirrel swan tiger toad tortoise trout turkey turtle walrus whale wolf worm zebra".split(
      " ",
    ),
  ),
  "musical instrument": new Set(
    "accordion bagpipe banjo bassoon bell bongo cello clarinet cornet cymbal drum fiddle flute gong guitar harmonica harp harpsichord horn keyboard lute lyre mandolin oboe organ piano piccolo recorder saxophone sitar tambourine triangle trombone trumpet tuba ukulele viola violin xylophone".split(
      " ",
    ),
  ),
  furniture: new Set(
    "armchair bed bench bookcase bookshelf cabinet chair couch cupboard desk dresser ottoman shelf sofa stool table wardrobe".split(
      " ",
    ),
  ),
  appliance: new Set(
    "blender cooker dishwasher dryer fan fridge heater iron kettle lamp microwave oven refrigerator stove television toaster vacuum".split(
      " ",
    ),
  ),
  vehicle: new Set(
    "bicycle bike boat bus car lorry minivan motorbike motorcycle plane scooter sedan ship tractor train tram truck van".split(
      " ",
    ),
  ),
};
