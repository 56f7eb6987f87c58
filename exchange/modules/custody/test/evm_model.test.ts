/** Seeded random calls to the contract on anvil. A model predicts each outcome and the whole state, and keeps the books of an honest chain
 *  beside it. Witnesses sign that chain's records; whatever else is requested lacks a quorum. */

import process from "node:process";
import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { windDownOf } from "../client/claims.ts";
import { REFUSALS } from "../client/evm_error.ts";
import { ownerCalls, pauseCall, payCall, requestCall } from "../commands/evm/calls.ts";
import { addressOfSigner } from "../commands/evm/signer.ts";
import { firstLogHashOf, nextLogHashOf } from "../crypto/hashes.ts";
import { returnIdOf, ZERO_ADDRESS } from "../wire/log.ts";
import { deploy, type EvmFixture, EXIT_DELAY_MS, openAnvil, signersOf, skip, TERMS, USD } from "./evm_fixture.ts";

const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const STEPS = { 1: 600, 2: 1_000 };
const DAY_MS = 86_400_000;
const ACCOUNT = "ab".repeat(32);
const RECIPIENTS = ["c1", "c2", "c3"].map((byte) => `0x${byte.repeat(20)}`);

const min = (left: bigint, right: bigint): bigint => (left < right ? left : right);
/** The name of the first condition that holds. */
const firstOf = (conditions: Record<string, boolean>): string => Object.entries(conditions).find(([, holds]) => holds)?.[0] ?? "ok";

function createModel(fixture: EvmFixture, timeMs: number) {
  const model = {
    timeMs,
    hashes: [firstLogHashOf(fixture.deployment)],
    settings: { ...TERMS, signers: fixture.witnesses },
    proposal: undefined,
    bucket: { amount: TERMS.dailyLimit, atMs: timeMs },
    isPaused: false,
    watchers: new Set([fixture.watcher, fixture.otherWatcher]),
    pending: new Map(),
    settled: new Set(),
    blacklist: new Set(),
    records: [],
    supply: 0n,
    unpaid: 0n,
    covered: 0n,
    surplus: 0n,
    heldUntilMs: 0,
    phase: "open",
    isClosed: () => model.phase === "windingDown",
    quorum: () => model.settings.signers.slice(-(Math.floor((2 * model.settings.signers.length) / 3) + 1)),
    payableAtMs: () => Math.max(model.timeMs, model.heldUntilMs) + TERMS.payDelayMs,
    available(): bigint {
      const { dailyLimit } = model.settings;
      return min(dailyLimit, model.bucket.amount + (BigInt(model.timeMs - model.bucket.atMs) * dailyLimit) / BigInt(DAY_MS));
    },
    fill(amount: bigint): void {
      model.bucket = { amount: min(amount, model.settings.dailyLimit), atMs: model.timeMs };
    },
    log: (kind, subject, amount, address) =>
      model.hashes.push(
        nextLogHashOf(model.hashes.at(-1), { kind, subject, amount, address: fixture.version === 2 ? address : undefined }),
      ),
    changeAtMs: () => (model.timeMs <= model.proposal?.atMs + 7 * DAY_MS ? model.proposal.atMs : undefined),
  };
  return model;
}

