/** A verifier whose jobs are text that says what it does. */

import { existsSync, writeFileSync } from "node:fs";
import process from "node:process";

export async function createVerifier() {
  if (new URL(import.meta.url).searchParams.has("missing")) throw new Error("install the library");
  return async (job: Uint8Array) => {
    const [order, marker] = new TextDecoder().decode(job).split(" ");
    process.stdout.write("a library's chatter without a line break");
    if (order === "hang") await new Promise(() => setInterval(() => undefined, 1_000));
    if (order === "dieOnce" && existsSync(marker)) return true;
    if (order === "dieOnce") writeFileSync(marker, "");
    if (order.startsWith("die")) process.kill(process.pid, "SIGKILL");
    return order === "true";
  };
}
