/** Seeded random calls to the contract on anvil. A model predicts each outcome and the whole state, and keeps the books of an honest chain
 *  beside it. Witnesses sign that chain's records; whatever else is requested lacks a quorum. */

import process from "node:process";
import t from "tap";
import { createStream } from "../../../simulator/trace/streams.ts";
import { REFUSALS } from "../client/evm_error.ts";
import { ownerCalls, pauseCall, payCall, requestCall } from "../commands/evm/calls.ts";
import { addressOfSigner } from "../commands/evm/signer.ts";
import { firstLogHashOf, nextLogHashOf } from "../crypto/hashes.ts";
import { deploy, type EvmFixture, openAnvil, signersOf, skip, TERMS, USD } from "./evm_fixture.ts";

const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const STEPS = 600;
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
    paid: new Set(),
    blacklist: new Set(),
    records: [],
    supply: 0n,
    unpaid: 0n,
    available(): bigint {
      const { dailyLimit } = model.settings;
      return min(dailyLimit, model.bucket.amount + (BigInt(model.timeMs - model.bucket.atMs) * dailyLimit) / BigInt(DAY_MS));
    },
    fill(amount: bigint): void {
      model.bucket = { amount: min(amount, model.settings.dailyLimit), atMs: model.timeMs };
    },
    log: (kind, subject, amount) => model.hashes.push(nextLogHashOf(model.hashes.at(-1), { kind, subject, amount })),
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
      const expected = firstOf({ IsPaused: model.isPaused, BelowMinimum: arrived < model.settings.depositMin });
      return [
        expected,
        await fixture.deposit(ACCOUNT, amount),
        () => {
          model.fill(model.available() + arrived);
          model.log("deposit", ACCOUNT, arrived);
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
      const quorum = signers.slice(-(Math.floor((2 * signers.length) / 3) + 1));
      const way = chance(0.6) ? "honest" : pick(["short", "twice", "altered", "falseLog", "firstKeys"]);
      const record = way === "falseLog" ? { ...recent(), logHash: ACCOUNT } : recent();
      const signing = { short: quorum.slice(1), twice: quorum.with(0, quorum[1]), firstKeys: fixture.witnesses }[way] ?? quorum;
      const isQuorum = way !== "altered" && new Set(signing).size >= quorum.length && signing.every((each) => signers.includes(each));
      const sent = way === "altered" ? { ...record, amount: record.amount + 1n } : record;
      const expected = firstOf({
        IsPaused: model.isPaused,
        AlreadyRequested: model.paid.has(record.id) || model.pending.has(record.id),
        OtherLog: way === "falseLog",
        NoQuorum: !isQuorum,
      });
      const outcome = await fixture.send(fixture.relayer, requestCall(sent, await fixture.sign(record, signing)));
      return [expected, outcome, () => model.pending.set(record.id, { ...record, payableAtMs: model.timeMs + TERMS.payDelayMs })];
    },
    async pay() {
      const id = (model.pending.size > 0 && chance(0.8) ? pick([...model.pending.keys()]) : recent()?.id) ?? ACCOUNT;
      const due = model.pending.get(id);
      const expected = firstOf({
        IsPaused: model.isPaused,
        NotPending: due === undefined,
        TooEarly: model.timeMs < due?.payableAtMs,
        AboveLimit: due?.amount > model.available(),
        reverted: model.blacklist.has(due?.to),
      });
      return [
        expected,
        await fixture.send(fixture.relayer, payCall(id)),
        () => {
          model.fill(model.available() - due.amount);
          model.log("payment", id, due.amount);
          model.pending.delete(id);
          model.paid.add(id);
          model.unpaid -= due.amount;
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

function controlSteps(fixture: EvmFixture, model, { below, pick, chance }) {
  async function owned(data: string, conditions: Record<string, boolean>, apply: () => unknown) {
    const from = chance(0.85) ? fixture.owner : fixture.watcher;
    return [firstOf({ NotOwner: from !== fixture.owner, ...conditions }), await fixture.send(from, data), apply];
  }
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

t.test(
  `CU1, CU2, CU8, CU10, CU11, CU12, CU33: the balance covers supply and unpaid withdrawals after each of ${STEPS} random calls (seed ${SEED})`,
  { skip },
  async (t) => {
    const fixture = await deploy(await openAnvil(t), { token: "FeeUsdc" });
    const model = createModel(fixture, (await fixture.reader.summary()).timeMs);
    const stream = createStream(SEED, "custody contract");
    const below = (end: number): number => stream.below(end);
    const random = { below, chance: (odds: number) => stream.chance(odds), pick: (items) => items[below(Math.max(1, items.length))] };
    const steps = { ...fundsSteps(fixture, model, random), ...controlSteps(fixture, model, random) };
    const names = Object.entries(WEIGHTS).flatMap(([name, weight]) => Array(weight).fill(name));
    const seen = new Set();
    let watchers = "";
    for (let step = 0; step < STEPS; step++) {
      const name = random.pick(names);
      const [expected, outcome, apply] = await steps[name]();
      if (expected === "ok") apply();
      seen.add(expected === "ok" ? name : expected);
      const summary = await fixture.reader.summary();
      const wanted = {
        outcome: expected,
        watchers: [...model.watchers].sort().join(),
        balance: model.supply + model.unpaid,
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
    const unseen = [...Object.keys(WEIGHTS), ...Object.keys(REFUSALS), "reverted"].filter((each) => !seen.has(each));
    t.same(unseen, ["BadAccount", "BadRecipient", "BadSettings"], "each call has succeeded, and each refusal by state has occurred");
  },
);
