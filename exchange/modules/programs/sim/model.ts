/** The model of programs. It shares the declaration and the VM with `state/`. It keeps no code in memory between ledgers, reads its
 *  timers and counts its storage slots by going through whole tables, and answers none of the module's own queries. */

import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import type { HostingAccess } from "../../../../ledger/modules/hosting.ts";
import { decoded, implement, type ModuleContext, type ModuleState, type ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { MODULE_CODES } from "../../../../types/modules/result_codes.ts";
import { FEE_ACCOUNT, OPERATION_KINDS } from "../../../../types/transactions/transaction.ts";
import { programs } from "../api.ts";
import { type Host, type Outcome, type Prepared, prepare, run, trap } from "../vm/index.ts";
import { answerOf, openedSlotsOf } from "./model_topics.ts";

type Context = ModuleContext<typeof programs> & { readonly hosting: HostingAccess };
type Call = Omit<ValuesOf<typeof programs.operations.call>, "gasPriceMax">;
type Result = "ok" | keyof typeof programs.errors;

const RATES = { calls: 100_000, timers: 20_000 } as const;
const [ALL, UNBOUNDED] = [{ limit: 1_000 }, Number.MAX_SAFE_INTEGER];
const hashOf = (bytes: Uint8Array | string): string => createHash("sha256").update(bytes).digest("hex");
const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

function slotOf(kind: number, account: string, asset: number, amount = 0n): Uint8Array {
  const slot = Buffer.alloc(64);
  slot.writeUInt8(kind, 0);
  slot.writeUInt32LE(asset, 4);
  slot.write(account, 8, "hex");
  slot.writeBigUInt64LE(amount % 2n ** 64n, 40);
  slot.writeBigUInt64LE(amount / 2n ** 64n, 48);
  return slot;
}

class Model {
  readonly #context: Context;
  readonly #prepared = new Map<string, Prepared | undefined>();
  #drawn = { period: -1, calls: 0, timers: 0 };

  constructor(context: Context) {
    this.#context = context;
  }

  get drawn() {
    const { period } = this.#context.hosting;
    if (this.#drawn.period !== period) this.#drawn = { period, calls: 0, timers: 0 };
    return this.#drawn;
  }

  lacking(bucket: keyof typeof RATES): number {
    const { timeMs = 0, [bucket]: before = 0 } = this.#context.tables.buckets.get({}) ?? {};
    return Math.max(0, before - RATES[bucket] * (this.#context.block.timeMs - timeMs)) + this.drawn[bucket];
  }

  whyNoFuel(gasPriceMax: number, fuel: number, fuelMax = 1e7): Result | undefined {
    if (fuel > fuelMax) return "badFuel";
    if (BigInt(gasPriceMax) < this.#context.hosting.gasPrice()) return "gasPriceAbove";
    return this.lacking("calls") + fuel > 1e8 ? "bucketEmpty" : undefined;
  }

  /** VM15: `isReserved` if the sender would take one of the last places of a table. */
  isStranger({ account = this.#context.sender.id, isReserved = false } = {}): boolean {
    const { parameters, changes } = this.#context;
    const isOpen = parameters.isOpen && !(isReserved && changes.admittedDeployers);
    return !isOpen && hexOf(parameters.deployers).match(/.{64}/g)?.includes(account) !== true;
  }

  bytesOf(number: number): Uint8Array {
    const chunks = Array.from({ length: 64 }, (_, index) => this.#context.tables.chunks.get({ number, index })?.bytes ?? []);
    return Uint8Array.from(chunks.flatMap((chunk) => [...chunk]));
  }

  prepared(hash: string, number = this.#context.tables.codes.get({ hash })?.number): Prepared | undefined {
    if (number === undefined) return undefined;
    const result = this.#prepared.has(hash) ? undefined : prepare(this.bytesOf(number));
    if (result !== undefined) this.#prepared.set(hash, result.ok ? result.program : undefined);
    return this.#prepared.get(hash);
  }

  upload(offset: number, bytes: Uint8Array): Result {
    const { tables, bank, sender, parameters } = this.#context;
    const [key, isEmpty] = [{ owner: sender.id }, offset + bytes.length === 0];
    let upload = tables.uploads.get(key);
    if (!isEmpty && this.isStranger({ isReserved: upload === undefined && tables.uploads.count >= 4_031 })) return "notDeployer";
    if (offset === 0) {
      for (let index = 0; upload !== undefined && index < 64; index++) tables.chunks.delete({ number: upload.number, index });
      bank.pay({ to: sender.id, amount: upload?.deposit ?? 0n });
      tables.uploads.delete(key);
      if (isEmpty) return "ok";
      upload = { number: 1 + (tables.sequence.get({})?.number ?? 0), size: 0, deposit: parameters.deposit };
      tables.sequence.put({}, { number: upload.number });
    }
    if (upload === undefined || upload.size !== offset || offset % 1_024 > 0 || offset + bytes.length > 65_536) return "badPiece";
    const { number } = upload;
    const added = parameters.byteDeposit * BigInt(bytes.length);
    bank.take({ amount: added + (offset === 0 ? parameters.deposit : 0n) });
    for (let at = 0; at < bytes.length; at += 1_024)
      tables.chunks.put({ number, index: (offset + at) / 1_024 }, { bytes: bytes.slice(at, at + 1_024) });
    tables.uploads.put(key, { number, size: offset + bytes.length, deposit: upload.deposit + added });
    return "ok";
  }

  install(hash: string): Result {
    const { tables, sender, emit } = this.#context;
    const upload = tables.uploads.get({ owner: sender.id });
    if (tables.codes.get({ hash }) !== undefined) return "codeExists";
    if (tables.codes.count === 256) return "tooManyCodes";
    if (upload === undefined || hashOf(this.bytesOf(upload.number)) !== hash) return "wrongHash";
    this.drawn.calls += 5e7;
    this.#context.hosting.countGas(1e5);
    if (this.prepared(hash, upload.number) === undefined) return "badCode";
    tables.codes.put({ hash }, { ...upload, owner: sender.id });
    tables.uploads.delete({ owner: sender.id });
    emit.installed({ hash, owner: sender.id, size: upload.size });
    return "ok";
  }

  create(creation: ValuesOf<typeof programs.operations.create>): Result {
    const { tables, bank, sender, block, parameters, emit } = this.#context;
    const { name, code, input, fuel } = creation;
    const program = hashOf(`sealstone/program/1/${name}`) as AccountId;
    if (!/^[a-z\d]/.test(name) || /[^a-z\d._-]/.test(name)) return "badName";
    if (tables.instances.get({ program }) !== undefined) return "nameTaken";
    const prepared = this.prepared(code);
    if (prepared === undefined) return "codeNotFound";
    const runs = prepared.methods.includes("init");
    if (runs ? fuel < prepared.fuelMin : input.length > 0) return runs ? "badFuel" : "noMethod";
    if (this.#context.changes.paymentsAskedFor && creation.amount > 0n && !prepared.payable.includes("init")) return "trapped";
    bank.take({ amount: parameters.deposit });
    const record = { code, deployer: sender.id, deposit: parameters.deposit, height: block.height, timerMs: 0, cells: 0, name };
    tables.instances.put({ program }, record);
    if (prepared.canSpend || !this.#context.changes.paymentsAskedFor) this.#fund(program, bank.feeAsset, 0n);
    if (creation.amount > 0n) this.#fund(program, creation.asset, creation.amount);
    emit.created({ program, deployer: sender.id, code, name });
    return runs ? this.#run(prepared, { ...creation, program, method: "init" }, sender.id).result : "ok";
  }

  call(call: Call): Result {
    const { tables, sender, emit } = this.#context;
    const { program, method, amount } = call;
    const code = tables.instances.get({ program })?.code;
    const prepared = code === undefined ? undefined : this.prepared(code);
    if (prepared === undefined) return "programNotFound";
    if (method === "init" || method === "onTimer" || !prepared.methods.includes(method)) return "noMethod";
    if (call.fuel < prepared.fuelMin) return "badFuel";
    if (this.#context.changes.paymentsAskedFor && amount > 0n && !prepared.payable.includes(method)) return "trapped";
    if (amount > 0n) this.#fund(program, call.asset, amount);
    const { result, output, fuelUsed } = this.#run(prepared, call, sender.id);
    if (result === "ok")
      emit.called({ program, caller: sender.id, method, fuelUsed, outputBytes: output.length, output: output.slice(0, 256) });
    return result;
  }

  runTimers(): void {
    const { tables, block, emit, attempt } = this.#context;
    const due = tables.instances.list(ALL).entries.filter(({ value: { timerMs } }) => timerMs > 0 && timerMs <= block.timeMs);
    for (const { key, value } of due.toSorted((left, right) => left.value.timerMs - right.value.timerMs)) {
      const [{ program }, atMs] = [key, value.timerMs];
      const fuel = tables.timers.get({ atMs, program })?.fuel ?? 0;
      if (this.lacking("timers") + fuel > 2e7 || !this.#context.work.canStep) return;
      this.#setTimer(program, 0, 0);
      const before = this.drawn.timers;
      const call = { program, method: "onTimer", input: new Uint8Array(0), fuel, asset: 0, amount: 0n, depositMax: 0n };
      const isOk = attempt(() => this.#run(this.prepared(value.code) as Prepared, call, undefined).result === "ok");
      this.#context.work.charge(64);
      emit.timerRan({ program, dueMs: atMs, fuelUsed: this.drawn.timers - before, isOk });
    }
  }

  #fund(program: AccountId, asset: number, amount: bigint): void {
    const { bank, hosting, sender } = this.#context;
    bank.take({ asset, amount });
    const code = hosting.isOpen(program, asset) ? 0 : hosting.runAs(sender.id, slotOf(OPERATION_KINDS.openAccount, program, asset));
    if (code !== 0) hosting.abort(code);
    bank.pay({ to: program, asset, amount });
  }

  #setTimer(program: AccountId, timerMs: number, fuel: number): void {
    const { timers, instances } = this.#context.tables;
    for (const { key } of timers.list(ALL).entries) if (key.program === program) timers.delete(key);
    if (fuel > 0) timers.put({ atMs: timerMs, program }, { fuel });
    const record = instances.get({ program });
    if (record !== undefined) instances.put({ program }, { ...record, timerMs: fuel > 0 ? timerMs : 0 });
  }

  #run(prepared: Prepared, call: Call, caller: AccountId | undefined): { result: Result; output: Uint8Array; fuelUsed: number } {
    const { tables, block } = this.#context;
    const { program, fuel, amount } = call;
    const [bucket, allowance] = [caller === undefined ? ("timers" as const) : ("calls" as const), { left: call.depositMax }];
    const parties = { caller: Buffer.from(caller ?? program, "hex"), self: Buffer.from(program, "hex") };
    const host = this.#hostOf(prepared, { program, caller, allowance });
    const payment = { asset: amount > 0n ? call.asset : 0, amount };
    let outcome: Outcome | undefined;
    try {
      outcome = run({ ...call, ...parties, program: prepared, payment, nowMs: block.timeMs, host });
    } finally {
      this.drawn[bucket] += outcome?.fuelUsed ?? fuel;
      this.#context.hosting.countGas(Math.ceil((outcome?.fuelUsed ?? fuel) / 500));
    }
    if (!outcome.ok) return { result: allowance.left < 0n ? "depositAbove" : "trapped", output: new Uint8Array(0), fuelUsed: fuel };
    const cells = tables.cells.list(ALL).entries.filter(({ key }) => key.program === program).length;
    const record = tables.instances.get({ program });
    if (record !== undefined) tables.instances.put({ program }, { ...record, cells });
    return { result: "ok", ...outcome };
  }

  #hostOf(prepared: Prepared, run: { program: AccountId; caller: AccountId | undefined; allowance: { left: bigint } }): Host {
    const { tables, bank, hosting, parameters, emit, block, codes, changes } = this.#context;
    const { program, caller, allowance } = run;
    const keyOf = (key: Uint8Array) => ({ program, key: hexOf(key) });
    const send = (to: string, asset: number, amount: bigint) => hosting.runAs(program, slotOf(OPERATION_KINDS.transfer, to, asset, amount));
    let events = 0;

    function lock(amount: bigint): void {
      if (caller !== undefined) allowance.left -= amount;
      if (allowance.left < 0n) trap("above the limit");
      if (caller !== undefined) bank.take({ amount });
      else if (amount > 0n && send(bank.account, bank.feeAsset, amount) !== 0) trap("no money");
    }

    return {
      verifyEd25519: this.#context.verifyEd25519,
      get: (key) => tables.cells.get(keyOf(key))?.value,
      put(key, value, charge) {
        const cell = tables.cells.get(keyOf(key));
        charge(cell === undefined ? 16_000 : 0);
        if (cell === undefined) lock(parameters.cellDeposit);
        tables.cells.put(keyOf(key), { depositor: caller ?? program, deposit: parameters.cellDeposit, ...cell, value });
      },
      delete(key, charge) {
        charge(tables.cells.has(keyOf(key)) ? 16_000 : 0);
        const { depositor = FEE_ACCOUNT, deposit = 0n } = tables.cells.get(keyOf(key)) ?? {};
        tables.cells.delete(keyOf(key));
        bank.pay({ to: hosting.isOpen(depositor, bank.feeAsset) ? depositor : FEE_ACCOUNT, amount: deposit });
      },
      balance: (asset) => bank.balanceOf({ account: program, asset }),
      transfer: (to, asset, amount) => send(hexOf(to), asset, amount),
      emit: (data) => (events++ < 16 ? emit.emitted({ program, data }) : trap("too many events")),
      query: (topic, input, charge) => answerOf(hosting, { topic, program, input, charge }),
      operate(kind, input, charge) {
        const slots = openedSlotsOf(kind, input, changes);
        if (slots === undefined) return codes.notOpened;
        charge(500 * hosting.gasOf(slots));
        return hosting.runAs(program, slots);
      },
      setTimer: (atMs, fuel) => {
        if (fuel > 0 && !prepared.methods.includes("onTimer")) return codes.noMethod;
        if (fuel > 0 && fuel < prepared.fuelMin) return codes.badFuel;
        const amount = hosting.gasPrice() * BigInt(Math.ceil(fuel / 500));
        if (caller === undefined && bank.balanceOf({ account: program }) < amount) return codes.insufficientFunds;
        lock(amount);
        bank.pay({ to: FEE_ACCOUNT, amount });
        this.#setTimer(program, atMs > block.timeMs ? atMs : block.timeMs + 1, fuel);
        return 0;
      },
    };
  }
}

const handlers = implement(programs, (context: Context) => {
  const { tables, bank, block } = context;
  const pins = { isOwnerPinned: (words: Uint32Array, at: number) => tables.instances.find(words, at) > 0 };
  const model = new Model(context);
  const transferGuard = {
    table: programs.tables.instances.number,
    takesTransfer({ payee, sender }: Record<"payee" | "sender", AccountId>): boolean {
      const [to, from] = [payee, sender].map((program) => tables.instances.get({ program }));
      if (to === undefined || !context.changes.paymentsAskedFor) return true;
      if (from === undefined && sender !== to.deployer) return false;
      return model.prepared(to.code)?.usesTransfers === true;
    },
  };

  function gasOf(head: Uint8Array, fixed?: number): number {
    const [price, fuel] = [Number(Buffer.from(head).readBigUInt64LE(0)), fixed ?? Buffer.from(head).readUInt32LE(8)];
    return model.whyNoFuel(price > UNBOUNDED ? 0 : price, fuel, fixed) === undefined ? Math.ceil(fuel / 500) : 0;
  }

  return {
    operations: {
      upload: decoded(context, "upload", ({ offset, bytes }) => model.upload(offset, bytes)),
      install: decoded(context, "install", ({ gasPriceMax, hash }) =>
        model.isStranger({ isReserved: tables.codes.count >= 192 })
          ? "notDeployer"
          : (model.whyNoFuel(gasPriceMax, 5e7, 5e7) ?? model.install(hash)),
      ),
      create: decoded(context, "create", (input) =>
        model.isStranger() ? "notDeployer" : (model.whyNoFuel(input.gasPriceMax, input.fuel) ?? model.create(input)),
      ),
      call: decoded(context, "call", (input) => model.whyNoFuel(input.gasPriceMax, input.fuel) ?? model.call(input)),
    },
    prepaid: { install: (head) => gasOf(head, 5e7), create: (head) => gasOf(head), call: (head) => gasOf(head) },
    queries: { status: none, code: none, methods: none, inspect: none, view: none, viewCreation: none },
    funds: { liabilities: () => undefined },
    callbacks: { pins, hubPins: pins, transferGuard },
    service: {
      hasCode: (hash: string) => tables.codes.has({ hash }),
      codeOf: (hash: string) => model.prepared(hash),
      requireDeployer: (account: AccountId) => model.isStranger({ account }) && context.hosting.abort(MODULE_CODES.vetoed),
    },
    activate: () => void bank.open({ asset: bank.feeAsset }),
    beforeTransactions: () => model.runTimers(),
    endBlock() {
      if (model.drawn.calls + model.drawn.timers === 0) return;
      tables.buckets.put({}, { timeMs: block.timeMs, calls: model.lacking("calls"), timers: model.lacking("timers") });
    },
    work: { operation: UNBOUNDED, beginBlock: UNBOUNDED },
  };
});

function none(): undefined {
  return undefined;
}

export const programsModel: ModuleState = { ...handlers, hostsPrograms: true };
