import { experimentsFolder, pageFolder } from "@triad/dashboard";
import { originsOf } from "../api/http/cluster-origins.ts";
import type { PageOptions } from "../api/http/routes/page-routes.ts";
import type { MemberDirectory } from "../leader/members/member-directory.ts";

/**
 * Configures how a coordinator serves the dashboard: the folder of its files, and the origins of
 * all coordinators, to which the dashboard may switch.
 */
export function createPage(directory: MemberDirectory): PageOptions {
  let known:
    | { readonly members: MemberDirectory["members"]; readonly origins: readonly string[] }
    | undefined;
  return {
    folder: pageFolder,
    experimentsFolder,
    get origins() {
      const { members } = directory;
      if (known?.members !== members)
        known = { members, origins: originsOf(members.map(({ http }) => http)) };
      return known.origins;
    },
  };
}
