/** TV4 The money checks of the modules' workloads, on books that the test makes up. Those of bridges, hidden, margin and shards are tested
 *  in their modules. */

import t from "tap";
import { closeAll } from "../../../exchange/modules/channels/sim/testnet/run.ts";
import { findImbalance as findCustodyError } from "../../../exchange/modules/custody/sim/testnet/customers.ts";
import { findError as findLendingError } from "../../../exchange/modules/lending/sim/testnet/run.ts";
import { findImbalance as findMarketsError } from "../../../exchange/modules/markets/sim/testnet/conserved.ts";
import { findError as findProgramsError } from "../../../exchange/modules/programs/sim/testnet/run.ts";
import { findExitError } from "../../../exchange/modules/rollups/sim/testnet/outcomes.ts";
import { checkSwaps } from "../../../exchange/modules/settlement/sim/testnet/run.ts";
import { findError as findValidityError } from "../../../exchange/modules/validity/sim/testnet/run.ts";
import { conclude as concludeRent } from "../../../modules/rent/sim/testnet/run.ts";
import { checkBooks, moduleCheckOf, Unreadable } from "../../../testnet/modules/checks.ts";
import type { ModuleRun } from "../../../testnet/modules/module_testnet.ts";
import { concludeModules } from "../../../testnet/modules/shutdown.ts";
import { FEE_ASSET } from "../../../testnet/network/parameters.ts";

const SUBJECT = { name: "trial.conserved", count: 1, unit: "accounts" };
const ok = async (value: unknown) => ({ ok: true, value });
const table = (...entries: readonly object[]) => ({ list: () => ok({ entries }) });
const balanceOf = (units: bigint) => async () => ({ units });
const checked = (findError: () => unknown) => checkBooks(SUBJECT, async () => findError() as string | undefined);

/** By module: its check of books in which `lost` units are missing. */
const CHECKS: Readonly<Record<string, (lost: bigint) => Promise<{ readonly outcome: string } | undefined>>> = {
  async channels(lost) {
    const client = { channels: { connect: async () => ({ close: () => undefined }) }, read: async () => 1, balance: balanceOf(7n) };
    const trader = { client, channel: { number: 1 }, before: [10n, 10n], net: [3n, 3n] };
    const given = { maker: { balance: balanceOf(3n - lost) }, makerBefore: [0n, 0n] };
    return moduleCheckOf(SUBJECT, await closeAll([trader] as never, given as never));
  },
  custody: (lost) =>
    checked(() => findCustodyError({ deposited: 9, withdrawn: 2, uncertain: 0, one: 1n, gained: 7n - lost, paid: 2n, isSettled: true })),
  lending(lost) {
    const margin = { listings: table(), marks: table(), accounts: table(), positions: table(), pools: { get: () => ok(undefined) } };
    const holdings = table({ key: { market: 1 }, value: { lots: 5 } });
    const lending = {
      holdings,
      shares: table(),
      redemptions: table(),
      pools: () => ok({ pools: [{ asset: FEE_ASSET, shares: 1_000_000n }] }),
    };
    return checked(() =>
      findLendingError({ margin, lending, balance: balanceOf(5n - lost) } as never, { market: 1, asset: 1, lot: 1 } as never),
    );
  },
  markets: (lost) => checked(() => findMarketsError([{ asset: 0, held: 5n - lost, vault: 5n }], { knowsAll: true })),
  programs(lost) {
    const programs = { uploads: table(), codes: table(), instances: table({ value: { deposit: 5n } }), cells: table() };
    const program = { view: async () => ({ result: { shares: 5_000_000n } }) };
    const depositors = [{ programs, program, read: async () => ({ available: 5n - lost }) }];
    return checked(() => findProgramsError({ depositors, gained: 5n, unknown: { least: 0n, most: 0n } } as never, 0n));
  },
  async rent(lost) {
    const keeper = {
      chain: async () => ({ genesis: { parameters: { feePerTransaction: 1, feePerOperation: 1 } } }),
      read: async () => ({ executedHeight: 1 }),
      use: () => ({ rent: { status: async () => ({ evicted: 1, revived: 0, rentPerDay: 1 }) } }),
      balance: balanceOf(100_000n - lost),
    };
    return (await concludeRent({ keeper, sleeping: new Set(["a"]), returned: [] } as never)).checks?.[0];
  },
  rollups(lost) {
    const users = [{ hasRunOnce: true, due: 5n, paid: 5n - lost }];
    return checked(() => findExitError({ users, escrow: 0n, disputes: { refuted: 0, errors: [] }, isLate: false }));
  },
  settlement: async (lost) =>
    checkSwaps({ before: { swapped: 0, legs: [[0, 0, 0, 0]] }, after: { swapped: 2, legs: [[2, 2, 2 - Number(lost), 2]] } }).check,
  validity(lost) {
    const client = {
      private: { rollups: async () => [], balance: balanceOf(4n) },
      use: () => ({ validity: { rollups: { get: () => ok({ escrow: 4n - lost }) } } }),
      balance: balanceOf(1n),
    };
    const run = { context: { finalHeight: () => 1 }, owners: [{ client, id: 1, units: 5n }], totals: { exits: 0 } };
    return checked(() => findValidityError(run as never));
  },
};

t.test("TV4: each module's check holds on exact books, and one lost unit violates it", async (t) => {
  const testing = Object.entries(CHECKS).map(async ([name, check]) => {
    const outcomes = (await Promise.all([check(0n), check(1n)])).map((each) => each?.outcome);
    t.same(outcomes, ["held", "violated"], name);
  });
  await Promise.all(testing);
});

t.test("TV4: a reading of two states is no violation, and what cannot be read is unchecked", async (t) => {
  const errors = ["1 is missing"];
  t.match(await checked(() => errors.pop()), { outcome: "held" });
  const unknown = () => findMarketsError([{ asset: 0, held: 4n, vault: 5n }], { knowsAll: false });
  t.match(await checked(unknown), { outcome: "unchecked", isRequired: true });
  const throwing = (error: Error) => ({ conclude: () => Promise.reject(error) }) as unknown as ModuleRun;
  const runs = new Map(Object.entries({ silent: throwing(new Unreadable("no response")), broken: throwing(new Error("a bug")) }));
  t.match(await concludeModules(runs, new Map()), {
    checks: [{ name: "silent.workload", outcome: "unchecked", isRequired: true }],
    violations: [{ invariant: "broken.workload", kind: "crash" }],
  });
});
