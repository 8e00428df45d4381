import { DEFAULTS_VERSIONS } from "@triad/protocol";

export const WITHOUT_DEFAULTS: object = { defaults: undefined };

export const drawDefaults = (seed: number): object => ({
  defaults: DEFAULTS_VERSIONS[seed % (DEFAULTS_VERSIONS.length + 1)],
});
