/** GW6: the ledger's processor time for transfers, orders, quotes, cancels and fills, over that of another commit. Both ledgers run in this
 *  process and take turns, so that a busy machine slows them alike. Run: node exchange/scripts/bench/hot_paths_bench.ts COMMIT|DIR [turns] */

import { join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { transfer } from "../../../client/operations.ts";
import { PROJECT_ROOT } from "../../../command/runtimes.ts";
import { INSTALL, pathIn, withCheckout } from "../../../scripts/bench/checkout.ts";
import { medianOf, untilInterrupted } from "../../../scripts/bench/harness.ts";
import type { loadHasher } from "../../../scripts/bench/ledger_bench.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import { type AccountId, Height } from "../../../types/ids.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import type * as MarketsBench from "./markets_bench.ts";

const PATHS = ["transferUs", "placeUs", "quoteUs", "cancelUs", "fillUs"] as const;
type Times = Readonly<Record<(typeof PATHS)[number], number>>;

const PAYERS = 1_024;
const TRANSFER_BLOCKS = 9;
const WARM_UP_TURNS = 2;

/** Returns a function that measures the checkout's ledger once. Each side has its own latest revision. */
async function openSide(root: string): Promise<() => Times> {
  const load = (path: string) => import(pathToFileURL(join(root, pathIn(root, path))).href);
  const { MAKERS, MarketsFixture, fillBook, measure }: typeof MarketsBench = await load("exchange/scripts/bench/markets_bench.ts");
  const hasher: Awaited<ReturnType<typeof loadHasher>> = await (await load("scripts/bench/ledger_bench.ts")).loadHasher();
  const traders = new MarketsFixture(MAKERS + 3, hasher);
  fillBook(traders, { orders: 1_000, firstMaker: MAKERS + 1 });
  const payers = new MarketsFixture(PAYERS + 1, hasher);
  const senders = Array.from({ length: PAYERS }, (_, index) => payers.transaction(index + 1, [{ kind: 0 }]).sender as AccountId);
  // Opening a subaccount and depositing took the first two nonces.
  let nonce = 2;

  function transfers(): readonly ParsedTransaction[] {
    const envelope = { chainId: payers.ledger.chainId, nonce: nonce++, expiryHeight: Height.of(2 ** 40), feeMax: 10n ** 9n };
    return senders.map((sender, index) => {
      const operations = [transfer({ to: senders[(index + 1) % PAYERS] ?? sender, asset: 1, amount: 1n })];
      const parsed = payers.ledger.parse(
        buildTransaction({ payload: { ...envelope, sender, operations }, sign: () => new Uint8Array(64) }),
      );
      assert(parsed.ok, "a transfer parses");
      return parsed.transaction;
    });
  }

  return () => ({
    ...measure(traders),
    transferUs: medianOf(Array.from({ length: TRANSFER_BLOCKS }, () => payers.run(transfers()).us / PAYERS)),
  });
}

/** The median of the ratios within a turn. Each side goes first in every other turn. */
async function compare(root: string, turns: number): Promise<Readonly<Record<string, number>>> {
  const [ours, theirs] = [await openSide(PROJECT_ROOT), await openSide(root)];
  const pairs = Array.from({ length: WARM_UP_TURNS + turns }, (_, turn) =>
    turn % 2 === 0 ? { ours: ours(), theirs: theirs() } : { theirs: theirs(), ours: ours() },
  ).slice(WARM_UP_TURNS);
  const ratioOf = (path: keyof Times): number => medianOf(pairs.map((pair) => pair.ours[path] / pair.theirs[path]));
  return Object.fromEntries(PATHS.map((path) => [path.replace(/Us$/, ""), Number(ratioOf(path).toFixed(3))]));
}

if (import.meta.main) {
  const [wanted = "main", turns = "10"] = process.argv.slice(2);
  const say = (line: string): void => void process.stderr.write(`${line}\n`);
  const ratios = await untilInterrupted((signal) =>
    withCheckout(wanted, { repository: PROJECT_ROOT, install: INSTALL, say, signal }, ({ root }) => compare(root, Number(turns))),
  );
  process.stdout.write(`${JSON.stringify(ratios)}\n`);
}
