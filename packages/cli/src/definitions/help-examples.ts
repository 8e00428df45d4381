/**
 * The examples at the end of each command's `--help`, keyed by the command's words. A test checks
 * that every command has examples and that they parse.
 */
import type { Command } from "commander";

export const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  init: ["triad init library", "triad init library --from ../tarballs --json"],
  generate: ["triad generate compose", "triad generate systemd src/team.ts --out ops"],
  dev: ["triad dev team.ts", "triad dev team.ts --http 8080 --threads 4"],
  start: ["triad start team.ts", "triad start team.ts --host 0.0.0.0 --drain 5m --hand-over 2s"],
  test: ["triad test", "triad test team.test.ts"],
  replay: [
    "triad replay next.ts --last 300",
    "triad replay next.ts --below 0.3 --since 7d --json",
    'triad replay next.ts --task t-1 --input "I want my money back" --fact tier=gold',
    "triad replay --task t-1 --keep test/refund",
  ],
  up: [
    "triad up",
    "triad up --team team.ts --workers 4 --detach",
    "triad up --from .triad --team team.ts",
    "triad up --nats nats://10.0.0.5:4222 --data-dir /var/lib/triad",
  ],
  down: ["triad down", "triad down --data-dir /var/lib/triad"],
  status: [
    "triad status",
    "triad status --url http://10.0.0.5:7070 --json",
    "triad status --nats nats://10.0.0.5:4222",
  ],
  deploy: [
    "triad deploy team.ts",
    "triad deploy team.ts --check --strict",
    "triad deploy team.ts --share 10%",
    "triad deploy --share 100%",
    "triad deploy --back",
  ],
  restart: [
    "triad restart",
    "triad restart c2 w1",
    "triad restart --data-dir /var/lib/triad --json",
  ],
  mcp: ["triad mcp --url http://127.0.0.1:7070", "triad mcp --data-dir /var/lib/triad"],
  level: ["triad level", "triad level raise"],
  "level show": ["triad level show --json"],
  "level raise": ["triad level raise", "triad level raise --url http://10.0.0.5:7070"],
  scale: ["triad scale workers 4"],
  "scale workers": ["triad scale workers 4"],
  "scale coordinators": ["triad scale coordinators 5"],
  coordinators: ["triad coordinators list", "triad coordinators replace c2"],
  "coordinators list": [
    "triad coordinators list",
    "triad coordinators list --url http://10.0.0.5:7070 --json",
  ],
  "coordinators add": ["triad coordinators add"],
  "coordinators replace": [
    "triad coordinators replace c2",
    "triad coordinators replace c2 --data-dir /var/lib/triad",
  ],
  "coordinators remove": [
    "triad coordinators remove c5",
    "triad coordinators remove c2 --url http://10.0.0.5:7070",
  ],
  submit: [
    'triad submit "a cheap hotel in the north" --stream',
    'triad submit "and a train on Sunday" --conversation c-1 --require trains=1',
    'triad submit "is 91 prime?" --strategy ensemble --agents 5 --aggregate majority --deadline 30s --json',
    'triad submit "a slogan for our tea" --strategy ensemble --aggregate judge --by editor',
    'triad submit "remind me to call Ann" --start-at 2h',
    'triad submit "no, for three" --conversation c-1 --when-busy interrupt --to waiter',
  ],
  run: [
    "triad run tasks.jsonl --out results.jsonl",
    "triad run tasks.jsonl --out results.jsonl --concurrency 128 --json",
    "triad run tasks.csv --out results.csv",
    "triad run - --url http://10.0.0.5:7070",
  ],
  tasks: ["triad tasks list --status waiting", "triad tasks show t-1"],
  "tasks list": [
    "triad tasks list",
    "triad tasks list --status failed,expired --limit 100",
    "triad tasks list --find refund --since 2d --json",
    "triad tasks list --score polite --below 0.5",
  ],
  "tasks answer": ["triad tasks answer t-1 yes", 'triad tasks answer t-1 "the blue one" --by ann'],
  "tasks cancel": [
    "triad tasks cancel t-1 t-2",
    "triad tasks cancel --all --status waiting --agent refunds",
  ],
  "tasks retry": ["triad tasks retry t-1", "triad tasks retry --all --find timeout --since 2h"],
  questions: ["triad questions", "triad questions --agent refunds --limit 200"],
  scores: ["triad scores", "triad scores --json"],
  variants: ["triad variants", "triad variants start brief --agent refunds"],
  "variants list": ["triad variants list --agent refunds", "triad variants list --json"],
  "variants stop": ["triad variants stop brief", "triad variants stop brief --agent refunds"],
  "variants start": ["triad variants start brief", "triad variants start brief --agent refunds"],
  usage: ["triad usage", "triad usage --per day --agent refunds --days 7"],
  history: ["triad history", "triad history --limit 200 --json"],
  "tasks show": ["triad tasks show t-1", "triad tasks show t-1 --json"],
  "tasks tree": ["triad tasks tree t-1", "triad tasks tree t-1 --all"],
  "tasks free-key": ["triad tasks free-key t-1", "triad tasks free-key t-1 1.0.2.57"],
  "tasks resolve": [
    "triad tasks resolve t-1 3 --done '{\"paid\": true}'",
    "triad tasks resolve t-1 3 --repeat",
    "triad tasks resolve --all --match ECONNREFUSED --failed",
    "triad tasks resolve --all --undos --repeat",
  ],
  keys: ["triad keys create web --can submit,read --space acme", "triad keys list"],
  "keys create": [
    "triad keys create web --can submit,read --space acme --expires 90d",
    "triad keys create ops --can operate --json",
  ],
  "keys list": ["triad keys list", "triad keys list --json"],
  "keys revoke": ["triad keys revoke web@acme"],
  spaces: ["triad spaces list", "triad spaces limit acme --tasks 50 --usd-per-month 200"],
  "spaces list": ["triad spaces list", "triad spaces list --json"],
  "spaces webhook": [
    "triad spaces webhook acme https://acme.example/hook",
    "triad spaces webhook acme --remove",
  ],
  "spaces limit": ["triad spaces limit acme --tasks 50 --tasks-per-minute 600 --usd-per-month 200"],
  files: ["triad files get ID --out invoice.pdf"],
  "files get": ["triad files get ID --out invoice.pdf"],
  chats: ["triad chats export", "triad chats remove --older-than 90d"],
  "chats export": ["triad chats export", "triad chats export --space acme"],
  "chats remove": [
    "triad chats remove --older-than 90d",
    "triad chats remove --older-than 365d --space acme --yes",
  ],
  data: ["triad data export --user ada", "triad data delete --user ada"],
  "data export": ["triad data export --user ada", "triad data export --conversation chat-7"],
  "data delete": ["triad data delete --user ada", "triad data delete --conversation chat-7"],
  audit: ["triad audit", "triad audit --json"],
  schedule: [
    'triad schedule add "0 8 * * 1-5" --zone Europe/Berlin "what is new?"',
    "triad schedule list",
  ],
  "schedule add": [
    'triad schedule add "0 8 * * 1-5" --zone Europe/Berlin "what is new?"',
    'triad schedule add @daily "write the report" --id nightly --require reports=1',
  ],
  "schedule list": ["triad schedule list", "triad schedule list --json"],
  "schedule remove": ["triad schedule remove nightly"],
  stops: ["triad stops", "triad stops answer 3f2a91c0 keep"],
  "stops list": ["triad stops list --json"],
  "stops answer": ["triad stops answer 3f2a91c0 keep", "triad stops answer all retry"],
  signals: ["triad signals send invoice:7 paid", "triad signals show invoice:7"],
  "signals send": [
    `triad signals send invoice:7 '{"euros":40}'`,
    "triad signals send build:12 --space acme",
  ],
  "signals show": ["triad signals show invoice:7 --json"],
  "signals delete": ["triad signals delete invoice:7"],
  actors: ["triad actors list --name cart", "triad actors show cart ada"],
  "actors list": ["triad actors list", "triad actors list --name cart --space acme --json"],
  "actors show": ["triad actors show cart ada", "triad actors show cart ada --json"],
  "actors send": [
    `triad actors send cart ada add '{"item":"tea"}'`,
    "triad actors send cart ada expire --no-wait",
    `triad actors send concierge ada ask "What is in my cart?"`,
  ],
  "actors delete": ["triad actors delete cart ada", "triad actors delete cart ada --cancel"],
  conversations: ["triad conversations list", "triad conversations show c-1 --verify"],
  "conversations list": [
    "triad conversations list",
    "triad conversations list --find refund --limit 100",
  ],
  "conversations show": [
    "triad conversations show c-1",
    "triad conversations show c-1 --verify --json",
  ],
  agents: ["triad agents", "triad agents --json"],
  examples: ["triad examples", "triad examples team.ts --language English --language German"],
  explain: [
    'triad explain "a table for two"',
    'triad explain "a table for two" --require restaurants=1 --json',
  ],
  worker: ["triad worker --nats nats://10.0.0.5:4222 --team team.ts --id w7"],
  coordinator: [
    "triad coordinator --nats nats://10.0.0.5:4222 --id c2 --data-dir /var/lib/triad/c2 --cluster-file /etc/triad/cluster.json --http-host 10.0.0.6",
    "triad coordinator --nats nats://10.0.0.5:4222 --id c4 --data-dir /var/lib/triad/c4 --join --http-host 10.0.0.8 --http-port 7070",
  ],
  top: [
    "triad top",
    "triad top --interval 2s --url http://10.0.0.5:7070",
    "triad top --once --json",
  ],
  doctor: [
    "triad doctor",
    "triad doctor --nats nats://10.0.0.5:4222 --data-dir /var/lib/triad",
    "triad doctor --json",
  ],
  backup: [
    "triad backup monday.triad",
    "triad backup /mnt/backups/monday.triad --url http://10.0.0.5:7070",
    "triad backup monday.triad --verify",
    "triad backup rescue.triad --from /var/lib/triad/c2",
  ],
  restore: [
    "triad restore monday.triad",
    "triad restore rescue.triad --data-dir /var/lib/triad --coordinators 3",
  ],
  bench: ["triad bench", "triad bench path --quick"],
  experiment: ["triad experiment"],
  completion: ["triad completion bash", "triad completion zsh", "triad completion fish"],
};

/** Adds the examples to the help of `program` and of all its subcommands. */
export function addExamples(program: Command, path: readonly string[] = []): void {
  const examples = EXAMPLES[path.join(" ")];
  if (examples !== undefined)
    program.addHelpText(
      "after",
      `\nExamples:\n${examples.map((example) => `  ${example}`).join("\n")}`,
    );
  for (const command of program.commands) addExamples(command, [...path, command.name()]);
}
