/**
 * The arguments after `curl -s` in the example of each route. CI runs them in this order, on a
 * cluster with the README's team.
 */

const AT = "http://127.0.0.1:7070";
/** A longer body gets a line for each field, so that the example fits into 80 columns. */
const BODY_LENGTH_MAX = 73;

function json(path: string, body: object): string {
  const indent = JSON.stringify(body).length > BODY_LENGTH_MAX ? 2 : 0;
  const text = JSON.stringify(body, undefined, indent).replaceAll("\n", "\n  ");
  return [`${AT}${path}`, "-H 'content-type: application/json'", `-d '${text}'`].join(" \\\n  ");
}

export const HTTP_EXAMPLES: Readonly<Record<string, string>> = {
  "POST /v1/tasks": json("/v1/tasks", {
    input: "a book about bees",
    requires: { find: 1 },
    idempotencyKey: "order 17",
  }),
  "GET /v1/tasks": `'${AT}/v1/tasks?status=running,waiting&limit=20'`,
  "GET /v1/tasks/{id}": `'${AT}/v1/tasks/ID?wait=30s'`,
  "DELETE /v1/tasks/{id}": `-X DELETE ${AT}/v1/tasks/ID`,
  "POST /v1/tasks/{id}/feedback": json("/v1/tasks/ID/feedback", {
    quality: 0.9,
    idempotencyKey: "rating 4",
  }),
  "POST /v1/tasks/{id}/effects/{n}": json("/v1/tasks/ID/effects/1", { answer: "yes", by: "Ann" }),
  "POST /v1/tasks/{id}/retry": json("/v1/tasks/ID/retry", { idempotencyKey: "again 1" }),
  "GET /v1/tasks/{id}/events": `-N ${AT}/v1/tasks/ID/events`,
  "GET /v1/tasks/{id}/steps/{n}": `${AT}/v1/tasks/ID/steps/1`,
  "GET /v1/tasks/{id}/recording": `${AT}/v1/tasks/ID/recording`,
  "GET /v1/conversations/{id}/timeline": `${AT}/v1/conversations/ID/timeline`,
  "GET /v1/conversations/{id}": `'${AT}/v1/conversations/ID?verify=true'`,
  "GET /v1/agents": `${AT}/v1/agents`,
  "GET /v1/agents/{id}": `${AT}/v1/agents/finder`,
  "GET /v1/agents/{id}/history": `${AT}/v1/agents/finder/history`,
  "GET /v1/events": `-N --max-time 2 ${AT}/v1/events || true`,
  "POST /v1/schedules": json("/v1/schedules", {
    cron: "0 8 * * 1-5",
    zone: "Europe/Berlin",
    id: "morning",
    task: { input: "what is new?" },
  }),
  "POST /v1/signals": json("/v1/signals", { name: "invoice:7", data: { euros: 40 } }),
  "GET /v1/signals": `"${AT}/v1/signals?name=invoice:7"`,
  "DELETE /v1/signals": `-X DELETE "${AT}/v1/signals?name=invoice:7"`,
  "GET /v1/schedules": `${AT}/v1/schedules`,
  "GET /v1/schedules/{id}": `${AT}/v1/schedules/morning`,
  "DELETE /v1/schedules/{id}": `-X DELETE ${AT}/v1/schedules/morning`,
  "POST /v1/routing/explain": json("/v1/routing/explain", { input: "a book about bees" }),
  "GET /v1/waiting-steps": `${AT}/v1/waiting-steps`,
  "GET /v1/cluster": `${AT}/v1/cluster`,
  "POST /v1/cluster/level": `-X POST ${AT}/v1/cluster/level`,
  "POST /v1/workers/{id}/drain": `-X POST ${AT}/v1/workers/w9/drain`,
  "GET /v1/coordinators": `${AT}/v1/coordinators`,
  "DELETE /v1/coordinators/{id}": `-X DELETE ${AT}/v1/coordinators/c5`,
  "GET /metrics": `${AT}/metrics`,
  "GET /healthz": `${AT}/healthz`,
  "GET /readyz": `${AT}/readyz`,
  "GET /v1/backup": `-o monday.tar ${AT}/v1/backup`,
};
