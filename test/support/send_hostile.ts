/** Sends the hostile connections of `test/node/hostile_input.test.ts` to listeners of your own on this machine. See `--help`. */

import process from "node:process";
import { asksForHelp, helpOf, integerOf, readOptions, required } from "../../command/options.ts";
import { runCommand } from "../../command/run.ts";
import { sendHostile } from "./hostile/listeners.ts";

const OPTIONS = {
  rpc: { type: "string", value: "PORT", about: "the RPC of a node" },
  tcp: { type: "string", value: "PORT", about: 'where that node listens for peers ("listen" of its configuration)' },
  ws: { type: "string", value: "PORT", about: "the same for a /ws address" },
  gateway: { type: "string", value: "PORT", about: "a gateway" },
  dashboard: { type: "string", value: "PORT", about: "a testnet's dashboard" },
  control: { type: "string", value: "FILE", about: "a testnet's control socket" },
  seed: { type: "string", value: "N", about: "decides what is sent (1)" },
  count: { type: "string", value: "N", about: "connections of each kind to each listener (300)" },
} as const;

const HELP = {
  usage: "npx node test/support/send_hostile.ts --rpc PORT [options]",
  about: "Sends truncated, malformed, slow and reset requests and frames to ports of 127.0.0.1, and prints what became of them.",
  examples: [],
  notes: "Exit code 1: a listener stopped accepting connections.",
};

async function run(args: readonly string[]): Promise<number> {
  if (asksForHelp(args)) {
    process.stdout.write(`${helpOf(OPTIONS, HELP)}\n`);
    return 0;
  }
  const given = readOptions(args, OPTIONS);
  const port = (name: string, text: string): number => integerOf(text, { name: `--${name}`, min: 1, max: 65_535, fallback: 0 });
  const portOf = (name: "tcp" | "ws" | "gateway" | "dashboard") => (given[name] === undefined ? undefined : port(name, given[name]));
  const rpc = port("rpc", required(given.rpc, "--rpc PORT"));
  const seed = integerOf(given.seed, { name: "--seed", min: 0, max: 2 ** 32 - 1, fallback: 1 });
  const count = integerOf(given.count, { name: "--count", min: 1, max: 100_000, fallback: 300 });
  const { counts, release } = await sendHostile(
    { rpc, tcp: portOf("tcp"), ws: portOf("ws"), gateway: portOf("gateway"), dashboard: portOf("dashboard"), control: given.control },
    { seed, count },
  );
  release();
  for (const [listener, each] of Object.entries(counts)) process.stdout.write(`${JSON.stringify({ listener, ...each })}\n`);
  return Object.values(counts).some((each) => "unreachable" in each) ? 1 : 0;
}

await runCommand({ name: "send_hostile", run });
