/** A rollup of points that uses a namespace as its sequencer. The chain only orders the entries. Each copy of this program executes them,
 *  and so reaches the same balances. An entry is JSON such as {"to":"ACCOUNT","points":5}, and every account begins with 100 points. */

import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import process from "node:process";
import { parseArgs } from "node:util";
import { createClient, type NamespaceEntry, namespace } from "../../client/index.ts";

const USAGE =
  "Usage: node rollup.ts NAMESPACE [--state FILE] [--chain CHAIN_ID] [--once]. The node is SEALSTONE_NODE, or the local testnet.";
const FIRST_POINTS = 100;
const SAVE_MS = 1_000;

interface State {
  /** Of the last entry that the balances include. */
  cursor?: string;
  readonly points: Record<string, number>;
}

/** Anybody can append anything, so an invalid entry is void and never stops the rollup. The payer is the entry's certified sender. So
 *  whoever copies one part out of another's bundle spends only their own points. */
function execute({ points }: State, { sender, data }: NamespaceEntry): string {
  const payment = parsePayment(data);
  if (payment === undefined) return "void: it is no payment";
  const { to, amount } = payment;
  const balance = points[sender] ?? FIRST_POINTS;
  if (amount > balance) return `void: ${sender.slice(0, 8)} has only ${balance} points`;
  points[sender] = balance - amount;
  points[to] = (points[to] ?? FIRST_POINTS) + amount;
  return `${sender.slice(0, 8)} pays ${amount} points to ${to.slice(0, 8)}, who now has ${points[to]}`;
}

function parsePayment(data: Uint8Array): { readonly to: string; readonly amount: number } | undefined {
  try {
    const { to, points } = JSON.parse(new TextDecoder().decode(data)) as Readonly<Record<string, unknown>>;
    const isAmount = typeof points === "number" && Number.isSafeInteger(points) && points > 0;
    return isAmount && typeof to === "string" && /^[0-9a-f]{64}$/.test(to) ? { to, amount: points } : undefined;
  } catch {
    return undefined;
  }
}

const options = { state: { type: "string" }, chain: { type: "string" }, once: { type: "boolean" } } as const;
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const [name] = positionals;
if (name === undefined) throw new Error(USAGE);
const file = values.state ?? `${name}.rollup.json`;
const state: State = existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as State) : { points: {} };

/** The cursor and the balances are replaced together, so after a crash each entry still counts once. */
function save(): void {
  writeFileSync(`${file}.new`, JSON.stringify(state), { flush: true });
  renameSync(`${file}.new`, file);
}

const ending = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => ending.abort());
const client = createClient({ url: process.env.SEALSTONE_NODE, chainId: values.chain }).use(namespace);
let savedMs = Date.now();
for await (const entry of client.namespace.follow(name, { after: state.cursor, isLive: values.once !== true, signal: ending.signal })) {
  console.log(`entry ${entry.index}: ${execute(state, entry)}`);
  state.cursor = entry.cursor;
  if (Date.now() - savedMs < SAVE_MS) continue;
  save();
  savedMs = Date.now();
}
save();
