/** Measures calls of actors beside Restate's virtual objects: `scripts/triad bench actors --help`. */
import { renderActorsReport } from "./agents/actors-report.ts";
import { runCommand } from "./agents/command.ts";
import { readAgentsOptions } from "./agents/options.ts";

const HELP = `bench actors [options]

Measures calls of an actor, beside those of a virtual object in Restate. A call adds 1 to a counter
in the state, and returns the sum over HTTP. Both systems sync their records to disk. The calls go to
one actor, one at a time, and to 32 actors at once. Both loads run again when that one actor has
handled 5,000 messages, and when many idle actors exist. Each trial starts its system with empty
data, and the systems take turns. Stored bytes are those of keys and values. Needs Linux. TMPDIR chooses the disk.

Options
  --systems A,B     any of restate, start, dev, cluster (default: restate,start).
                    npm ci installs Restate once into node_modules/.cache
  --package DIR     run the Triad that npm has installed in this project (default: the checkout's sources)
  --rounds N        the calls of each load (default: 2000). The long-lived actor gets 2.5 times as many
  --actors N        the idle actors (default: 100000)
  --warm N          unmeasured loads before the first measured one (default: 3)
  --repeats N       trials of each system; the tables have their medians (default: 3)
  --limit SECONDS   time limit of a trial (default: 900)
  --port N          use five ports from this one on (default: free ones)
  --profile DIR     write CPU profiles of the systems into this folder, which makes them slower
  --json FILE       write the figures of all trials as JSON

Exit code 1 means that a trial of Triad has failed. A peer without a result is only reported.
`;

process.exitCode = await runCommand(
  {
    name: "actors",
    help: HELP,
    readOptions: (args) => readAgentsOptions(args, "actors"),
    render: renderActorsReport,
  },
  process.argv.slice(2),
);