/** Each step returns the expected outcome, the contract's, and the effect of a success on the model. */
function fundsSteps(fixture: EvmFixture, model, { below, pick, chance }) {
  const recent = () => pick(model.records.slice(-6));
  return {
    async deposit() {
      const amount = BigInt(chance(0.2) ? 4_900_000 + below(300_000) : below(900_000_000));
      const arrived = amount - amount / 100n;
      const expected = firstOf({ IsPaused: model.isPaused, IsClosed: model.isClosed(), BelowMinimum: arrived < model.settings.depositMin });
      return [
        expected,
        await fixture.deposit(ACCOUNT, amount),
        () => {
          model.fill(model.available() + arrived);
          model.log("deposit", ACCOUNT, arrived, fixture.customer);
          model.supply += arrived;
        },
      ];
    },
    async request() {
      if (model.records.length === 0 || chance(0.5)) {
        const [amount, count] = [min(model.supply, BigInt(below(1_600_000_000))), below(model.hashes.length)];
        model.records.push({
          id: `${model.records.length}`.padStart(64, "e"),
          to: pick(RECIPIENTS),
          amount,
          count,
          logHash: model.hashes[count],
        });
        model.supply -= amount;
        model.unpaid += amount;
      }
      const { signers } = model.settings;
      const quorum = model.quorum();
      const way = chance(0.6) ? "honest" : pick(["short", "twice", "altered", "falseLog", "firstKeys"]);
      const record = way === "falseLog" ? { ...recent(), logHash: ACCOUNT } : recent();
      const signing = { short: quorum.slice(1), twice: quorum.with(0, quorum[1]), firstKeys: fixture.witnesses }[way] ?? quorum;
      const isQuorum = way !== "altered" && new Set(signing).size >= quorum.length && signing.every((each) => signers.includes(each));
      const sent = way === "altered" ? { ...record, amount: record.amount + 1n } : record;
      const expected = firstOf({
        IsPaused: model.isPaused,
        IsClosed: model.isClosed(),
        BadAmount: fixture.version === 2 && sent.amount === 0n,
        AlreadyRequested: model.settled.has(record.id) || model.pending.has(record.id),
        OtherLog: way === "falseLog",
        NoQuorum: !isQuorum,
      });
      const outcome = await fixture.send(fixture.relayer, requestCall(sent, await fixture.sign(record, signing)));
      return [expected, outcome, () => model.pending.set(record.id, { ...record, payableAtMs: model.payableAtMs() })];
    },
    async pay() {
      const id = (model.pending.size > 0 && chance(0.8) ? pick([...model.pending.keys()]) : recent()?.id) ?? ACCOUNT;
      const due = model.pending.get(id);
      const expected = firstOf({
        IsPaused: model.isPaused,
        IsClosed: model.isClosed(),
        NotPending: due === undefined,
        TooEarly: model.timeMs < due?.payableAtMs,
        AboveLimit: due?.amount > model.available(),
        AboveSurplus: due?.isReturn && due.amount > model.surplus,
        reverted: model.blacklist.has(due?.to),
      });
      return [
        expected,
        await fixture.send(fixture.relayer, payCall(id)),
        () => {
          model.fill(model.available() - due.amount);
          model.log(due.isReturn ? "return" : "payment", id, due.amount, due.to);
          model.pending.delete(id);
          model.settled.add(id);
          model[due.isReturn ? "surplus" : "unpaid"] -= due.amount;
        },
      ];
    },
    async blacklist() {
      const [address, isListed] = [pick(RECIPIENTS), chance(0.4)];
      return ["ok", await fixture.setBlacklisted(address, isListed), () => model.blacklist[isListed ? "add" : "delete"](address)];
    },
    async wait() {
      const ms = pick([1_000, TERMS.payDelayMs - 1_000, TERMS.payDelayMs, TERMS.payDelayMs, DAY_MS / 4, DAY_MS, 2 * DAY_MS]);
      await fixture.advance(ms);
      return ["ok", "ok", () => (model.timeMs += ms)];
    },
  };
}

const asOwner = (fixture: EvmFixture, chance) => async (data: string, conditions: Record<string, boolean>, apply: () => unknown) => {
  const from = chance(0.85) ? fixture.owner : fixture.watcher;
  return [firstOf({ NotOwner: from !== fixture.owner, ...conditions }), await fixture.send(from, data), apply];
};

