/**
 * Replaces `#nats` in bundles for browsers (package.json, `imports`), so that they do not contain
 * the NATS client for Node. It imports nothing, because a bundler keeps and wraps every module that
 * a dynamic import reaches.
 */
export const openNatsTransport: undefined = undefined;
