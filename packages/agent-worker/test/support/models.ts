/** Fake models, and calls of any model as a step makes them. */

import { encodeModelResponse, type ModelAnswer } from "@triad/protocol";
import { askModel } from "../../src/adapters/models/ask-sdk.ts";
import type { Model, ModelRequest } from "../../src/model.ts";
import { answeringModel } from "../../src/models/answering-model.ts";
import type { SdkPorts } from "../../src/ports.ts";

const unused = (): Promise<never> => Promise.reject(new Error("this test uses no other protocol"));

/** Already loaded, so that no test waits for an import. */
export const MODELS_ONLY: SdkPorts = {
  ask: askModel,
  mcp: unused,
  a2a: unused,
  convert: unused,
  shell: unused,
};

type OnText = (piece: string) => void;

export const fakeModel = (
  label: string,
  answer: (request: ModelRequest, signal: AbortSignal, onText?: OnText) => Promise<ModelAnswer>,
): Model => answeringModel(label, ({ request, onText }, signal) => answer(request, signal, onText));

/** @param onText asks for a stream */
export const answerOf = (
  model: Model,
  request: ModelRequest,
  signal: AbortSignal,
  onText?: OnText,
): Promise<ModelAnswer> =>
  askModel(model, { request, onText }, signal).then((response) => {
    const { costUsd: _, ...answer } = encodeModelResponse(response);
    return answer;
  });
