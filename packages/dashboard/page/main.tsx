/** Entry of the page: renders the current view and follows the cluster. */
import "./styles/page.css";
import { render } from "preact";
import { App } from "./app.tsx";
import { requireSignIn } from "./cluster.ts";
import { keepFocus } from "./keep-focus.ts";
import { followCluster } from "./live.ts";
import { followQuestions } from "./open-questions.ts";
import { sendNotices } from "./parts/frame/notices.tsx";
import { completeSignIn } from "./session.ts";

const container = document.getElementById("page");
if (container === null) throw new Error("index.html has no #page");
await completeSignIn().catch((error: unknown) =>
  requireSignIn(error instanceof Error ? error.message : String(error)),
);
container.textContent = "";
render(<App />, container);
keepFocus(container);
followQuestions();
sendNotices();
void followCluster();
