/** For the deployments: it answers with an upload, a secret, and the rows of the database. */
import { defineAgent, defineTeam } from "triad";
import { db, refunds } from "@/lib/db";

const probe = defineAgent({
  name: "probe",
  async step(turn) {
    const upload = await new Response(await turn.read(turn.files[0])).text();
    const output = JSON.stringify([upload, turn.runtimeContext, await db.$count(refunds)]);
    return turn.finish({ output });
  },
});

export default defineTeam({ name: "probe", agents: [probe] });
