/**
 * Finds the models for a request: the agent's own list, or those that the author's code chooses for
 * this request.
 */
import { type Dispatch, spaceOf } from "@triad/protocol";
import { type AgentDefinition, declaredModels } from "../../authoring/definition.ts";
import { parseModelPick } from "../../authoring/models/model-fields.ts";
import { getModelLabel } from "../../authoring/models/model-label.ts";
import type { PickedModel } from "../../authoring/models/model-pick.ts";
import type { AnyModel, Turn } from "../../authoring/turn.ts";
import type { Model } from "../../model.ts";
import { hasBudget } from "../../models/budget.ts";
import { identifyKey } from "../../models/model-keys.ts";
import type { ListedModel } from "../../models/model-retries.ts";

interface PickerPorts {
  readonly dispatch: Dispatch;
  readonly definition: AgentDefinition;
  readonly team: ReadonlyMap<string, AgentDefinition>;
  readonly stepTurn: Turn;
  model(agent: AgentDefinition, other?: AnyModel): Promise<Model>;
}

export class ModelPicker {
  /** Code has chosen a model with a `keyOwner` in this run of the step. */
  usesCustomersKey = false;
  private readonly ports: PickerPorts;

  constructor(ports: PickerPorts) {
    this.ports = ports;
  }

  /**
   * Returns the models in the order in which they are asked. Default: the agent's.
   * @throws TriadError TRIAD_STEP_INVALID, and what the agent's function throws
   */
  async listModels(picked?: object): Promise<readonly ListedModel[]> {
    const models = await this.listAll(picked);
    if (!hasBudget(this.ports.dispatch)) return models;
    // A fallback that can't be called must not end a step that could wait for the preferred model.
    return models.filter(({ price }, at) => at === 0 || price !== undefined);
  }

  private async listAll(picked?: object): Promise<readonly ListedModel[]> {
    const { definition, stepTurn } = this.ports;
    const { name, pickModel } = definition;
    if (picked === undefined && pickModel === undefined)
      return (await this.listCustomersModels()) ?? this.listDeclared();
    const { facts, user } = stepTurn;
    const pick =
      picked ?? (await pickModel?.({ facts, user, runtimeContext: stepTurn.runtimeContext }));
    const models = parseModelPick(pick, name).map((one) => this.describePicked(one));
    this.usesCustomersKey ||= models.some(({ key }) => key?.owner === "customer");
    return models;
  }

  /**
   * A variant's model has the operator's key. So it takes the place of the agent's `model` function
   * only in a request for which that function would use the operator's key too.
   */
  private async listCustomersModels(): Promise<readonly ListedModel[] | undefined> {
    const asWritten = this.ports.team.get(this.ports.definition.name);
    if (asWritten?.pickModel === undefined) return undefined;
    const models = await new ModelPicker({ ...this.ports, definition: asWritten }).listModels();
    return models[0]?.key === undefined ? undefined : models;
  }

  private listDeclared(): readonly ListedModel[] {
    const { definition, model: load } = this.ports;
    const { modelObject: _, ...agent } = definition;
    return [definition, ...(definition.fallbacks ?? [])].map((one) => ({
      declared: one.model && getModelLabel(one.model),
      price: one.price,
      withinMs: one.withinMs,
      load: () => load(one === definition ? definition : { ...agent, ...one }),
    }));
  }

  /**
   * Completes a model that code has chosen. A missing price or limit comes from the team's
   * declaration of that model, or of one with the same name.
   */
  private describePicked(picked: PickedModel): ListedModel {
    const { definition, dispatch, team, stepTurn, model: load } = this.ports;
    const label = getModelLabel(picked.model);
    const withSameName = declaredModels({ agents: [definition, ...team.values()] }).filter(
      ({ model }) => model !== undefined && getModelLabel(model) === label,
    );
    const listed = withSameName.find(
      (one) => one.modelObject === picked.model || one.model === picked.model,
    );
    // If an agent lists no model, its price and limits apply to the models that its code chooses.
    const listsNone = definition.model === undefined || definition.pickModel !== undefined;
    const sources = [
      ...(listed ? [listed] : []),
      ...withSameName,
      ...(listsNone ? [definition] : []),
    ];
    const limits = picked.limits ?? sources.find((one) => one.limits !== undefined)?.limits;
    const queueKey = [spaceOf(dispatch.task), stepTurn.user ?? dispatch.conversation] as const;
    const usesOperatorKey = listed !== undefined && picked.keyOwner === undefined;
    return {
      declared: label,
      price: picked.price ?? sources.find((one) => one.price !== undefined)?.price,
      isPicked: true,
      limits,
      key: usesOperatorKey ? undefined : identifyKey(picked, limits, queueKey),
      withinMs: picked.withinMs ?? listed?.withinMs,
      load: () => load(definition, listed?.modelObject ?? picked.model),
    };
  }
}
