/** Runs the depositors of a testnet, and compares the vault and the module's deposits with what the receipts imply (VM13). */

import type { Check } from "../../../../../chaos/verdict/verdict.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import type { ModuleClient, TableClient } from "../../../../../client/modules/interface.ts";
import { CommandFailure, messageOf } from "../../../../../command/failure.ts";
import { checkBooks, describeMoney, isHeld } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, eventsSince, readValue, type Senders } from "../../../../../testnet/modules/senders.ts";
import { retryAfterStandstill } from "../../../../../testnet/processes/running_time.ts";
import { concatBytes } from "../../../../../types/bytes.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { moduleAccountOf } from "../../../../../types/modules/table_layout.ts";
import { t } from "../../../../../types/schema/index.ts";
import { programs } from "../../api.ts";
import { type ProgramClient, program } from "../../client/index.ts";
import { programIdOf } from "../../crypto/program_ids.ts";
import { exampleCode } from "../../examples/index.ts";
import { callOf } from "../operations.ts";
import { scriptCode, steps } from "../script.ts";
import { type HostileSummary, startAttacker } from "./attackers.ts";

export interface ProgramSettings {
  readonly perSecond: number;
  readonly isHostile: boolean;
}

export interface ProgramsSummary {
  /** Calls of the vault that have succeeded. */
  readonly calls: number;
  readonly callsPerSecond: number;
  readonly failed: number;
  /** Timers that have run without a trap. */
  readonly timers: number;
  /** The vault holds what the receipts imply, its depositors' shares add up to that, and the module holds exactly its deposits. */
  readonly conserved: boolean;
  readonly hostile?: HostileSummary;
}

type Depositor = Client & { readonly account: string; readonly program: ProgramClient; readonly programs: ModuleClient<typeof programs> };

interface Run {
  readonly senders: Senders;
  readonly depositors: readonly Depositor[];
  readonly feeAsset: number;
  calls: number;
  failed: number;
  /** What the vault has gained by the receipts, and by how much transactions without a result may have changed that. */
  gained: bigint;
  unknown: { readonly least: bigint; readonly most: bigint };
  height: number;
}

const [VAULT, CLOCK] = ["testnet-vault", "testnet-clock"];
const [EVERY_MS, TICK_MS, FUEL, TICK_FUEL] = [100, 200, 100_000, 60_000];
/** Nobody donates, so a unit is always worth so many shares. */
const SHARES_PER_UNIT = 1_000_000n;
const [DEPOSIT, WITHDRAWAL, CLOCK_FUNDS] = [3n, 2n, "100"];
/** For each transaction, and for each depositor. */
const [CALLS_MAX, IN_FLIGHT_MAX] = [200, 2];

export async function startPrograms({ perSecond, isHostile }: ProgramSettings, context: ModuleContext): Promise<ModuleRun> {
  const senders = createSenders(context);
  const [attacker, ...depositors] = context.accounts.map((account) => senders.clientOf(account).use(program).use(programs) as Depositor);
  const [first, second] = depositors as [Depositor, Depositor];
  const { feeAsset } = context.files.genesis.parameters;
  const ticking = concatBytes([steps.onTimer(steps.setTimer(TICK_MS, TICK_FUEL)), steps.setTimer(TICK_MS, TICK_FUEL)]);
  await Promise.all([
    deploy(first, { name: VAULT, code: exampleCode("vault"), args: { asset: feeAsset } }),
    deploy(second, { name: CLOCK, code: scriptCode(), input: ticking, pay: CLOCK_FUNDS }),
  ]);
  const run: Run = { senders, depositors, feeAsset, calls: 0, failed: 0, gained: 0n, unknown: { least: 0n, most: 0n }, height: 0 };
  const heldBefore = await balanceOf(first, programIdOf(VAULT), run);
  const span = { fromMs: Date.now(), untilMs: Number.POSITIVE_INFINITY, calls: 0 };
  for (const depositor of depositors) startDepositor(run, depositor, perSecond / depositors.length);
  const hostile = isHostile && attacker !== undefined ? { hostile: startAttacker(senders, attacker, feeAsset) } : {};
  context.say(`${depositors.length} depositors call a vault ${perSecond} times a second`);
  return {
    openTransactions: () => senders.executed,
    stop() {
      if (span.untilMs === Number.POSITIVE_INFINITY) Object.assign(span, { untilMs: Date.now(), calls: run.calls });
      return senders.stop();
    },
    async conclude() {
      run.height = Math.max(run.height, context.finalHeight());
      const subject = { name: "programs.conserved", count: depositors.length, unit: "depositors" };
      const check = await checkBooks(subject, () => findError(run, heldBefore));
      const timers = (await eventsSince(first.programs.events.timerRan, span.fromMs)).filter(({ fields }) => fields.isOk).length;
      const callsPerSecond = Math.round((1_000 * span.calls) / Math.max(1, span.untilMs - span.fromMs));
      return reportOf({ calls: run.calls, callsPerSecond, failed: run.failed, timers, conserved: isHeld(check), ...hostile }, check);
    },
  };
}