function controlSteps(fixture: EvmFixture, model, { below, pick, chance }) {
  const owned = asOwner(fixture, chance);
  return {
    async pause() {
      const [from, id] = [pick([fixture.watcher, fixture.otherWatcher, fixture.relayer]), pick(["0", ACCOUNT, ...model.pending.keys()])];
      const expected = firstOf({ IsPaused: model.isPaused, NotWatcher: !model.watchers.has(from), NotPending: id === ACCOUNT });
      return [
        expected,
        await fixture.send(from, pauseCall(id)),
        () => {
          model.isPaused = true;
          model.watchers.delete(from);
        },
      ];
    },
    resume: () =>
      owned(ownerCalls.resume(), { NotPaused: !model.isPaused }, () => Object.assign(model, { isPaused: false, pending: new Map() })),
    setWatcher() {
      const [watcher, mayPause] = [pick([fixture.watcher, fixture.otherWatcher]), chance(0.7)];
      return owned(ownerCalls[mayPause ? "renewWatcher" : "removeWatcher"](watcher), {}, () =>
        model.watchers[mayPause ? "add" : "delete"](watcher),
      );
    },
    propose() {
      const signers = chance(0.3) ? fixture.witnesses : signersOf([11, 12, 13, 14, 15, 16].slice(below(5)));
      const settings = { dailyLimit: BigInt(500 + below(1_000)) * USD, depositMin: 5n * USD, signers };
      return owned(ownerCalls.propose({ ...settings, witnesses: signers.map(addressOfSigner) }), {}, () => {
        model.proposal = { settings, atMs: model.timeMs + TERMS.changeDelayMs };
      });
    },
    cancel: () => owned(ownerCalls.cancel(), { NoProposal: model.proposal === undefined }, () => (model.proposal = undefined)),
    enact: () =>
      owned(ownerCalls.enact(), { NoProposal: model.changeAtMs() === undefined, TooEarly: model.timeMs < model.changeAtMs() }, () => {
        const left = model.available();
        Object.assign(model, { settings: model.proposal.settings, proposal: undefined, pending: new Map() });
        model.fill(left);
      }),
  };
}

function secondFundsSteps(fixture: EvmFixture, model, { below, pick, chance }) {
  return {
    async void() {
      const { id, amount } = pick(model.records.slice(-6)) ?? { id: "d".repeat(64), amount: 0n };
      const isShort = chance(0.2);
      const expected = firstOf({ IsClosed: model.isClosed(), AlreadySettled: model.settled.has(id), NoQuorum: isShort });
      function refund() {
        model.log("void", id, 0n, ZERO_ADDRESS);
        model.pending.delete(id);
        model.settled.add(id);
        model.unpaid -= amount;
        model.supply += amount;
      }
      return [expected, await fixture.void(id, model.quorum().slice(Number(isShort))), refund];
    },
    async cover() {
      const amount = BigInt(below(3)) * 100n;
      function apply() {
        model.log("cover", "0".repeat(64), amount - amount / 100n, fixture.owner);
        model.covered += amount - amount / 100n;
      }
      return [firstOf({ IsClosed: model.isClosed(), BadAmount: amount === 0n }), await fixture.cover(amount), apply];
    },
    transfer: async () => ["ok", await fixture.mint(fixture.contract, 10n * USD), () => (model.surplus += 10n * USD)],
    async return() {
      const id = returnIdOf(`${below(2 ** 30)}`.padStart(64, "a"));
      const record = { id, to: pick(RECIPIENTS), amount: model.surplus + BigInt(chance(0.3)) || 1n, count: 0, logHash: model.hashes[0] };
      const expected = firstOf({ IsPaused: model.isPaused, IsClosed: model.isClosed(), AboveSurplus: record.amount > model.surplus });
      const apply = () => model.pending.set(id, { ...record, isReturn: true, payableAtMs: model.payableAtMs() });
      return [expected, await fixture.request(record, model.quorum()), apply];
    },
  };
}

/** No exit is carried out, since that would end the run. */
function secondControlSteps(fixture: EvmFixture, successor: EvmFixture, model, { below, chance }) {
  const owned = asOwner(fixture, chance);
  const file = windDownOf({}, [{ account: ACCOUNT, to: RECIPIENTS[0], amount: USD }]);
  const enter = (phase: string) => Object.assign(model, { phase, exitAtMs: model.timeMs + EXIT_DELAY_MS });
  return {
    rotate() {
      const signers = signersOf([21, 22, 23, 24].slice(below(3)));
      return owned(ownerCalls.rotate(signers.map(addressOfSigner)), {}, () => {
        model.settings = { ...model.settings, signers };
        Object.assign(model, { heldUntilMs: model.timeMs + TERMS.changeDelayMs, proposal: undefined, pending: new Map() });
      });
    },
    proposeMove() {
      const to = chance(0.6) ? successor : fixture;
      return owned(ownerCalls.proposeMove(to.contract), { IsClosed: model.isClosed(), BadSuccessor: to === fixture }, () =>
        enter("moving"),
      );
    },
    proposeWindDown() {
      const count = Math.max(0, model.hashes.length - 1 - Number(chance(0.3)));
      const conditions = { IsClosed: model.isClosed(), OtherLog: count < model.hashes.length - 1 };
      return owned(ownerCalls.proposeWindDown({ ...file, count, logHash: model.hashes[count] }), conditions, () =>
        enter("windingDown").pending.clear(),
      );
    },
    cancelExit: () =>
      owned(ownerCalls.cancelExit(), { NoProposal: model.phase === "open" }, () =>
        Object.assign(model, { phase: "open", exitAtMs: undefined }),
      ),
    sweep: async () => ["NothingDue", await fixture.send(fixture.owner, ownerCalls.sweep())],
  };
}

