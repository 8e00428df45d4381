/** A real PostgreSQL on loopback, with the application's tables. */
import { chmodSync, globSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { freePorts } from "@triad/testkit";
import type { UIMessage } from "ai";
import { assert } from "../checks.ts";
import { findProgram } from "../debian-package.ts";
import type { Machine } from "./machine.ts";

export interface Postgres extends AsyncDisposable {
  readonly url: string;
  /** Such as "1|card". */
  listRefunds(): Promise<readonly string[]>;
  /** The messages of the only chat. */
  readChat(): Promise<readonly UIMessage[]>;
}

export async function startPostgres(machine: Machine): Promise<Postgres> {
  const initdb = findProgram("initdb") ?? globSync("/usr/lib/postgresql/*/bin/initdb")[0];
  assert(initdb !== undefined, "there is no PostgreSQL: sudo apt-get install postgresql");
  const folder = join(machine.folder, "postgres");
  mkdirSync(folder);
  const isRoot = process.getuid?.() === 0;
  if (isRoot) {
    // PostgreSQL refuses to run as root.
    chmodSync(machine.folder, 0o711);
    await machine.run("chown nobody .", folder);
  }
  const run = (line: string): Promise<string> =>
    machine.run(`${isRoot ? "runuser -u nobody -- " : ""}${dirname(initdb)}/${line}`, folder);
  const port = await freePorts();
  const url = `postgres://shop@127.0.0.1:${port}/postgres`;
  await run("initdb --no-sync --auth trust --username shop data");
  await run(`pg_ctl start -D data -l log -o "-h 127.0.0.1 -p ${port} -k ${folder}"`);
  const query = (sql: string): Promise<string> =>
    machine.run(`psql -XAt ${url} -c "${sql}"`, folder);
  await query("create table refunds (order_id integer, method text)");
  await query("create table chats (id text primary key, messages jsonb)");
  return {
    url,
    readChat: async () => JSON.parse(await query("select messages from chats")),
    listRefunds: async () => (await query("select * from refunds order by 1")).match(/.+/g) ?? [],
    [Symbol.asyncDispose]: async () => void (await run("pg_ctl stop -D data -m immediate")),
  };
}
