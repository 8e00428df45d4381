import { DatabaseSync } from "node:sqlite";

/**
 * The parts of better-sqlite3 that SqliteSaver uses, on top of Node's own SQLite. Needs no native
 * build, so it installs anywhere.
 */
export class NodeSqlite {
  #db;
  constructor(file, synchronous) {
    this.#db = new DatabaseSync(file);
    this.#db.exec(`PRAGMA synchronous=${synchronous}`);
  }
  pragma(text) {
    this.#db.exec(`PRAGMA ${text}`);
  }
  exec(sql) {
    this.#db.exec(sql);
  }
  prepare(sql) {
    const statement = this.#db.prepare(sql);
    const bound = (values) => values.map((value) => value ?? null);
    return {
      get: (...values) => statement.get(...bound(values)),
      all: (...values) => statement.all(...bound(values)),
      run: (...values) => statement.run(...bound(values)),
    };
  }
  transaction(run) {
    return (...values) => {
      this.#db.exec("BEGIN");
      try {
        const result = run(...values);
        this.#db.exec("COMMIT");
        return result;
      } catch (error) {
        this.#db.exec("ROLLBACK");
        throw error;
      }
    };
  }
}