const SECOND_WEIGHTS = {
  deposit: 14,
  request: 32,
  pay: 32,
  wait: 18,
  blacklist: 3,
  void: 4,
  cover: 1,
  transfer: 1,
  return: 3,
  rotate: 1,
  proposeMove: 1,
  proposeWindDown: 1,
  cancelExit: 5,
  sweep: 1,
};
/** What no run meets, by the contract's version. */
const UNSEEN = {
  1: "BadAccount BadRecipient BadSettings IsClosed BadAmount AlreadySettled AboveSurplus BadSuccessor BadProof NothingDue",
  2: "sweep BadAccount BadRecipient BadSettings BadProof",
};
const WEIGHTS = {
  deposit: 6,
  request: 14,
  pay: 14,
  blacklist: 1,
  wait: 7,
  pause: 2,
  resume: 4,
  setWatcher: 1,
  propose: 2,
  cancel: 1,
  enact: 3,
};

for (const version of [2, 1])
  t.test(
    `CU1, CU2, CU8, CU10, CU11, CU12, CU33: the balance covers supply and unpaid withdrawals after each of ${STEPS[version]} random calls (contract ${version}, seed ${SEED})`,
    { skip },
    async (t) => {
      const anvil = await openAnvil(t);
      const fixture = await deploy(anvil, { version, token: "FeeUsdc" });
      const successor = await deploy(anvil, { predecessor: fixture });
      const model = createModel(fixture, (await fixture.reader.summary()).timeMs);
      const stream = createStream(SEED, "custody contract");
      const below = (end: number): number => stream.below(end);
      const random = { below, chance: (odds: number) => stream.chance(odds), pick: (items) => items[below(Math.max(1, items.length))] };
      const steps = {
        ...fundsSteps(fixture, model, random),
        ...controlSteps(fixture, model, random),
        ...secondFundsSteps(fixture, model, random),
        ...secondControlSteps(fixture, successor, model, random),
      };
      const weights = { ...WEIGHTS, ...(version === 2 && SECOND_WEIGHTS) };
      const names = Object.entries(weights).flatMap(([name, weight]) => Array(weight).fill(name));
      const seen = new Set();
      let watchers = "";
      for (let step = 0; step < STEPS[version]; step++) {
        const name = random.pick(names);
        const [expected, outcome, apply] = await steps[name]();
        if (expected === "ok") apply();
        seen.add(expected === "ok" ? name : expected);
        const summary = await fixture.reader.summary();
        const wanted = {
          outcome: expected,
          watchers: [...model.watchers].sort().join(),
          balance: model.supply + model.unpaid + model.covered + model.surplus,
          surplus: version === 2 ? model.surplus : undefined,
          phase: model.phase,
          exitAtMs: model.exitAtMs,
          logHash: model.hashes.at(-1),
          available: model.available(),
          isPaused: model.isPaused,
          pendingCount: model.pending.size,
          changeAtMs: model.changeAtMs(),
        };
        if (name === "pause" || name === "setWatcher" || step === 0) watchers = (await fixture.reader.roles()).watchers.toSorted().join();
        const found = { ...summary, outcome, watchers };
        if (Object.entries(wanted).some(([key, value]) => found[key] !== value))
          return void t.hasStrict(found, wanted, `step ${step}: ${name}`);
      }
      const unseen = [...Object.keys(weights), ...Object.keys(REFUSALS), "reverted"].filter((each) => !seen.has(each));
      t.same(unseen, UNSEEN[version].split(" "), "each call has succeeded, and each refusal by state has occurred");
    },
  );
