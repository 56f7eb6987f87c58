/** Builds initiator.cpp against the system's QuickFIX, and runs it. It validates what it receives with QuickFIX's FIX44.xml. */

import { execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { findLibrary } from "../../../integrations/fix/codec.ts";
import { formatTime } from "../../../integrations/fix/message.ts";
import { until } from "./ledger_venue.ts";

export const hasQuickFix = (): boolean =>
  spawnSync("g++", ["-E", "-x", "c++", "-include", "quickfix/FixValues.h", "-"], { stdio: "ignore" }).status === 0;

/** Returns the program's path. */
export async function buildInitiator(folder: string): Promise<string> {
  const [source, program] = [join(import.meta.dirname, "initiator.cpp"), join(folder, "initiator")];
  // The headers of Debian's QuickFIX have dynamic exception specifications, which C++17 removed.
  await promisify(execFile)("g++", ["-std=c++14", "-w", source, "-o", program, "-lquickfix", "-pthread"]);
  return program;
}

/** `settings` is the text of a QuickFIX configuration. Its relative paths are in `folder`. */
export function startInitiator({ program, folder, settings, password, aheadMs = 0 }) {
  // Debian leaves the dictionaries out, and jspurefix has QuickFIX's.
  const dictionary = join(dirname(findLibrary()), "../data/FIX44.xml");
  writeFileSync(join(folder, "client.cfg"), settings.replace("FIX44.xml", dictionary));
  const child = spawn(program, ["client.cfg", password, String(aheadMs)], { cwd: folder, stdio: ["pipe", "pipe", "inherit"] });
  const all = [];
  const taken = new Set();
  const lines = createInterface({ input: child.stdout }).on("line", (line) => {
    const [direction, text] = line.split(/ (.*)/);
    all.push({ direction, ...Object.fromEntries(text.split("|").map((field) => field.split(/=(.*)/, 2))) });
  });
  const closed = once(lines, "close");
  return {
    /** Messages by tag. */
    all,
    send: (line: string) => child.stdin.write(line.startsWith("35=H") ? `${line}\n` : `${line}|60=${formatTime(Date.now())}\n`),
    setClock: (ms: number) => child.stdin.write(`clock ${ms}\n`),
    /** Waits for the first received message with these fields that no earlier call has returned. */
    async take(fields) {
      const fits = (each) =>
        !taken.has(each) && Object.entries({ direction: "in", ...fields }).every(([tag, value]) => each[tag] === value);
      const endMs = performance.now() + 60_000;
      const found = await until(() => all.find(fits) ?? performance.now() > endMs);
      if (found === true) throw new Error(`no message has ${JSON.stringify(fields)}; the last: ${JSON.stringify(all.slice(-12))}`);
      taken.add(found);
      return found;
    },
    async kill() {
      child.kill("SIGKILL");
      await closed;
    },
  };
}
