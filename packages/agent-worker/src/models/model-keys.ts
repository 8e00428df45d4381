/**
 * Works out whose API key a model call uses, so that one customer's rate limit or invalid key does
 * not affect other customers. Triad can't see the key inside a model object. So unless the author
 * names the owner, a model object that the team does not list belongs to the user who used it
 * first.
 */
import { hash } from "node:crypto";
import type { ModelLimits } from "@triad/protocol";
import { nameKeyService } from "@triad/protocol/internal";
import { getModelLabel } from "../authoring/models/model-label.ts";
import type { PickedModel } from "../authoring/models/model-pick.ts";
import type { Failure } from "../core/failures/classify.ts";

/** A key that may not be the operator's. */
export interface ModelKey {
  /** A name for this key at this model. It contains neither the key nor its owner's name. */
  readonly service: string;
  /** The queue in which the calls with this key wait for rate limits. */
  readonly line: string;
  /** `shared`: no owner is named, and several users have used the same object. */
  readonly owner: "customer" | "shared" | "unknown";
}

const objectUsers = new WeakMap<object, { readonly first: string; isShared: boolean }>();

/**
 * Returns undefined for the operator's key.
 * @param queueKey the task's tenant (`space`), and its user, or its conversation if it has no user
 */
export function identifyKey(
  { model, keyOwner }: PickedModel,
  limits: ModelLimits | undefined,
  queueKey: readonly [space: string, user: string],
): ModelKey | undefined {
  const label = getModelLabel(model);
  const nameKey = (owner: string): string =>
    nameKeyService(hash("sha256", JSON.stringify([queueKey[0], owner])).slice(0, 12), label);
  if (typeof keyOwner === "string") {
    const service = nameKey(keyOwner);
    return { service, line: service, owner: "customer" };
  }
  if (keyOwner === null || typeof model === "string") return undefined;

  const usersService = nameKey(queueKey[1]);
  const users = objectUsers.get(model) ?? { first: usersService, isShared: false };
  users.isShared ||= users.first !== usersService;
  objectUsers.set(model, users);
  return {
    service: users.first,
    // The key may be the operator's after all, so its limits hold for all users together.
    line: limits === undefined ? users.first : label,
    owner: users.isShared ? "shared" : "unknown",
  };
}

/**
 * Whether a rate limit makes all calls with this key back off together. A call that backs off keeps
 * its worker, so one customer's calls could otherwise take the slots of all the others.
 */
export const sharesBackoff = (key: ModelKey | undefined): boolean =>
  key === undefined || (key.owner === "shared" && key.line === key.service);

export const isCustomersFailure = (
  key: ModelKey | undefined,
  failure: Failure | undefined,
): boolean =>
  key?.owner === "customer" && (failure?.kind === "denied" || failure?.isOfAccount === true);
