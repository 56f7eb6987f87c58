/** The part `guides`, which times what the cluster's guides teach, alone and 64 at once, on an empty and a large chain. */

import { setMaxListeners } from "node:events";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { messageOf } from "../../../command/failure.ts";
import type { TestnetState } from "../../../testnet/control/directories.ts";
import type { Checkout } from "../checkout.ts";
import { medianOf } from "../harness.ts";
import { type Figure, figure, linesOf, numberOf, type Section } from "../report.ts";
import { readThreadTimes } from "../thread_times.ts";
import { AT_ONCE, COMMANDS, callsOf, fewAtOnce, GROWTH, grow, startChain, type User } from "./guide_calls.ts";
import { msOf } from "./load.ts";
import { type Context, openWorkspace, processorMsOf, type Workspace } from "./workspace.ts";

/** Resolves to the processor time of the programs that it has run. */
type Work = () => Promise<number>;
type Case = readonly [name: string, work: Work];

export async function measureGuides(installed: Checkout, context: Context): Promise<Section[]> {
  // Each running command has a listener that ends it with this process.
  setMaxListeners(2 * AT_ONCE, process, context.signal);
  await using workspace = await openWorkspace(installed, context);
  const users = await startChain(workspace);
  const sections = await measureChain("an empty chain", { workspace, users }, context);
  const rounds = context.seconds;
  const sizes = Object.entries(GROWTH).map(([name, count]) => `${(count * rounds * AT_ONCE).toLocaleString("en-US")} ${name}`);
  context.say(`adding ${sizes.join(", ")}`);
  for (let round = 0; round < rounds; round++) {
    context.signal.throwIfAborted();
    await fewAtOnce(users, (user) => grow(user, workspace.sdk));
  }
  return [...sections, ...(await measureChain(`a chain with ${sizes.join(", ")}`, { workspace, users }, context))];
}

async function measureChain(
  chain: string,
  { workspace, users }: { readonly workspace: Workspace; readonly users: readonly User[] },
  { seconds: rounds, say, signal }: Context,
): Promise<Section[]> {
  const callsBy = (callers: readonly User[]): Case[] =>
    Object.entries(callsOf(workspace.sdk)).map(([name, call]) => [name, () => all(callers.map((user) => call(user).then(() => 0)))]);
  const run = (line: string): Promise<number> => processorMsOf(`sealstone ${line}`, workspace.run);
  const lines = Object.values(COMMANDS);
  const mixed: Work = () => all(users.map((_, from) => run(lines[from % lines.length]?.(from) ?? "")));
  const commands = Object.entries(COMMANDS).map(([name, line]): Case => [name, () => run(line(0))]);
  // The calls at once come first, since they warm up the code for the lone ones.
  const groups = [
    { about: `${AT_ONCE} SDK calls at once, each by its own key`, cases: callsBy(users), repeats: 1 },
    { about: "an SDK call alone", cases: callsBy(users.slice(0, 1)), repeats: rounds },
    { about: "commands", cases: [...commands, [`${AT_ONCE} of these at once`, mixed] as const], repeats: 1 },
  ];
  const nodesMs = nodesClockOf(workspace);
  const sections: Section[] = [];
  for (const { about, cases, repeats } of groups) {
    say(`guides: ${about}, on ${chain}`);
    const figures: Figure[] = [];
    const failures: string[] = [];
    for (const [name, work] of cases) {
      await measure([name, work], { repeats, nodesMs }).then(
        (measured) => figures.push(measured),
        (error: unknown) => failures.push(`${name}: ${messageOf(error)}`),
      );
      signal.throwIfAborted();
    }
    const section = { name: "guides", about: `${about}, on ${chain}`, figures, failure: failures.join("\n  ") || undefined };
    say(linesOf(section).slice(1).join("\n"));
    sections.push(section);
  }
  return sections;
}

/** The median of the elapsed times, and the means of the processor times. */
async function measure([name, work]: Case, { repeats, nodesMs }: { readonly repeats: number; readonly nodesMs: () => number }) {
  const [ownStart, nodesStartMs] = [process.cpuUsage(), nodesMs()];
  const elapsed: number[] = [];
  let programsMs = 0;
  while (elapsed.length < repeats) elapsed.push(await msOf(async () => (programsMs += await work())));
  const { user, system } = process.cpuUsage(ownStart);
  const [caller, nodes] = [programsMs || (user + system) / 1_000, nodesMs() - nodesStartMs].map((ms) => numberOf(ms / repeats));
  return figure(name, medianOf(elapsed), "ms", `processor ms: caller ${caller}, testnet ${nodes}`);
}

/** Waits for all even if one fails, so that none runs on into the next measurement. */
async function all(works: readonly Promise<number>[]): Promise<number> {
  await Promise.allSettled(works);
  return (await Promise.all(works)).reduce((sum, ms) => sum + ms, 0);
}

/** Reads the processor time of the testnet's processes, which is 0 on other systems than Linux. */
function nodesClockOf({ path }: Workspace): () => number {
  const [file = ""] = globSync("sealstone*/*/state.json", { cwd: path });
  const { pid, processes }: TestnetState = JSON.parse(readFileSync(join(path, file), "utf8"));
  return () =>
    [pid, ...processes].flatMap((each) => [...(readThreadTimes(each)?.values() ?? [])]).reduce((sum, { us }) => sum + us / 1_000, 0);
}
