/** `triad test` imports this first, so that tests load a project's files as workers do. */
import { ProjectLoader } from "@triad/agent-worker/loader";

new ProjectLoader();
