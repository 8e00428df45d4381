/**
 * Creates the secrets for the files of this folder. In a project, `triad generate` does that.
 *
 *     scripts/triad --version && node_modules/.bin/node deploy/prepare.ts compose
 *     node_modules/.bin/node deploy/prepare.ts kubernetes [--namespace triad]
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { prepareCompose, prepareKubernetes } from "../packages/cli/src/deployment/secrets.ts";

const EXIT_USAGE = 2;

function main(args: readonly string[]): number {
  const { positionals, values } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { namespace: { type: "string", default: "triad" }, out: { type: "string" } },
  });
  const [target] = positionals;
  if (target === "compose") prepareCompose(values.out ?? join(import.meta.dirname, "compose"));
  else if (target === "kubernetes")
    prepareKubernetes(
      values.out ?? join(import.meta.dirname, "kubernetes", "cluster", "secrets"),
      values.namespace,
    );
  else {
    process.stderr.write(
      "usage: prepare.ts compose|kubernetes [--namespace NAME] [--out FOLDER]\n",
    );
    return EXIT_USAGE;
  }
  return 0;
}

process.exitCode = main(process.argv.slice(2));
