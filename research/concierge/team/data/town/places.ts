/**
 * The places of an invented small town. One line per row keeps the table readable. `tables.ts`
 * names the columns when it parses the rows.
 */

/** Name, type, area, price range, stars, internet, parking. */
export const HOTELS = `
fern lodge|guesthouse|north|cheap|4|yes|yes
heron house|guesthouse|east|moderate|4|yes|yes
larkspur bed and breakfast|guesthouse|west|cheap|3|yes|no
the anchor hotel|hotel|centre|expensive|5|yes|yes
quayside hotel|hotel|south|moderate|3|yes|no
saffron gate hotel|hotel|east|expensive|4|yes|yes
tollgate inn|guesthouse|south|moderate|2|no|yes
willow court hotel|hotel|north|moderate|3|yes|yes
marigold guest house|guesthouse|centre|moderate|4|yes|no
upper mill hotel|hotel|west|cheap|2|no|yes
bellwether hotel|hotel|centre|moderate|4|yes|no
copperfield lodge|guesthouse|east|cheap|3|yes|yes
dovecote guest house|guesthouse|west|moderate|4|yes|yes
the ferryman hotel|hotel|south|expensive|4|yes|yes
gillyflower house|guesthouse|north|moderate|3|yes|no
harrow gate hotel|hotel|north|expensive|5|yes|yes
kestrel bed and breakfast|guesthouse|east|cheap|2|no|yes
lockkeepers lodge|guesthouse|south|cheap|3|yes|yes
the millrace hotel|hotel|west|expensive|4|yes|yes
nightjar house|guesthouse|north|cheap|2|yes|no
oast house hotel|hotel|south|moderate|4|yes|yes
pemberley street rooms|guesthouse|centre|cheap|2|yes|no
rook and raven inn|hotel|east|moderate|3|yes|yes
stonecrop guest house|guesthouse|west|cheap|4|yes|yes
the tannery hotel|hotel|centre|expensive|3|yes|yes
valerian lodge|guesthouse|south|moderate|4|no|yes
weathervane hotel|hotel|west|moderate|3|yes|no
yarrow bank hotel|hotel|north|cheap|3|yes|yes`;

/** Name, area, food, price range. */
export const RESTAURANTS = `
blue lantern|centre|chinese|expensive
olive and thyme|centre|italian|moderate
the tin spoon|north|british|cheap
cardamom court|east|indian|moderate
casa lucero|south|spanish|expensive
little bosphorus|west|turkish|cheap
lotus pavilion|south|thai|moderate
the brass oven|east|italian|cheap
harvest table|west|modern european|expensive
seagrass|centre|seafood|moderate
paper crane|north|japanese|moderate
old granary|south|british|moderate
amber teahouse|east|chinese|cheap
bramble and rye|centre|british|expensive
chez mirabelle|centre|french|expensive
the copper ladle|west|british|moderate
dragonfly kitchen|south|chinese|moderate
estragon|north|french|moderate
fig and vine|east|mediterranean|moderate
ginger lily|centre|thai|cheap
hanoi lamplight|east|vietnamese|cheap
ionian terrace|south|greek|moderate
jasmine gate|west|vietnamese|moderate
kofta corner|centre|lebanese|cheap
la rondine|north|italian|expensive
mango tree house|north|indian|cheap
mistral|south|mediterranean|expensive
monsoon palace|centre|indian|expensive
nonna pia|south|italian|moderate
oaxaca nights|east|mexican|moderate
the pewter plate|east|british|expensive
pomegranate|west|lebanese|moderate
quince and clove|west|indian|moderate
red maple grill|north|north american|moderate
the salt barge|south|seafood|expensive
seoul garden|centre|korean|moderate
sunda strait|east|indonesian|cheap
tamarind lane|west|thai|expensive
three herons|north|modern european|moderate
umami street|centre|japanese|expensive
valparaiso|west|spanish|moderate
wild garlic|north|turkish|moderate
ysolde|east|french|cheap
zephyr|south|greek|cheap`;

/** Name, type, area, entrance fee. */
export const ATTRACTIONS = `
lacemakers museum|museum|centre|free
tidewater gallery|museum|east|3 pounds
fennel park|park|north|free
the velvet room|nightclub|centre|5 pounds
ropewalk theatre|theatre|south|12 pounds
orchard lido|swimmingpool|west|4 pounds
quarry boat yard|boat|east|8 pounds
clockhouse|architecture|centre|free
saltmarsh college|college|west|2 pounds
meridian cinema|cinema|south|9 pounds
foundry hall|concerthall|north|15 pounds
museum of bells|museum|north|4 pounds
glassblowers museum|museum|west|5 pounds
the map room|museum|south|free
hedgerow park|park|west|free
lantern meadows|park|south|free
the undercroft|nightclub|east|6 pounds
club saturnine|nightclub|south|7 pounds
cordwainers theatre|theatre|centre|14 pounds
the little proscenium|theatre|east|10 pounds
deepwell baths|swimmingpool|north|5 pounds
weir street pool|swimmingpool|centre|3 pounds
osprey river trips|boat|south|9 pounds
lily pad punts|boat|centre|11 pounds
the corn tower|architecture|east|2 pounds
old customs house|architecture|south|free
bridgefoot almshouses|architecture|west|free
wyvern college|college|centre|4 pounds
college of the two rivers|college|north|3 pounds
halcyon picture house|cinema|centre|8 pounds
flicker|cinema|west|7 pounds
the octagon|concerthall|centre|18 pounds
reed organ hall|concerthall|east|10 pounds`;

/** Station, minutes from town, fare. */
export const LINES: readonly (readonly [string, number, string])[] = [
  ["brightsea", 48, "11.20"],
  ["wexcombe", 23, "6.40"],
  ["hollow bridge", 77, "19.80"],
  ["north skelling", 105, "27.10"],
  ["amblecote", 36, "8.90"],
  ["port merrow", 132, "34.50"],
  ["thistleford", 58, "14.10"],
  ["great oakham", 17, "4.70"],
];

export const TOWN = "alderbury";

export const DEPARTMENTS: readonly string[] = [
  "emergency department",
  "cardiology",
  "eye clinic",
  "paediatric day unit",
  "fracture clinic",
  "dermatology",
  "maternity ward",
  "dental surgery",
];
