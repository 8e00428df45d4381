/** Keeps the addresses of former pages working on the site. */
import { dirname, relative } from "node:path";

/** For each former page: where its text is now. Both paths are relative to `docs`. */
export const MOVED_PAGES: Readonly<Record<string, string>> = {
  "production/upgrading-older.md": "reference/upgrading-older.md",
  "internals/decisions/0001-runtime.md": "internals/design-notes.md#toolchain",
  "internals/decisions/0002-workspace.md": "internals/design-notes.md#toolchain",
  "internals/decisions/0003-language.md": "internals/design-notes.md#toolchain",
  "internals/decisions/0008-applied-state.md": "internals/state.md#storage",
  "internals/decisions/0009-http.md": "internals/design-notes.md#the-api-over-http-and-nats",
  "internals/decisions/0010-metrics-logs-traces.md": "internals/design-notes.md#metrics-and-traces",
  "internals/decisions/0011-models.md": "internals/design-notes.md#models",
  "internals/decisions/0012-command-line.md": "internals/design-notes.md#the-command-line",
  "internals/decisions/0013-tests.md": "internals/design-notes.md#tests",
  "internals/decisions/0014-lint-and-format.md": "internals/design-notes.md#toolchain",
  "internals/decisions/0018-state-rules.md": "internals/state.md#commands",
  "internals/decisions/0019-one-write-a-turn.md": "internals/state.md#dispatching-and-heartbeats",
  "internals/decisions/0020-only-what-is-new.md": "internals/state.md#dispatching-and-heartbeats",
  "internals/decisions/0022-page.md": "internals/design-notes.md#the-dashboard",
  "internals/decisions/0023-own-project.md": "internals/design-notes.md#the-api-over-http-and-nats",
  "internals/decisions/0024-a-batch-is-a-run-with-an-identity.md":
    "internals/design-notes.md#batches",
  "internals/decisions/0025-user-simulator.md": "internals/design-notes.md#experiments",
  "internals/decisions/0026-experiments.md": "internals/design-notes.md#experiments",
  "internals/decisions/0027-deployment.md": "internals/design-notes.md#deployment-files",
  "internals/decisions/0028-local-models-and-budgets.md": "internals/design-notes.md#models",
  "internals/decisions/0029-what-waits-is-load-and-facts-follow-the-turn.md":
    "internals/state.md#planning-at-the-leader",
  "internals/decisions/0030-teams-of-thousands.md": "internals/state.md#planning-at-the-leader",
  "internals/decisions/0032-what-few-steps-say.md": "internals/state.md#planning-at-the-leader",
  "internals/decisions/0039-recorded-models.md": "internals/design-notes.md#models",
  "internals/decisions/0040-traces.md": "internals/design-notes.md#metrics-and-traces",
  "internals/decisions/0041-one-process.md": "internals/design-notes.md#the-command-line",
  "internals/decisions/0042-one-package.md": "internals/design-notes.md#the-package",
  "internals/decisions/0045-protocol-adapters.md": "internals/design-notes.md#protocol-adapters",
  "internals/decisions/0047-followers-apply.md": "internals/state.md#storage",
  "internals/decisions/0052-real-clients.md": "internals/design-notes.md#protocol-adapters",
};

/** Returns a page for each former address that redirects the browser to the new one. */
export function createRedirectPages(): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(MOVED_PAGES).map(([page, target]) => {
      const link = relative(dirname(page), target);
      const refresh = {
        "http-equiv": "refresh",
        content: `0; url=${link.replace(".md", ".html")}`,
      };
      const head = JSON.stringify([["meta", refresh]]);
      return [page, `---\nhead: ${head}\n---\n\nThis page has [moved](${link}).\n`];
    }),
  );
}
