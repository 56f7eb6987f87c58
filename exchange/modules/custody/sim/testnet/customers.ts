/** The workload of custody. Each customer has no account at first. It deposits, pays another one, and withdraws, again and again. The books
 *  are audited throughout, and at the end they are compared with the customers' tokens. */

import { randomBytes, randomInt } from "node:crypto";
import { checkOf } from "../../../../../chaos/verdict/verdict.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import { ClientError } from "../../../../../client/modules/errors.ts";
import { pause } from "../../../../../command/pause.ts";
import { moduleCheckOf } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport } from "../../../../../testnet/modules/module_testnet.ts";
import { type EvmProvider, readContract } from "../../client/contract.ts";
import type { CustodyClient } from "../../client/index.ts";
import { custodyWallet } from "../../client/wallet.ts";
import { auditCustody } from "../../commands/evm/audit.ts";
import type { EvmSide } from "./evm_side.ts";

export type ClientOf = (seed: Uint8Array | undefined, urls?: readonly string[]) => Client & { readonly custody: CustodyClient };

export interface Customers {
  start(): void;
  /** Stops them, and waits for what is under way. */
  finish(witnessStops: () => number): Promise<ModuleReport>;
}

interface Setting {
  readonly side: EvmSide;
  readonly evm: EvmProvider;
  readonly clientOf: ClientOf;
  readonly context: ModuleContext;
}

/** In whole units. */
const DEPOSIT = { min: 100, max: 1_000, funds: 10n ** 12n } as const;
/** One withdrawal to a blacklisted address follows so many ordinary ones. */
const REFUSED_EVERY = 4;
const LOOK_MS = 500;
const SETTLE_MS_MAX = 120_000;

const newAddress = (): string => `0x${randomBytes(20).toString("hex")}`;

