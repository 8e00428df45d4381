/** Somebody who sends requests, and the bodies of the protocols. */
export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  // biome-ignore lint/suspicious/noExplicitAny: each route has its own fields.
  readonly json: any;
}

export class Person {
  private readonly url: string;
  private readonly headers: Readonly<Record<string, string>>;

  constructor(url: string, token: string, headers: Readonly<Record<string, string>> = {}) {
    this.url = url;
    this.headers = { authorization: `Bearer ${token}`, ...headers };
  }

  /** @param body a text is sent as it is */
  async send(
    method: string,
    path: string,
    body?: object | string,
    more: Readonly<Record<string, string>> = {},
  ): Promise<Answer> {
    const type = typeof body === "object" ? { "content-type": "application/json" } : {};
    const sent =
      body === undefined ? {} : { body: typeof body === "string" ? body : JSON.stringify(body) };
    const response = await fetch(this.url + path, {
      method,
      headers: { ...this.headers, ...type, ...more },
      ...sent,
    });
    const { status, headers } = response;
    const text = await response.text();
    return {
      status,
      headers,
      text,
      json: /json\b/.test(headers.get("content-type") ?? "") ? JSON.parse(text) : undefined,
    };
  }

  /** Returns the task once it has ended or asks, or else the refusal. */
  async run(body: object): Promise<Answer> {
    const sent = await this.send("POST", "/v1/tasks", body);
    return sent.status === 202
      ? this.send("GET", `/v1/tasks/${sent.json.task}?wait=60s&until=question`)
      : sent;
  }

  page(
    id: string,
    text: string,
    more: object = {},
    parts: readonly object[] = [],
  ): Promise<Answer> {
    return this.send("POST", "/v1/chat", {
      id,
      messages: [{ id: "m1", role: "user", parts: [{ type: "text", text }, ...parts] }],
      ...more,
    });
  }

  /** @param texts by the user and by the agent in turns */
  complete(
    texts: readonly string[],
    more: object = {},
    headers: Readonly<Record<string, string>> = {},
  ): Promise<Answer> {
    const messages = texts.map((content, at) => ({
      role: at % 2 === 0 ? "user" : "assistant",
      content,
    }));
    return this.send(
      "POST",
      "/v1/chat/completions",
      { model: "triad", messages, ...more },
      headers,
    );
  }

  respond(input: string, more: object = {}): Promise<Answer> {
    return this.send("POST", "/v1/responses", { model: "triad", input, ...more });
  }

  mcp(name: string, input: object, more: object = {}): Promise<Answer> {
    const body = {
      jsonrpc: "2.0",
      id: 1,
      method: "tools/call",
      params: { name, arguments: input, ...more },
    };
    return this.send("POST", "/mcp", body, { "idempotency-key": "same" });
  }

  a2a(method: string, params: object, path = "/a2a"): Promise<Answer> {
    return this.send(
      "POST",
      path,
      { jsonrpc: "2.0", id: 1, method, params },
      { "a2a-version": "1.0" },
    );
  }
}

export const a2aMessage = (text: string, more: object = {}): object => ({
  message: { messageId: "1", parts: [{ text }], ...more },
});
