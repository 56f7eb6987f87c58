/** `simulate --clients` finds the bugs of simulated_clients.patch. `npm run mutants` runs this file with one of them, and it must fail.
 *  Any change of timing can make a seed miss its bug, so later seeds with the same focus and version follow. */

import process from "node:process";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../../scripts/gate/environment.ts";
import { runProcess } from "../../../scripts/gate/processes.ts";
import { MUTANT_VARIABLE } from "../../../simulator/mutants/apply.ts";
import { readMutants } from "../../../simulator/mutants/table.ts";
import { PRELOAD } from "../../../simulator/mutants/test_run.ts";
import { periodOf, planOf } from "../../scripts/clients/plan.ts";

/** By bug, a seed that finds it. */
const SEEDS: Readonly<Record<string, number>> = {
  "cancel-believes-lagging-node": 41,
  "busy-gateway-means-never": 3,
  "sender-stays-with-stale-node": 6,
  "gateway-ends-after-state-sync": 7,
  "gateway-ends-at-proxy-error": 9,
  "trader-only-polls": 11,
  "orders-share-nonce-after-flood": 33,
  "resized-stop-covers-nothing": 42,
  "order-becomes-unseen-trigger": 98,
  "waiting-change-reopens-fills": 17,
  "fired-stop-limit-counts-as-gone": 156,
  "overtaken-stop-is-too-small": 158,
  "symbol-stays-with-old-tick": 12,
  "trades-before-new-tick-vanish": 12,
  "new-tick-hides-position": 52,
  "moved-stop-counts-as-gone": 12,
  "order-under-way-is-not-pending": 36,
  "queued-orders-never-age": 13,
  "stale-node-is-believed": 6,
  "repeated-cloid-lacks-margin": 14,
  "read-names-orders-market": 5,
  "read-names-deposits-asset": 5,
  "node-supplies-terms": 10,
  "stop-shows-its-entry": 10,
  "public-order-is-resent": 5,
  "gateway-refuses-what-it-passed-on": 19,
  "reversal-loses-stop": 39,
  "failed-list-counts-as-empty": 59,
  "retry-resumes-one-subaccount": 79,
  "rejected-check-sends-order": 99,
  "hanging-callback-holds-others": 99,
  "sealed-order-is-drafted-again": 5,
  "sealed-offer-is-raised": 5,
  "sealed-offer-below-floors": 5,
  "sealed-order-takes-next-nonce": 5,
  "ccxt-invites-repeated-order": 5,
  "aborted-payment-is-paid": 1,
  "joined-payments-are-sent-again": 21,
};
const TRIES = 25;
const DEADLINE_MS = 550_000;
const planted = process.env[MUTANT_VARIABLE] ?? "";

t.setTimeout(DEADLINE_MS);

async function run(seeds: readonly number[], flags: readonly string[] = []): Promise<{ seed: number; violated: string[] }[]> {
  const args = [...flags, "exchange/test/support/client_seeds.ts", ...seeds.map(String)];
  const ended = await runProcess({ command: process.execPath, args, cwd: PROJECT_ROOT, env: GATE_ENVIRONMENT, deadlineMs: DEADLINE_MS });
  return ended.stdout.split("\n").flatMap((line) => (line === "" ? [] : JSON.parse(line)));
}

t.test("each bug that names this file has a seed", async (t) => {
  const names = readMutants()
    .filter(({ test }) => test === "exchange/test/scripts/clients_planted.test.ts")
    .map(({ name }) => name);
  t.same(Object.keys(SEEDS), names);
});

if (OWN_RUNTIME === "node" && planted in SEEDS)
  t.test("CT3, CT4, CT5, CT6, CT7, CT8, CT9, CT10, CT11, CT12: no seed fails with the bug and holds without it", async (t) => {
    const first = SEEDS[planted];
    const later = Array.from({ length: 4 * TRIES }, (_, turn) => first + turn * periodOf(first));
    const seeds = later.filter((seed) => planOf(seed).marginVersion === planOf(first).marginVersion).slice(0, TRIES);
    const failed = (await run(seeds, ["--import", PRELOAD])).find(({ violated }) => violated.length > 0);
    const [control] = failed === undefined ? [] : await run([failed.seed]);
    t.notOk(control?.violated.length === 0, `seed ${failed?.seed}: ${failed?.violated[0]}`);
  });
