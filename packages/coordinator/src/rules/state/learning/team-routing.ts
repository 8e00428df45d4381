export { getRouterSettings } from "../../routing/router-settings.ts";
