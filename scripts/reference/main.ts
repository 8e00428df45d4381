/**
 * Updates the generated parts of docs/, and the dashboard: `node scripts/reference/main.ts`. A test
 * fails if they are out of date.
 */
import { writeFileSync } from "node:fs";
import { referencePages } from "./pages.ts";

for (const { file, is, shouldBe } of await referencePages()) {
  if (is === shouldBe) continue;
  writeFileSync(file, shouldBe);
  console.log(`wrote ${file}`);
}