export async function prepareCustomers(count: number, setting: Setting): Promise<Customers> {
  const { side, evm, clientOf, context } = setting;
  const [wallet, one, { custody }] = [custodyWallet(evm, side), 10n ** BigInt(side.decimals), clientOf(undefined)];
  const customers = Array.from({ length: count }, () => ({ client: clientOf(new Uint8Array(randomBytes(32))), from: newAddress() }));
  for (const { from } of customers) await side.unlock(from, DEPOSIT.funds * one);
  const [recipient, { balance: funded }] = [newAddress(), await wallet.terms()];
  const refused = newAddress();
  await side.blacklist(refused);
  // A withdrawal whose result its customer never learns may still be paid.
  const sums = { deposited: 0, deposits: 0, withdrawn: 0, withdrawals: 0, refunds: 0, uncertain: 0 };
  const problems = new Set<string>();
  const stopping = new AbortController();
  let running: Promise<PromiseSettledResult<void>[]> = Promise.resolve([]);

  async function visit({ client, from }: (typeof customers)[number], signal: AbortSignal): Promise<void> {
    const whole = randomInt(DEPOSIT.min, DEPOSIT.max);
    const { entry } = await wallet.deposit({ from, account: client.account ?? "", amount: BigInt(whole) * one });
    sums.deposited += whole;
    sums.deposits++;
    while (!signal.aborted && ((await orNothing(client.custody.status()))?.count ?? 0) < entry) await pause(LOOK_MS, signal);
    if (signal.aborted) return;
    await orNothing(client.pay({ to: context.files.issuer.account, amount: "1" }));
    const amount = randomInt(1, Math.floor(whole / 2));
    const receipt = await orNothing(client.custody.withdraw({ to: recipient, amount: `${amount}` }));
    sums[receipt === undefined ? "uncertain" : "withdrawn"] += amount;
    if (receipt !== undefined) sums.withdrawals++;
    // CU86: only a void closes this record, and the run waits until none is open.
    if (REFUSED_EVERY * sums.refunds < sums.withdrawals && (await orNothing(client.custody.withdraw({ to: refused, amount: "1" }))))
      sums.refunds++;
  }

  /** Returns whether nothing is under way. */
  async function audit(): Promise<boolean> {
    const found = await orNothing(auditCustody({ custody, evm }));
    for (const problem of found?.problems ?? []) problems.add(problem);
    return found !== undefined && found.chain.openCount === 0 && found.chain.count === found.contract.count;
  }

  async function repeat(act: (signal: AbortSignal) => Promise<unknown>): Promise<void> {
    for (const signal = AbortSignal.any([stopping.signal]); !signal.aborted; await pause(LOOK_MS, signal)) await act(signal);
  }

  return {
    start() {
      running = Promise.allSettled([repeat(audit), ...customers.map((customer) => repeat((signal) => visit(customer, signal)))]);
    },
    async finish(witnessStops) {
      stopping.abort();
      for (const result of await running) if (result.status === "rejected") throw result.reason;
      const end = await settle(audit, context);
      // No block may pay between the two reads.
      await evm.request({ method: "evm_setIntervalMining", params: [0] });
      const [{ balance }, paid] = [await readContract(evm, side).summary(), await wallet.balanceOf(recipient)];
      const withdrawn = Number(paid / one);
      const error = findImbalance({ ...sums, one, gained: balance - funded, paid, isSettled: end === "settled" });
      if (error !== undefined) problems.add(error);
      const { deposited, deposits, withdrawals, refunds } = sums;
      const subject = { name: "custody.conserved", count: deposits + withdrawals, unit: "deposits and withdrawals" };
      const unread = end === "ended" ? "the testnet ended while money was under way" : undefined;
      const conserved = moduleCheckOf(subject, { error: problems.size === 0 ? undefined : [...problems].join(" "), unread });
      const stuck = { kind: "liveness", detail: `money is still under way after ${SETTLE_MS_MAX / 1_000} s` } as const;
      const settled = checkOf({ ...subject, name: "custody.settled", violation: end === "stuck" ? stuck : undefined, incomplete: unread });
      const summary = {
        deposited,
        withdrawn,
        conserved: problems.size === 0,
        deposits,
        withdrawals,
        refunds,
        witnessStops: witnessStops(),
      };
      const books = problems.size === 0 ? "the books agree" : "the books DO NOT AGREE";
      const text = `${deposited} deposited in ${deposits}, ${withdrawn} withdrawn in ${withdrawals}; ${books}`;
      return { summary, text, checks: [conserved, settled] };
    },
  };
}

/** `deposited`, `withdrawn` and `uncertain` are the customers' sums in whole units. `gained` and `paid` are tokens on the other chain. */
export function findImbalance(
  books: Readonly<
    Record<"deposited" | "withdrawn" | "uncertain", number> & Record<"one" | "gained" | "paid", bigint> & { isSettled: boolean }
  >,
): string | undefined {
  const { deposited, withdrawn: due, uncertain, one, gained, paid, isSettled } = books;
  if (gained !== BigInt(deposited) * one - paid) return "The contract's balance is not deposits less payments.";
  const whole = Number(paid / one);
  return whole > due + uncertain || (isSettled && whole < due) ? `Customers have withdrawn ${due}, and were paid ${whole}.` : undefined;
}

async function settle(isSettled: () => Promise<boolean>, { nowMs, pause: wait }: ModuleContext): Promise<"settled" | "stuck" | "ended"> {
  for (const untilMs = nowMs() + SETTLE_MS_MAX; nowMs() < untilMs;) {
    if (await isSettled()) return "settled";
    // It rejects when the testnet is ended.
    const [waited] = await Promise.allSettled([wait(LOOK_MS)]);
    if (waited.status === "rejected") return "ended";
  }
  return "stuck";
}

/** Validators die during a run. */
const orNothing = <Value>(call: Promise<Value>): Promise<Value | undefined> =>
  call.catch((error: unknown) => (error instanceof ClientError ? undefined : Promise.reject(error)));
