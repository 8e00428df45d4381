/**
 * Replaces `#nats` in an application's bundle, so that it contains neither the NATS client nor the
 * schemas of its messages (`imports` in package.json, and triad/build/package-code.ts). It imports
 * nothing, because a bundler keeps and wraps every module that a dynamic import reaches.
 */
export const openNatsTransport: undefined = undefined;
