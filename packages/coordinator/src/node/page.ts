import { dashboardFolder, experimentsFolder } from "@triad/dashboard";
import { originsOf } from "../api/http/cluster-origins.ts";
import type { DashboardOptions } from "../api/http/routes/dashboard-routes.ts";
import type { MemberDirectory } from "../leader/members/member-directory.ts";

/**
 * Configures how a coordinator serves the dashboard: the folder of its files, and the origins of
 * all coordinators, to which the dashboard may switch.
 */
export function createDashboard(directory: MemberDirectory): DashboardOptions {
  let known:
    | { readonly members: MemberDirectory["members"]; readonly origins: readonly string[] }
    | undefined;
  return {
    folder: dashboardFolder,
    experimentsFolder,
    get origins() {
      const { members } = directory;
      if (known?.members !== members)
        known = { members, origins: originsOf(members.map(({ http }) => http)) };
      return known.origins;
    },
  };
}
