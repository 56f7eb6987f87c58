/** The options of a testnet that provoke the markets: what the summary counts, and a run on a real validator. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import type { TransactionHash } from "../../../../types/ids.ts";
import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import type { ChainEvent } from "../../../client/events.ts";
import { createIncidents } from "../sim/testnet/incidents.ts";
import { planMarkets } from "../sim/testnet/options.ts";

t.setTimeout(240_000);

t.test("VD7: createIncidents: only makers and takers can be shut out, an auction counts once, and only a failed check halts", async (t) => {
  const incidents = createIncidents({ traders: ["taker"], markets: 2, hasAuctions: true });
  incidents.noteSent("own" as TransactionHash);
  const events = [
    ...["taker", "attacker"].flatMap((owner) => ["room", "unfilled"].map((why) => ({ type: "gone", owner, why }))),
    ...["own", "other"].map((hash) => ({ type: "receipt", hash, operationCodes: [0, MARKET_CODES.noRoom] })),
    ...[7, 7, 8].flatMap((height) => [1, 2].map((market) => ({ type: "fill", market, height }))),
    ...[undefined, true, true].map((isHalted, at) => ({ type: "market", market: 1 + at, state: "cancelsOnly", isHalted })),
  ];
  for (const event of events) incidents.noteEvent(event as ChainEvent);
  t.strictSame(incidents.summary(), { shutOut: 2, auctions: 4, halted: 1 });
});

t.test("planMarkets: the options need markets, and a planted bug goes into no network that is kept", async (t) => {
  const network = { application: "ledger", kept: undefined } as const;
  for (const [values, message] of [
    [{ dust: true }, /^--dust needs --markets/],
    [{ flaw: true }, /^--flaw needs --markets/],
    [{ "auction-ms": "200" }, /^--auction-ms needs --markets/],
    [{ markets: "1", "auction-ms": "0" }, /--auction-ms/],
    [{ markets: "1", flaw: true, keep: true }, /^--flaw goes without a kept network/],
  ] as const) {
    t.throws(() => planMarkets(values, network), { message });
  }
});

t.test(
  "X47, X71, X74: testnet with --dust, --auction-ms and --flaw: nobody is shut out, one market halts, and the other trades",
  async (t) => {
    const options = "--json --validators 1 --workload markets:count=2,makers=1,takers=8,dust,auction-ms=200,bug --duration 4";
    const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/testnet.ts", options.split(" "));
    const { stdout } = await promisify(execFile)(command, [...args], { cwd: PROJECT_ROOT, env: { ...process.env, ...env } });
    const summary = JSON.parse(stdout.trim().split("\n").at(-1) ?? "");
    t.has(summary, { type: "summary", ok: true, markets: { shutOut: 0, halted: 1, conserved: true } });
    t.ok(summary.markets.auctions > 0, `${summary.markets.auctions} auctions`);
  },
);
