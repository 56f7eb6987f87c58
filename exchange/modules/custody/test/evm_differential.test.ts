/** Seeded random calls go to the simulator's model of the contract, and to the real contract on anvil. After each, both must have given the
 *  same result and have the same state. Amounts and waits often lie exactly at the edge of the bucket and of the delay. */

import process from "node:process";
import t from "tap";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { ask } from "../client/contract.ts";
import { ownerCalls, payCall } from "../commands/evm/calls.ts";
import { addressOfSigner } from "../commands/evm/signer.ts";
import { DAY_MS } from "../sim/bucket.ts";
import { ContractModel, signatureOf, voidSignatureOf } from "../sim/contract.ts";
import { returnIdOf } from "../wire/log.ts";
import { deploy, type EvmFixture, openAnvil, skip, TERMS, USD } from "./evm_fixture.ts";

const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const CALLS = 400;
const ACCOUNT = "ab".repeat(32);
const [TO, BLACKLISTED] = ["c1", "c2"].map((byte) => `0x${byte.repeat(20)}`);
/** The model's names for the contract's errors. */
const REFUSALS = {
  IsPaused: "paused",
  NoQuorum: "noQuorum",
  AlreadyRequested: "known",
  AlreadySettled: "known",
  OtherLog: "logMismatch",
  NotPending: "notPending",
  TooEarly: "tooEarly",
  AboveLimit: "aboveLimit",
  AboveSurplus: "aboveSurplus",
  reverted: "blacklisted",
};
const WEIGHTS = { deposit: 6, request: 12, pay: 14, wait: 7, void: 2, cover: 1, transfer: 1, pause: 1, resume: 4, limit: 1, revert: 3 };

/** Each call returns the model's result and the contract's. */
function callsOf(real: EvmFixture, model: ContractModel, stream: Stream) {
  const ids = ["d".repeat(64)];
  const dollars = (max: number): bigint => BigInt(stream.between(5_000_000, max * 1_000_000));
  const signers = () => real.witnesses.slice(stream.chance(0.1) ? 2 : 1);
  const own = (data: string) => real.send(real.owner, data);
  async function advance(ms: number): Promise<void> {
    model.timeMs += ms;
    await real.advance(ms);
  }
  const calls = {
    deposit: async (amount = dollars(900)) => [model.deposit(ACCOUNT, amount, real.customer), await real.deposit(ACCOUNT, amount)],
    async request() {
      const fresh = `${ids.length}`.padStart(64, "e");
      const id = stream.pick([fresh, fresh, fresh, fresh, returnIdOf(fresh), stream.pick(ids)]);
      const amount = stream.pick([dollars(40), dollars(700), dollars(1_200), model.available || 1n, model.available + 1n]);
      const count = stream.below(model.hashes.length);
      const record = {
        id,
        to: stream.chance(0.1) ? BLACKLISTED : TO,
        amount,
        count,
        logHash: stream.chance(0.1) ? ACCOUNT : model.hashes[count],
      };
      // The two check in another order, so a request has at most one fault.
      const isSound = !ids.includes(id) && record.logHash !== ACCOUNT && id === fresh;
      const keys = isSound ? signers() : real.witnesses;
      ids.push(id);
      const signatures = keys.map((key) => signatureOf(addressOfSigner(key), record));
      return [model.request(record, signatures), await real.request(record, keys)];
    },
    async pay() {
      const id = stream.pick(model.pending.size > 0 && stream.chance(0.9) ? [...model.pending.keys()] : ids);
      return [model.pay(id), await real.send(real.relayer, payCall(id))];
    },
    async wait() {
      await advance(stream.pick([1_000, TERMS.payDelayMs - 1_000, TERMS.payDelayMs, TERMS.payDelayMs, DAY_MS / 7.2]));
      return ["ok", "ok"];
    },
    async void() {
      const [id, keys] = [stream.pick(ids.slice(-6)), signers()];
      const signatures = keys.map((key) => voidSignatureOf(addressOfSigner(key), id));
      return [model.void(id, signatures), await real.void(id, keys)];
    },
    cover: async (amount = dollars(300)) => [model.cover(amount, real.owner) ?? "ok", await real.cover(amount)],
    transfer: async (amount = dollars(300)) => [model.transfer(amount) ?? "ok", await real.mint(real.contract, amount)],
    pause: async () => [model.isPaused ? "paused" : (model.pause() ?? "ok"), await own(ownerCalls.pause())],
    resume: async () => [model.isPaused ? (model.resume() ?? "ok") : "NotPaused", await own(ownerCalls.resume())],
    /** The bucket is full after the owner's delay, so a lower limit cuts it, and a higher one leaves it as it is. */
    async limit() {
      const dailyLimit = BigInt(stream.between(500, 1_500)) * USD;
      await own(ownerCalls.propose({ ...TERMS, dailyLimit, witnesses: real.witnesses.map(addressOfSigner) }));
      await advance(TERMS.changeDelayMs);
      return [model.setLimit(dailyLimit) ?? "ok", await own(ownerCalls.enact())];
    },
    /** A reorganisation takes two deposits back. */
    async revert() {
      const [count, snapshot] = [model.log.length, await ask(real.evm, "evm_snapshot")];
      await calls.deposit();
      await calls.deposit();
      model.reorganise(count);
      return ["ok", (await ask(real.evm, "evm_revert", snapshot)) ? "ok" : "failed"];
    },
  };
  return calls;
}

