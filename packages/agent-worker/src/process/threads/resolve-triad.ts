/**
 * Lets a team file anywhere on disk import `triad`, and in a checkout also its parts. If Node can't
 * resolve them from the team file, they are resolved from here. Hooks apply to one thread, so each
 * thread's entry must import this file before it loads a team.
 */
import { registerHooks } from "node:module";
import { NEIGHBOURS } from "../../own-files.ts";

registerHooks({
  resolve(specifier, context, next) {
    if (!/^(?:@triad\/|triad(?:\/|$))/.test(specifier)) return next(specifier, context);
    try {
      return next(specifier, context);
    } catch (error) {
      // In a checkout or a global install, use the packages next to this one, and the package
      // `triad` around them.
      try {
        return next(specifier, { ...context, parentURL: NEIGHBOURS });
      } catch {
        throw error;
      }
    }
  },
});
