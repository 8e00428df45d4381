/** One simulated answer in the stream formats of four APIs. */

export interface Said {
  /** Differs between answers. */
  readonly id: number;
  readonly words: readonly string[];
  readonly calls: readonly { readonly name: string; readonly input: object }[];
}

const usage = { input_tokens: 100, output_tokens: 10 };

function* anthropic({ id, words, calls }: Said): Generator<object> {
  const thought = [
    { type: "thinking_delta", thinking: "Hm." },
    { type: "signature_delta", signature: `signed${id}` },
  ];
  const blocks: (readonly [object, readonly object[]])[] = [
    [{ type: "thinking", thinking: "" }, thought],
    [{ type: "text", text: "" }, words.map((text) => ({ type: "text_delta", text }))],
    ...calls.map(
      ({ name, input }, n) =>
        [
          { type: "tool_use", id: `toolu_${id}_${n}`, name, input: {} },
          [{ type: "input_json_delta", partial_json: JSON.stringify(input) }],
        ] as const,
    ),
  ];
  yield { type: "message_start", message: { id: `msg_${id}`, usage } };
  for (const [index, [content_block, deltas]] of blocks.entries()) {
    yield { type: "content_block_start", index, content_block };
    yield* deltas.map((delta) => ({ type: "content_block_delta", index, delta }));
    yield { type: "content_block_stop", index };
  }
  yield {
    type: "message_delta",
    delta: { stop_reason: calls.length > 0 ? "tool_use" : "end_turn" },
    usage,
  };
  yield { type: "message_stop" };
}

function* google({ id, words, calls }: Said): Generator<object> {
  const parts = [
    ...words.map((text) => ({ text })),
    ...calls.map(({ name, input: args }) => ({
      functionCall: { name, args },
      thoughtSignature: `signed${id}`,
    })),
  ];
  yield* parts.map((part) => ({ candidates: [{ content: { role: "model", parts: [part] } }] }));
  yield {
    candidates: [{ finishReason: "STOP" }],
    usageMetadata: { promptTokenCount: 100, candidatesTokenCount: 10 },
  };
}

function* openai({ id, words, calls }: Said): Generator<object> {
  const deltas = [
    ...words.map((content) => ({ content })),
    ...calls.map(({ name, input }, index) => ({
      tool_calls: [
        {
          index,
          id: `call_${id}_${index}`,
          type: "function",
          function: { name, arguments: JSON.stringify(input) },
        },
      ],
    })),
  ];
  yield* deltas.map((delta) => ({ choices: [{ index: 0, delta }] }));
  yield {
    choices: [{ index: 0, delta: {}, finish_reason: calls.length > 0 ? "tool_calls" : "stop" }],
    usage: { prompt_tokens: 100, completion_tokens: 10 },
  };
}

function* responses({ id, words, calls }: Said): Generator<object> {
  const items = [
    { type: "message", id: `msg_${id}` },
    ...calls.map(({ name, input }, n) => ({
      type: "function_call",
      id: `fc_${id}_${n}`,
      call_id: `call_${id}_${n}`,
      name,
      arguments: JSON.stringify(input),
      status: "completed",
    })),
  ];
  for (const [output_index, item] of items.entries()) {
    yield { type: "response.output_item.added", output_index, item };
    for (const delta of output_index === 0 ? words : []) {
      yield { type: "response.output_text.delta", item_id: item.id, delta };
    }
    yield { type: "response.output_item.done", output_index, item };
  }
  yield { type: "response.completed", response: { usage } };
}

export const FORMATS = { anthropic, google, openai, responses };

/** The same as one response, for `generateText`. */
export const WHOLE_FORMATS: Record<keyof typeof FORMATS, (said: Said) => object> = {
  anthropic: ({ id, words, calls }) => ({
    type: "message",
    id: `msg_${id}`,
    content: [
      { type: "text", text: words.join("") },
      ...calls.map((call, n) => ({ type: "tool_use", id: `toolu_${id}_${n}`, ...call })),
    ],
    stop_reason: calls.length > 0 ? "tool_use" : "end_turn",
    usage,
  }),
  google: ({ id, words, calls }) => ({
    candidates: [
      {
        content: {
          role: "model",
          parts: [
            { text: words.join("") },
            ...calls.map(({ name, input: args }) => ({
              functionCall: { name, args },
              thoughtSignature: `signed${id}`,
            })),
          ],
        },
        finishReason: "STOP",
      },
    ],
    usageMetadata: { promptTokenCount: 100, candidatesTokenCount: 10 },
  }),
  openai: ({ id, words, calls }) => ({
    choices: [
      {
        index: 0,
        message: {
          role: "assistant",
          content: words.join(""),
          tool_calls: calls.map(({ name, input }, n) => ({
            id: `call_${id}_${n}`,
            type: "function",
            function: { name, arguments: JSON.stringify(input) },
          })),
        },
        finish_reason: calls.length > 0 ? "tool_calls" : "stop",
      },
    ],
    usage: { prompt_tokens: 100, completion_tokens: 10 },
  }),
  responses: ({ id, words, calls }) => ({
    id: `resp_${id}`,
    created_at: 0,
    output: [
      {
        type: "message",
        role: "assistant",
        id: `msg_${id}`,
        content: [{ type: "output_text", text: words.join(""), annotations: [] }],
      },
      ...calls.map(({ name, input }, n) => ({
        type: "function_call",
        id: `fc_${id}_${n}`,
        call_id: `call_${id}_${n}`,
        name,
        arguments: JSON.stringify(input),
      })),
    ],
    usage,
  }),
};