t.test(`CU10, CU12, CU130: the model and the contract agree after each of ${CALLS} random calls (seed ${SEED})`, { skip }, async (t) => {
  const real = await deploy(await openAnvil(t));
  const model = new ContractModel(real.deployment, real.witnesses.map(addressOfSigner), { version: 2, terms: TERMS });
  model.blacklist.add(BLACKLISTED);
  await real.setBlacklisted(BLACKLISTED, true);
  const stream = createStream(SEED, "custody differential");
  const calls = callsOf(real, model, stream);
  const names = Object.entries(WEIGHTS).flatMap(([name, weight]) => Array(weight).fill(name));
  const seen = new Set<string>();
  // The token's errors have no names, so the contract must never run out of money.
  model.cover(100_000n * USD, real.owner);
  await real.cover(100_000n * USD);
  for (let call = 0; call < CALLS; call++) {
    const name = stream.pick(names);
    const before = model.available;
    const [result, error] = await calls[name]();
    const { balance, surplus, available, dailyLimit, isPaused, log, hashes, pending } = model;
    const wanted = { result, balance, surplus, available, dailyLimit, isPaused, count: log.length, logHash: hashes.at(-1) };
    const found = { ...(await real.reader.summary()), result: REFUSALS[error] ?? error };
    if (found.pendingCount !== pending.size || Object.entries(wanted).some(([key, value]) => found[key] !== value))
      return void t.hasStrict(found, { ...wanted, pendingCount: pending.size }, `call ${call}: ${name}`);
    seen.add(result === "ok" ? name : result);
    if (available > before) seen.add(`${name} ${available === dailyLimit ? "fills" : "raises"}`);
    if (name === "pay" && result === "ok" && available === 0n) seen.add("pay empties");
    if (name === "wait" && available === dailyLimit) seen.add("wait stops at the limit");
    if (name === "revert" && available < dailyLimit) seen.add("revert lowers");
    if (name === "limit") seen.add(available < dailyLimit ? "limit rises" : "limit falls");
  }
  const ofBucket = [
    "deposit fills",
    "deposit raises",
    "wait stops at the limit",
    "wait raises",
    "pay empties",
    "limit rises",
    "limit falls",
    "revert lowers",
  ];
  const missed = [...Object.keys(WEIGHTS), ...Object.values(REFUSALS), ...ofBucket].filter((each) => !seen.has(each));
  t.same(missed, [], "each call has succeeded, each refusal has occurred, and the bucket has met each of its edges");
});
