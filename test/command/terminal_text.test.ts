/** Text from users, files and nodes does not control the terminal. */

import process from "node:process";
import t from "tap";
import { reportFailure, usageFailure } from "../../command/failure.ts";
import { printResult } from "../../command/result.ts";

const TEXT = "é 😀 \u001b[2J \u009b2J \u007f \r \u202e \u2066";
const ESCAPED = String.raw`é 😀 \u001b[2J \u009b2J \u007f \u000d \u202e \u2066`;

function writtenTo(stream: typeof process.stdout, run: () => void): string {
  const { write } = stream;
  const chunks: unknown[] = [];
  stream.write = (chunk) => chunks.push(chunk) > 0;
  try {
    run();
  } finally {
    stream.write = write;
  }
  return chunks.join("");
}

t.test("printResult: escapes control characters, and the JSON keeps its value", async (t) => {
  const printed = writtenTo(process.stdout, () => printResult({ note: TEXT }, { json: true }));
  t.equal(printed, `{\n  "note": "${ESCAPED.replace("u000d", "r")}"\n}\n`);
  t.strictSame(JSON.parse(printed), { note: TEXT });
});

t.test("reportFailure: escapes control characters, and keeps the lines", async (t) => {
  const printed = writtenTo(process.stderr, () => reportFailure(usageFailure(`mistakes:\n\t${TEXT}`)));
  t.equal(printed, `mistakes:\n\t${ESCAPED}\n`);
});
