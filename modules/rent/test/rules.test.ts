/** The rules of rent, eviction and revival on the real ledger. The model without eviction checks every block. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { createStream } from "../../../chaos/trace/streams.ts";
import { closeAccount, closeAsset, openAccount, pend, post, registerAsset, transfer } from "../../../client/operations.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { createLedger } from "../../../ledger/ledger.ts";
import { implement } from "../../../ledger/modules/interface.ts";
import { verifyAccountProof } from "../../../ledger/proofs/account_proof.ts";
import { createRealFiles } from "../../../storage/files/real_files.ts";
import { STORE_LIMITS } from "../../../storage/limits.ts";
import { Snapshots } from "../../../storage/snapshots/snapshots.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { moduleAccountOf } from "../../../types/modules/table_layout.ts";
import { COLD_ACCOUNT } from "../../../types/rent/leaf.ts";
import { bytesOfChunk } from "../../../types/sync/chunk.ts";
import { BUILDER_BOND_ACCOUNT, FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { state as builders } from "../../builders/state/index.ts";
import { state as fees } from "../../fees/state/index.ts";
import { planned } from "../../fees/test/fee_fixture.ts";
import { rent } from "../api.ts";
import { startReleasing } from "../node.ts";
import { FEE_ASSET, ISSUER, idOf, TOKEN, VALIDATOR } from "../sim/chain.ts";
import { ask, evict, leavesOf, renew, revive, slotsOf } from "../sim/slots.ts";
import { state as rentState } from "../state/index.ts";
import { ANN, BOB, CAT, DEPOSIT, evictAll, FEE, FUNDS, feeKey, KEEPER, openFixture, RENT, restart, sleepers, tokenKey } from "./fixture.ts";

const pay = (to, amount, asset = FEE_ASSET) => transfer({ to, asset, amount });
const linked = (slots) => slots.map((slot, at) => (at === slots.length - 1 ? { ...slot, flags: 1 } : slot));
const lapseOf = (chain, key) => ask(chain.ledger, "lease", key).lease?.lapseDay;
const leafOf = (chain, { account, asset }) => leavesOf(chain.ledger, account).find((leaf) => leaf.asset === asset);
const refusalOf = (chain, transaction) => chain.ledger.check(transaction).refusal?.code;

function coldFixture(keys, options) {
  const chain = openFixture(options);
  chain.passDays(180);
  evictAll(chain, keys);
  return chain;
}

t.test("CS1: opening pays for 180 days, or opens nothing", async (t) => {
  const chain = openFixture();
  chain.passDays(5);
  t.equal(chain.send(ANN, [openAccount(feeKey(CAT)), pay(CAT, FEE + DEPOSIT + RENT - 1n)]), "ok");
  t.equal(chain.balanceOf(FEE_ACCOUNT), FEE + RENT);
  t.equal(lapseOf(chain, feeKey(CAT)), 185);
  t.equal(chain.send(CAT, [openAccount(tokenKey(CAT))]), "insufficientFunds");
  t.same([chain.balanceOf(CAT), chain.balanceOf(CAT, TOKEN)], [DEPOSIT + RENT - 1n, undefined]);
});

t.test("CS1: a debit renews below 90 days; a credit, a failed debit and a poor sender do not", async (t) => {
  const chain = openFixture({ more: [{ ...feeKey(CAT), amount: 50n }] });
  chain.passDays(90);
  chain.send(ANN, [pay(BOB, 1n, TOKEN)]);
  t.equal(lapseOf(chain, feeKey(ANN)), 180);
  chain.passDays(1);
  chain.send(ANN, [...linked([pay(BOB, 1n, TOKEN)]), pay(ANN, 1n)]);
  t.same([lapseOf(chain, feeKey(ANN)), lapseOf(chain, tokenKey(ANN))], [271, 180]);
  chain.send(ANN, [pay(BOB, 1n, TOKEN)]);
  t.same(ask(chain.ledger, "lease", tokenKey(ANN)).lease, { lapseDay: 271, usedDay: 91, activeDays: 2 });
  t.equal(chain.balanceOf(ANN), FUNDS - 3n * FEE - 2n * 91n * 2n);
  t.equal(lapseOf(chain, tokenKey(BOB)), 180);
  t.equal(chain.send(CAT, [pay(BOB, 1n)]), "ok");
  t.same([lapseOf(chain, feeKey(CAT)), chain.balanceOf(CAT)], [180, 39n]);
  chain.passDays(1_000);
  t.equal(chain.balanceOf(BOB), FUNDS + 1n, "an idle balance is never charged");
  t.equal(chain.send(KEEPER, [...renew(tokenKey(BOB)), ...renew(tokenKey(BOB))]), "ok");
  t.equal(chain.balanceOf(KEEPER), FUNDS - FEE - 2n * RENT, "180 days for Bob, and 180 for itself");
  t.equal(chain.send(KEEPER, renew(tokenKey(CAT))), "accountNotOpen");
});

t.test("CS8: a plan activates rent on a running chain, and a later one keeps the day", async (t) => {
  const chain = openFixture({ rent: undefined });
  chain.passDays(999);
  chain.send(ANN, [openAccount(tokenKey(CAT))]);
  t.equal(chain.balanceOf(FEE_ACCOUNT), FEE);
  chain.upgrade(ANN, [plannedModuleOf(rent, { rentPerDay: 2, dayMs: 86_400_000 })]);
  chain.passDays(179);
  t.equal(chain.send(KEEPER, evict([tokenKey(CAT)])), "nothingToEvict");
  chain.upgrade(ANN, [plannedModuleOf(rent, { rentPerDay: 3, dayMs: 10 })]);
  t.equal(ask(chain.ledger, "status", {}).today, 179);
  chain.timeMs += 10;
  t.equal(chain.send(KEEPER, evict([tokenKey(CAT)])), "ok");
  chain.upgrade(ANN, [plannedModuleOf(rent, { rentPerDay: 1, dayMs: 10 })]);
  restart(chain);
  t.equal(chain.send(KEEPER, revive(leafOf(chain, tokenKey(CAT)))), "ok");
  t.throws(() => openFixture({ rent: { rentPerDay: 1, dayMs: 0 } }), /dayMs/);
});

t.test("CS8: day 0 begins with the first block, however old genesis is", async (t) => {
  const chain = openFixture();
  chain.timeMs += 10 ** 12;
  t.equal(chain.send(KEEPER, evict([tokenKey(ANN)])), "nothingToEvict");
  t.equal(ask(chain.ledger, "status", {}).today, 0);
});

t.test("CS2, MK25: live, pinned and pending accounts, issuers and the sender's own stay", async (t) => {
  const api = defineModule({ id: 7, name: "shares", version: 1 });
  const shares = implement(api, () => ({ callbacks: { pins: { isAssetPinned: (asset) => asset === 9 } } }));
  const [builder, recipient, dan] = ["builder", "recipient", "dan"].map(idOf);
  const more = [builder, recipient, dan, CAT, moduleAccountOf(7)].map((id) => ({ ...feeKey(id), amount: FUNDS }));
  const chain = openFixture({ revision: 0, more, others: [builders, shares], parameters: { builderBondMin: 5n } });
  chain.upgrade(ANN, [plannedModuleOf(api)]);
  t.equal(chain.send(builder, [{ ...pay(recipient, 5n, 0), kind: 7 }]), "ok");
  t.equal(chain.send(ANN, [registerAsset({ asset: 9, decimals: 0 }), openAccount({ account: dan, asset: 9 })]), "ok");
  t.equal(chain.send(ANN, [pend({ to: BOB, asset: TOKEN, amount: 1n, timeToLiveMs: 0 })]), "ok");
  chain.passDays(1);
  chain.send(ANN, renew(feeKey(CAT)));
  chain.passDays(179);
  t.equal(chain.send(KEEPER, evict([feeKey(dan), feeKey(dan)])), "ok");
  const system = [FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT, BUILDER_BOND_ACCOUNT, COLD_ACCOUNT, moduleAccountOf(7)];
  const others = [VALIDATOR, ISSUER, builder, recipient, CAT, dan].map(feeKey);
  const kept = [...system.map(feeKey), ...others, ...[KEEPER, ANN, BOB].map(tokenKey), { account: dan, asset: 9 }];
  t.equal(chain.send(KEEPER, evict(kept)), "nothingToEvict");
  const lapsed = ask(chain.ledger, "lapsed", { from: 0 }).accounts.map(({ account, asset }) => ({ account, asset }));
  t.same(lapsed, [tokenKey(KEEPER), feeKey(ANN), feeKey(BOB)]);
  t.equal(chain.send(KEEPER, slotsOf(rent.operations.evict, { accounts: new Uint8Array(35) })), "badAccounts");
});

t.test("CS2: an asset with a cold account cannot be closed", async (t) => {
  const chain = openFixture();
  chain.send(ANN, [registerAsset({ asset: 9, decimals: 0 }), openAccount({ account: CAT, asset: 9 })]);
  chain.passDays(180);
  evictAll(chain, [{ account: CAT, asset: 9 }]);
  t.equal(chain.send(ANN, [closeAsset({ asset: 9 })]), "assetHeld");
});

t.test("CS3, CS4: a leaf revives once, and only as it was stored", async (t) => {
  const chain = coldFixture([tokenKey(ANN), tokenKey(BOB), feeKey(BOB)]);
  const leaf = leafOf(chain, tokenKey(ANN));
  t.equal(chain.send(KEEPER, [pay(ANN, 1n, TOKEN)]), "payeeNotFound");
  const forged = [{ amount: FUNDS + 1n }, { account: KEEPER }, { asset: 1 }, { index: 1 }, { index: 512 }, { deposits: 2 }, { segment: 9 }];
  for (const change of [...forged, { proof: leaf.proof.subarray(32) }])
    t.equal(chain.send(KEEPER, revive({ ...leaf, ...change })), "badProof", Object.keys(change)[0]);
  chain.send(KEEPER, [...linked(revive(leaf)), pay(KEEPER, 1n)]);
  t.equal(chain.balanceOf(ANN, TOKEN), undefined, "a failed link takes the revival and its bit back");
  const before = chain.balanceOf(KEEPER);
  t.equal(chain.send(KEEPER, [...revive(leaf), ...revive(leaf)]), "alreadyRevived");
  t.same([chain.balanceOf(ANN, TOKEN), chain.balanceOf(KEEPER), lapseOf(chain, tokenKey(ANN))], [FUNDS, before - FEE - RENT, 360]);
  for (const each of leavesOf(chain.ledger, BOB)) chain.send(KEEPER, revive(each));
  t.match(ask(chain.ledger, "status", {}), { segmentCount: 0, evicted: 3, revived: 3 });
  chain.passDays(180);
  evictAll(chain, [tokenKey(ANN)]);
  t.equal(chain.send(KEEPER, revive(leaf)), "alreadyRevived", "also after its record is freed and the account is cold again");
});

t.test("CS4: revival adds to a reopened account, and each deposit goes back once", async (t) => {
  const chain = openFixture();
  chain.send(BOB, [openAccount(feeKey(CAT)), pay(CAT, 5_000n), openAccount(tokenKey(CAT))]);
  chain.passDays(180);
  evictAll(chain, [feeKey(CAT), tokenKey(CAT)]);
  t.equal(chain.balanceOf(STORAGE_DEPOSIT_ACCOUNT), 3n * DEPOSIT);
  chain.send(ANN, [openAccount(tokenKey(CAT)), pay(CAT, 7n, TOKEN), openAccount(feeKey(CAT)), pay(CAT, 50n)]);
  t.equal(chain.send(CAT, [closeAccount({ asset: FEE_ASSET, to: ANN })]), "ok");
  const bob = chain.balanceOf(BOB);
  for (const leaf of leavesOf(chain.ledger, CAT)) t.equal(chain.send(KEEPER, revive(leaf)), "ok");
  t.same([chain.balanceOf(CAT), chain.balanceOf(CAT, TOKEN)], [5_000n, 7n]);
  t.equal(chain.balanceOf(BOB) - bob, 2n * DEPOSIT, "one for the open account, and one for nonces that Ann has paid for");
  t.equal(chain.send(CAT, [closeAccount({ asset: FEE_ASSET, to: ANN })]), "ok");
  t.equal(chain.balanceOf(STORAGE_DEPOSIT_ACCOUNT), 2n * DEPOSIT, "the token account and the nonces");
});

t.test("CS5: an owner revives from the revived amount, and no old transaction runs again", async (t) => {
  const chain = openFixture();
  const old = chain.sign(ANN, [pay(BOB, 1_000n)]);
  chain.execute([old]);
  chain.passDays(2_000);
  evictAll(chain, [feeKey(ANN), tokenKey(ANN)]);
  const [leaf, root] = [leafOf(chain, feeKey(ANN)), chain.ledger.root];
  const refused = [
    [old, "unknownSender"],
    [chain.sign(ANN, revive({ ...leaf, amount: 2n * FUNDS })), "unknownSender"],
    [chain.sign(ANN, revive(leafOf(chain, tokenKey(ANN)))), "unknownSender"],
    [chain.sign(ANN, linked(revive(leaf))), "unknownSender"],
    [chain.sign(CAT, revive(leaf)), "unknownSender"],
    [chain.sign(ANN, revive(leaf), { nonce: 0 }), "nonceReplayed"],
  ];
  for (const [transaction, code] of refused) t.equal(refusalOf(chain, transaction), code);
  const own = chain.sign(ANN, revive(leaf));
  t.equal(refusalOf(chain, own), undefined);
  t.equal(chain.ledger.check(own, FUNDS).refusal?.code, "insufficientForFee");
  restart(chain, { ...chain.ledger.snapshot(), root });
  chain.execute(refused.map(([transaction]) => transaction));
  t.equal(chain.balanceOf(ANN), undefined);
  const codes = chain.execute([own, old, own]).receipts.map(({ code }) => chain.ledger.describeCode(code));
  t.same(codes, ["ok", "nonceReplayed", "nonceReplayed"]);
  t.same([chain.balanceOf(ANN), lapseOf(chain, feeKey(ANN))], [FUNDS - 1_000n - 2n * FEE - RENT, 2_180]);
});

t.test("CS5: an empty account that a stranger opened, or a lack of rent, locks nobody out", async (t) => {
  const dan = idOf("dan");
  const more = [
    { ...feeKey(CAT), amount: 25n },
    { ...feeKey(dan), amount: FEE - 1n },
  ];
  const chain = coldFixture([ANN, CAT, dan].map(feeKey), { more });
  chain.send(BOB, [openAccount(feeKey(ANN))]);
  for (const id of [ANN, CAT]) t.equal(chain.send(id, revive(leafOf(chain, feeKey(id)))), "ok");
  t.same([chain.balanceOf(ANN), chain.balanceOf(CAT), lapseOf(chain, feeKey(CAT))], [FUNDS - FEE, 15n, 180]);
  t.equal(chain.send(dan, revive(leafOf(chain, feeKey(dan)))), "unknownSender");
  t.equal(chain.send(BOB, revive(leafOf(chain, feeKey(dan)))), "ok");
});

t.test("CS5, FE3: a revival pays risen prices from the revived amount, and counts once", async (t) => {
  const chain = coldFixture([feeKey(ANN)], { others: [fees] });
  chain.onBlock = undefined;
  chain.upgrade(BOB, [planned({ gasFloor: 0, transactionTarget: 1 })]);
  for (let count = 0; count < 10; count++) chain.send(BOB, [pay(KEEPER, 1n)]);
  const [own, before] = [chain.sign(ANN, revive(leafOf(chain, feeKey(ANN)))), chain.ledger.query("tariff")];
  t.equal(refusalOf(chain, own), undefined);
  chain.execute([own]);
  t.same([before.prices.transaction, chain.balanceOf(ANN)], [40, FUNDS - 40n - RENT]);
  t.equal(chain.ledger.query("tariff").excess.transaction - before.excess.transaction, 1_000);
});

t.test("CS6, CS9, CS10, MK24: pages leave memory once stored, the table shrinks, and spent pages are cleared", async (t) => {
  const keys = sleepers(2_100).map(feeKey);
  const chain = openFixture({ revision: 0, more: keys.map((key) => ({ ...key, amount: 9n })) });
  chain.onBlock = undefined;
  const last = keys.at(-1).account;
  chain.send(ANN, [pend({ to: last, asset: FEE_ASSET, amount: 1n, timeToLiveMs: 1 }), registerAsset({ asset: 9, decimals: 0 })]);
  const parts = new Map();
  const stored = { heights: [], at: () => ({ names: [...parts.keys()] }), part: (name) => parts.get(name) };
  function release() {
    stored.heights.push(chain.ledger.height);
    startReleasing({ ledger: chain.ledger, store: { snapshots: stored } }).onFinal();
    return ask(chain.ledger, "status", {}).pagesInMemory;
  }
  chain.passDays(180);
  const frozen = chain.ledger.query("frozenState");
  evictAll(chain, keys);
  chain.passDays(1);
  chain.passDays(1);
  t.match(ask(chain.ledger, "status", {}), { hot: 12, slots: 12, pagesKept: 3 });
  const { proof } = frozen.prove(keys[2_000]);
  t.equal(verifyAccountProof({ ...keys[2_000], root: frozen.root, proof }).record.available, 9n, "an earlier state still proves");
  t.equal(chain.send(BOB, [post({ payer: ANN, nonce: 0, index: 0, amount: 1n })]), "notPayerOrPayee");
  t.equal(release(), 3, "no stored snapshot has them");
  const snapshot = chain.ledger.snapshot();
  const plan = chain.ledger.planOf(snapshot.manifest, snapshot.root);
  for (const [index, name] of plan.names.entries()) parts.set(name, bytesOfChunk(snapshot.chunks[index]));
  t.ok(plan.names.every((name, index) => plan.isChunk(index, parts.get(name))));
  t.notOk(chain.openLedger().restore({ ...snapshot, chunks: snapshot.chunks.slice(0, -1) }));
  t.equal(release(), 1);
  const leaves = keys.slice(0, 1_024).map((key) => leafOf(chain, key));
  restart(chain);
  for (let at = 0; at < 1_024; at += 128) {
    t.same(leafOf(chain, keys[at]), leaves[at], "a page stays while one of its segments has an unspent leaf");
    t.equal(chain.send(ISSUER, leaves.slice(at, at + 128).flatMap(revive)), "ok");
    chain.passDays(1);
  }
  chain.passDays(1);
  restart(chain);
  t.match(ask(chain.ledger, "status", {}), { revived: 1_024, pagesKept: 2 });
  t.equal(chain.send(ISSUER, revive(leafOf(chain, keys[1_024]))), "ok");
  release();
  parts.clear();
  t.throws(() => leafOf(chain, keys[1_025]), /has lost the part/);
});

t.test("CS6: pages that have left memory outlive the snapshot that first stored them, and a restart", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-rent-"));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const open = () => new Snapshots(createRealFiles(), { directory, limits: STORE_LIMITS });
  const keys = sleepers(1_100).map(feeKey);
  const chain = openFixture({ more: keys.map((key) => ({ ...key, amount: 500n })) });
  chain.onBlock = undefined;
  chain.passDays(180);
  evictAll(chain, keys);
  const [leaf, first, snapshots] = [leafOf(chain, keys[7]), chain.ledger.height, open()];
  for (let round = 0; round <= STORE_LIMITS.snapshotsKept + 1; round++) {
    await snapshots.save({ ...chain.ledger.snapshot(), keygen: new Uint8Array(0) });
    startReleasing({ ledger: chain.ledger, store: { snapshots } }).onFinal();
    chain.send(KEEPER, [pay(ANN, 1n)]);
  }
  t.notOk(snapshots.heights.includes(first));
  t.match(ask(chain.ledger, "status", {}), { pagesKept: 2, pagesInMemory: 1 });
  t.same(leafOf(chain, keys[7]), leaf);
  restart(chain, open().load(() => true).snapshot);
  t.equal(chain.send(leaf.account, revive(leafOf(chain, keys[7]))), "ok");
});

t.test("CS6: a successor chain keeps the leaves, the saved proofs and the day", async (t) => {
  const chain = coldFixture([feeKey(ANN), tokenKey(ANN)], { revision: 0 });
  const [saved, snapshot] = [leafOf(chain, feeKey(ANN)), chain.ledger.snapshot()];
  const { chainId, height, root: stateRoot } = chain.ledger;
  const genesis = { ...chain.genesis, plan: undefined, balances: [], timeMs: chain.timeMs, origin: { chainId, height, stateRoot } };
  chain.ledger = createLedger({ genesis, chainId: chainIdOf(genesis), modules: [rentState], readInheritance: () => snapshot });
  chain.onBlock = undefined;
  t.same([chain.send(ANN, revive(saved)), chain.send(ANN, revive(leafOf(chain, tokenKey(ANN))))], ["ok", "ok"]);
  t.same([chain.balanceOf(ANN, TOKEN), lapseOf(chain, tokenKey(ANN))], [FUNDS, 360]);
});

t.test("CS9: an account with a pending transfer keeps its slot until that is resolved", async (t) => {
  const chain = openFixture({ revision: 0, more: [feeKey(CAT), tokenKey(CAT)].map((key) => ({ ...key, amount: 1n })) });
  chain.send(ANN, [pend({ to: CAT, asset: TOKEN, amount: 5n, timeToLiveMs: 0 })]);
  chain.passDays(180);
  evictAll(chain, [feeKey(BOB), tokenKey(BOB), feeKey(CAT)]);
  const freeSlots = () => {
    chain.passDays(1);
    chain.passDays(1);
    const { slots, hot } = ask(chain.ledger, "status", {});
    return slots - hot;
  };
  t.equal(freeSlots(), 1);
  t.equal(chain.send(ANN, [post({ payer: ANN, nonce: 0, index: 0, amount: 5n })]), "ok");
  t.same([freeSlots(), chain.balanceOf(CAT, TOKEN)], [0, 6n]);
});

t.test("CS9: an account that anybody can open for FEE_ACCOUNT in another asset does not stop the shrinking", async (t) => {
  const chain = openFixture();
  chain.send(KEEPER, [openAccount(feeKey(COLD_ACCOUNT)), openAccount(tokenKey(FEE_ACCOUNT))]);
  chain.passDays(180);
  evictAll(chain, [ANN, BOB].map(feeKey));
  for (let day = 0; day < 2; day++) chain.passDays(1);
  const { slots, hot } = ask(chain.ledger, "status", {});
  t.equal(slots, hot);
});

t.test("CS11: an id with many leaves is read in pages", async (t) => {
  const chain = openFixture();
  for (let round = 0; round < 20; round++) {
    chain.send(KEEPER, [openAccount(tokenKey(CAT)), pay(CAT, 1n, TOKEN)]);
    chain.passDays(180);
    evictAll(chain, [tokenKey(CAT)]);
  }
  t.match(ask(chain.ledger, "cold", { account: CAT, from: 0 }), { leaves: { length: 16 }, next: 17 });
  t.equal(leavesOf(chain.ledger, CAT).length, 20);
});

t.test("CS12: random operations keep the model, and dry runs and restarts change no root", async (t) => {
  const stream = createStream(31, "rent");
  const people = sleepers(12);
  const keys = people.flatMap((id) => [feeKey(id), tokenKey(id)]);
  const chain = openFixture({ more: keys.map((key) => ({ ...key, amount: FUNDS })) });
  const [twin, check] = [chain.openLedger(), chain.onBlock];
  chain.onBlock = (block, result) => {
    check(block, result);
    if (twin.execute(block).stateRoot !== result.stateRoot) throw new Error(`the roots differ at height ${block.height}`);
  };
  const pick = (list) => list[stream.between(0, list.length - 1)];
  const saved = [];
  const kinds = [
    () => [pay(pick(people), 3n, pick([FEE_ASSET, TOKEN]))],
    () => [openAccount(pick(keys))],
    () => renew(pick(keys)),
    () => evict(Array.from({ length: 8 }, () => pick(keys))),
    () => (saved.length === 0 ? renew(pick(keys)) : revive(pick(saved.slice(-12)))),
  ];
  function draw() {
    const sender = pick(people.slice(4));
    const own = leavesOf(chain.ledger, sender).find(({ asset }) => asset === FEE_ASSET);
    if (own !== undefined) return chain.sign(sender, revive(own));
    const first = pick(kinds)();
    return chain.sign(sender, [...(stream.chance(0.3) ? linked(first) : first), ...pick(kinds)()]);
  }
  for (let round = 0; round < 200; round++) {
    saved.push(...leavesOf(chain.ledger, pick(people)));
    const [tried, transactions] = [[draw(), draw()], Array.from({ length: 3 }, draw)];
    for (const transaction of tried) chain.ledger.check(transaction);
    const context = { height: chain.ledger.height + 1, timeMs: chain.timeMs + 500_000, rules: 2, payee: KEEPER };
    chain.ledger.query("dryRun", { ...context, groups: [{ transactions: tried, isAllOrNone: false }] });
    if (round % 25 === 24) restart(chain);
    chain.timeMs += stream.between(0, 60_000);
    chain.execute(transactions);
  }
  const { evicted, revived } = ask(chain.ledger, "status", {});
  t.ok(evicted > 100 && revived > 50, `${evicted} evicted, ${revived} revived`);
});
