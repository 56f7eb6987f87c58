/** Creates and calls programs (VM6, VM7), and runs their timers (VM9). */

import { AssertionError } from "../../../../types/assert.ts";
import { fromHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { programIdOf } from "../crypto/program_ids.ts";
import { type Prepared, run } from "../vm/index.ts";
import { EVENT_DATA_BYTES_MAX, FUEL_MAX, isProgramName, RESERVED_METHODS } from "../wire/limits.ts";
import type { Buckets } from "./buckets.ts";
import type { Codes } from "./codes.ts";
import type { Context, ErrorName, Input, Instance } from "./context.ts";
import { LedgerHost } from "./host.ts";
import { openingSlotOf } from "./slots.ts";
import { Topics } from "./topics.ts";

/** Filled in as a run goes on, so that it is known after an abort too. */
export interface Report {
  /** Until the program has returned, this is all its fuel. */
  fuelUsed: number;
  message: string;
  output: Uint8Array;
  deposit: bigint;
}

type Call = Omit<Input<"call">, "gasPriceMax">;
type Creation = Omit<Input<"create">, "gasPriceMax">;

/** VM16: for starting a timer, beside its fuel. */
const TIMER_WORK = 64;
const NO_BYTES = new Uint8Array(0);
const NO_PAYMENT = { asset: 0, amount: 0n } as const;

export const newReport = (): Report => ({ fuelUsed: 0, message: "", output: NO_BYTES, deposit: 0n });

export class Runner {
  readonly #context: Context;
  readonly #codes: Codes;
  readonly #topics: Topics;

  constructor(context: Context, codes: Codes) {
    this.#context = context;
    this.#codes = codes;
    this.#topics = new Topics(context);
  }

  create(creation: Creation, report: Report): "ok" | ErrorName {
    const { tables, bank, block, sender, parameters, emit } = this.#context;
    const { name, code: hash } = creation;
    if (!isProgramName(name)) return "badName";
    const [program, code] = [programIdOf(name), this.#codes.get(hash)];
    if (tables.instances.has({ program })) return "nameTaken";
    if (code === undefined) return "codeNotFound";
    const hasInit = code.methods.includes("init");
    if (!hasInit && creation.input.length > 0) return "noMethod";
    if (hasInit && !isEnough(creation.fuel, code)) return "badFuel";
    if (this.#refusesPayment(code, { ...creation, method: "init" }, report)) return "trapped";
    const { deposit } = parameters;
    bank.take({ amount: deposit });
    tables.instances.put({ program }, { code: hash, deployer: sender.id, deposit, height: block.height, timerMs: 0, cells: 0, name });
    // VM25: without an account, a program that cannot spend gets no module's payment by mistake.
    if (code.canSpend || !this.#context.changes.paymentsAskedFor) this.#open(program, bank.feeAsset);
    this.#pay(program, creation);
    emit.created({ program, deployer: sender.id, code: hash, name });
    return hasInit ? this.#run(code, { ...creation, program, method: "init" }, sender.id, report) : "ok";
  }

  call(call: Call, report: Report): "ok" | ErrorName {
    const { tables, sender, emit } = this.#context;
    const { program, method } = call;
    const instance = tables.instances.get({ program });
    if (instance === undefined) return "programNotFound";
    const code = this.#codes.get(instance.code) as Prepared;
    if (RESERVED_METHODS.includes(method) || !code.methods.includes(method)) return "noMethod";
    if (!isEnough(call.fuel, code)) return "badFuel";
    if (this.#refusesPayment(code, call, report)) return "trapped";
    const caller = sender.id;
    this.#pay(program, call);
    const result = this.#run(code, call, caller, report);
    if (result !== "ok") return result;
    const { fuelUsed, output } = report;
    emit.called({ program, caller, method, fuelUsed, outputBytes: output.length, output: output.subarray(0, EVENT_DATA_BYTES_MAX) });
    return "ok";
  }

  /** VM9: runs the timers that are due, in order, until one does not fit the bucket or the hooks' work is spent. */
  runTimers(buckets: Buckets): void {
    const { tables, block, emit, attempt, work } = this.#context;
    while (tables.timers.count > 0 && work.canStep) {
      const [first] = tables.timers.list({ limit: 1 }).entries;
      if (first === undefined || first.key.atMs > block.timeMs || first.value.fuel > buckets.left("timers")) return;
      const [{ atMs, program }, { fuel }] = [first.key, first.value];
      const instance = tables.instances.get({ program }) as Instance;
      tables.timers.delete(first.key);
      tables.instances.put({ program }, { ...instance, timerMs: 0 });
      const [code, report] = [this.#codes.get(instance.code) as Prepared, newReport()];
      const call = { program, method: "onTimer", input: NO_BYTES, fuel, depositMax: 0n, ...NO_PAYMENT };
      const isOk = attempt(() => this.#run(code, call, undefined, report) === "ok");
      work.charge(TIMER_WORK);
      buckets.draw("timers", report.fuelUsed);
      emit.timerRan({ program, dueMs: atMs, fuelUsed: report.fuelUsed, isOk });
    }
  }

  /** VM25: a payment to a method that never asks for one would stay in the program for good. */
  #refusesPayment({ payable }: Prepared, { method, amount }: Pick<Call, "method" | "amount">, report: Report): boolean {
    if (amount === 0n || payable.includes(method) || !this.#context.changes.paymentsAskedFor) return false;
    report.message = "this method takes no payment";
    return true;
  }

  #run(code: Prepared, call: Call, caller: AccountId | undefined, report: Report): "ok" | "trapped" | "depositAbove" {
    const { program, method, input, fuel, asset, amount, depositMax } = call;
    const parties = { caller: fromHex(caller ?? program), self: fromHex(program) };
    const host = new LedgerHost(this.#context, this.#topics, { program, programBytes: parties.self, code, caller, depositMax });
    const payment = amount === 0n ? NO_PAYMENT : { asset, amount };
    report.fuelUsed = fuel;
    const outcome = this.#halting(() =>
      run({ program: code, method, input, fuel, ...parties, payment, nowMs: this.#context.block.timeMs, host }),
    );
    report.fuelUsed = outcome.fuelUsed;
    report.deposit = host.deposit;
    if (outcome.ok) report.output = outcome.output;
    else report.message = outcome.message;
    if (outcome.ok) return "ok";
    return host.isDepositAbove ? "depositAbove" : "trapped";
  }

  /** VM5: an exception that is not the kernel's abort may be this node's alone, so it must not become a result (MK8). */
  #halting<Result>(body: () => Result): Result {
    try {
      return body();
    } catch (error) {
      if (this.#context.hosting.isAborted || error instanceof AssertionError) throw error;
      throw new AssertionError(`VM5: the host has failed while a program ran: ${error instanceof Error ? error.stack : "no Error"}`);
    }
  }

  /** The payment passes the module's account, so that leaders know that the sender may get it back (MK12). */
  #pay(program: AccountId, { asset, amount }: Pick<Call, "asset" | "amount">): void {
    const { bank } = this.#context;
    if (amount === 0n) return;
    bank.take({ asset, amount });
    this.#open(program, asset);
    bank.pay({ to: program, asset, amount });
  }

  /** The sender opens the account as anybody could, with its deposit and rent. */
  #open(program: AccountId, asset: number): void {
    const { hosting, sender } = this.#context;
    const code = hosting.isOpen(program, asset) ? 0 : hosting.runAs(sender.id, openingSlotOf(program, asset));
    if (code !== 0) hosting.abort(code);
  }
}

const isEnough = (fuel: number, { fuelMin }: Prepared): boolean => fuel >= fuelMin && fuel <= FUEL_MAX;