/** A resumed network has it already. */
function deploy(deployer: Depositor, deployment: Parameters<ProgramClient["deploy"]>[0]): Promise<unknown> {
  return retryAfterStandstill(async () => {
    if (readValue(await deployer.programs.instances.get({ program: programIdOf(deployment.name) })) !== undefined) return;
    await deployer.program.deploy(deployment, { sealed: false, prove: false }).catch((error: unknown) => {
      throw new CommandFailure("liveness", `the workload cannot begin: ${messageOf(error)}`);
    });
  });
}

/** Deposits and withdrawals alternate, and each transaction has those that are due. */
function startDepositor(run: Run, depositor: Depositor, perSecond: number): void {
  const shares = new Uint8Array(t.u128.bytes);
  t.u128.encode(WITHDRAWAL * SHARES_PER_UNIT, shares, 0);
  const deposit = callOf(VAULT, { method: "deposit", fuel: FUEL, asset: run.feeAsset, amount: DEPOSIT });
  const withdrawal = callOf(VAULT, { method: "withdraw", fuel: FUEL, input: shares });
  const fromMs = Date.now();
  let [sent, inFlight] = [0, 0];

  async function send(): Promise<void> {
    const pairs = Math.floor(Math.min(CALLS_MAX, (perSecond * (Date.now() - fromMs)) / 1_000 - sent + 1) / 2);
    if (pairs <= 0) return;
    sent += 2 * pairs;
    inFlight++;
    const slots = Array.from({ length: pairs }, () => [...deposit, ...withdrawal]).flat();
    const receipt = await run.senders.send(depositor, slots).finally(() => inFlight--);
    if (receipt === undefined) {
      run.unknown = { least: run.unknown.least - BigInt(pairs) * WITHDRAWAL, most: run.unknown.most + BigInt(pairs) * DEPOSIT };
      return;
    }
    run.height = Math.max(run.height, receipt.height);
    for (let at = 0; at < slots.length; at += deposit.length + withdrawal.length) {
      for (const [slot, change] of [[at, DEPOSIT] as const, [at + deposit.length, -WITHDRAWAL] as const]) {
        const isOk = receipt.status.operationCodes[slot] === 0;
        run[isOk ? "calls" : "failed"]++;
        if (isOk) run.gained += change;
      }
    }
  }

  run.senders.repeat(EVERY_MS, () => Promise.resolve(inFlight < IN_FLIGHT_MAX && run.senders.own(send())));
}

async function balanceOf(client: Client, account: AccountId, { feeAsset: asset, height: minHeight }: Run): Promise<bigint> {
  return (await client.read((rpc) => rpc.account({ account, asset }, { nonces: 0 }), { minHeight })).available ?? 0n;
}

export async function findError(run: Run, heldBefore: bigint): Promise<string | undefined> {
  const [reader] = run.depositors as [Depositor];
  const options = { minHeight: run.height };
  const held = await balanceOf(reader, programIdOf(VAULT), run);
  const surplus = held - heldBefore - run.gained;
  if (surplus < run.unknown.least || surplus > run.unknown.most) return `the vault holds ${surplus} units more than the receipts imply`;
  let shares = 0n;
  for (const { account: owner } of run.depositors)
    shares += BigInt((await reader.program.view(VAULT, "sharesOf", { args: { owner } }, options)).result?.shares ?? 0);
  if (shares !== held * SHARES_PER_UNIT) return `the vault holds ${held} units for ${shares} shares`;
  let locked = await balanceOf(reader, moduleAccountOf(programs.id), run);
  const { uploads, codes, instances, cells } = reader.programs;
  for (const table of [uploads, codes, instances, cells] as readonly Pick<TableClient, "list">[]) {
    for (let after: string | undefined, hasMore = true; hasMore; hasMore = after !== undefined) {
      const { entries, next } = readValue(await table.list({ after, count: 100 }, options));
      for (const { value } of entries) locked -= value.deposit as bigint;
      after = next;
    }
  }
  return locked === 0n ? undefined : `the module holds ${locked} units more than its deposits`;
}

function reportOf(summary: ProgramsSummary, check: Check): ModuleReport {
  const { calls, callsPerSecond, failed, timers, hostile } = summary;
  const attacks =
    hostile && `; hostile: ${hostile.trapped} calls trapped, ${hostile.refused} codes refused, ${hostile.unexpected} unexpected results`;
  return {
    summary,
    text: `${calls} vault calls (${callsPerSecond} a second, ${failed} failed), ${timers} timers, ${describeMoney(check)}${attacks ?? ""}`,
    checks: [check],
  };
}
