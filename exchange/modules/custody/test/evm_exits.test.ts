/** What the second contract adds, on anvil: voids, rotation, covers, returns, the move and the wind-down. */

import t from "tap";
import { accountFromSeed } from "../../../../client/keys.ts";
import { readPlanted } from "../../../../simulator/mutants/apply.ts";
import { claimCall, claimStatus, formatWindDown, keyClaimCall, parseWindDown, sendClaim, windDownOf } from "../client/claims.ts";
import { ask } from "../client/contract.ts";
import { custodyWallet } from "../client/wallet.ts";
import { encodeCall, ownerCalls, payCall, voidCall } from "../commands/evm/calls.ts";
import { compileCached, compilerInputOf } from "../commands/evm/compile.ts";
import { nextMoveStep } from "../commands/evm/moving.ts";
import { addressOfSigner } from "../commands/evm/signer.ts";
import { requireDeployable } from "../commands/wind_down/key_claims.ts";
import { encodeWord } from "../crypto/abi.ts";
import { DEPLOYER, keyClaimsAddressOf } from "../crypto/key_claims.ts";
import { ContractModel, signatureOf, voidSignatureOf } from "../sim/contract.ts";
import { moveIdOf, returnIdOf } from "../wire/log.ts";
import { deploy, type EvmFixture, EXIT_DELAY_MS, openAnvil, signersOf, skip, TERMS, USD } from "./evm_fixture.ts";

const ACCOUNT = "ab".repeat(32);
const [TO, SECOND, THIRD] = ["c1", "c2", "c3"].map((byte) => `0x${byte.repeat(20)}`);
const HEAD = { decimals: 6, height: 1, stateRoot: ACCOUNT };
const anvil = skip === false ? await openAnvil(t) : undefined;

async function recordOf({ reader }: EvmFixture, number: number, dollars = 10n) {
  const { count, logHash } = await reader.summary();
  return { id: `${number}`.padStart(64, "e"), to: TO, amount: dollars * USD, count, logHash };
}

async function funded() {
  const side = await deploy(anvil);
  await side.deposit(ACCOUNT, 600n * USD);
  return side;
}

const pay = (side: EvmFixture, { id }) => side.send(side.relayer, payCall(id));
const own = (side: EvmFixture, data: string) => side.send(side.owner, data);
const claim = (side: EvmFixture, file, index: number) => side.send(side.relayer, claimCall(file, file.claims[index]));
const dollarsOf = (side: EvmFixture) => Promise.all([TO, SECOND, THIRD].map(async (to) => Number(await side.wallet.balanceOf(to)) / 1e6));

async function fileOf(side: EvmFixture, dollars: readonly bigint[]) {
  const { count, logHash } = await side.reader.summary();
  const leaves = [TO, SECOND, THIRD].map((to, at) => ({ account: ACCOUNT, to, amount: dollars[at] * USD }));
  return windDownOf({ ...side.deployment, count, logHash }, leaves);
}

t.test("CU60: a request for 0, for 2^96, or to the token is refused", { skip }, async (t) => {
  const side = await funded();
  const record = await recordOf(side, 1);
  for (const amount of [0n, 2n ** 96n]) t.equal(await side.request({ ...record, amount }), "BadAmount");
  t.equal(await side.request({ ...record, to: side.token }), "BadRecipient");
});

t.test("CU61: an id is paid or voided, never both, and a reverted void takes its refund's withdrawals along", { skip }, async (t) => {
  const side = await funded();
  const [early, due] = await Promise.all([1, 2].map((number) => recordOf(side, number)));
  t.equal(await side.void(early.id, side.witnesses.slice(2)), "NoQuorum");
  t.equal(await side.void(early.id, side.witnesses, { ...side.deployment, contract: TO }), "NoQuorum");
  t.equal(await side.send(side.relayer, voidCall(early.id, await side.sign(early, side.witnesses))), "NoQuorum");
  t.same([await side.void(early.id), await side.void(early.id), await side.request(early)], ["ok", "AlreadySettled", "AlreadyRequested"]);
  await side.request(due);
  await side.advance(TERMS.payDelayMs);
  const fork = await ask(side.evm, "evm_snapshot");
  t.same(
    [await side.void(due.id), await pay(side, due), await side.reader.withdrawalStage(due.id)],
    ["ok", "NotPending", { stage: "voided" }],
  );
  const ofRefund = await recordOf(side, 3);
  await ask(side.evm, "evm_revert", fork);
  t.same([await pay(side, due), await side.void(due.id), await side.request(ofRefund)], ["ok", "AlreadySettled", "OtherLog"]);
});

t.test("CU62: a rotation ends the old keys at once, takes deposits, and pays only after the change delay", { skip }, async (t) => {
  const side = await funded();
  const record = await recordOf(side, 1);
  const next = signersOf([7, 8]);
  const rotate = ownerCalls.rotate(next.map(addressOfSigner));
  await own(side, ownerCalls.propose({ ...TERMS, witnesses: side.witnesses.map(addressOfSigner) }));
  await side.request(record);
  await side.advance(TERMS.payDelayMs);
  t.equal(await own(side, encodeCall("replaceWitnesses(address[])", [TO, TO])), "BadSettings");
  t.same([await side.send(side.watcher, rotate), await own(side, rotate)], ["NotOwner", "ok"]);
  t.same([await pay(side, record), await side.request(record), await side.void(record.id)], ["NotPending", "NoQuorum", "NoQuorum"]);
  t.same([await side.deposit(ACCOUNT, 5n * USD), await side.request(record, next)], ["ok", "ok"]);
  await side.advance(TERMS.changeDelayMs + TERMS.payDelayMs - 1_000);
  t.same([await pay(side, record), await own(side, ownerCalls.enact())], ["TooEarly", "NoProposal"]);
  await side.advance(1_000);
  t.equal(await pay(side, record), "ok");
});

t.test("CU63, CU64: returns share only what plain transfers have brought, and never a cover", { skip }, async (t) => {
  const side = await funded();
  const base = await recordOf(side, 0, 30n);
  const [first, second] = ["1", "2"].map((digit) => ({ ...base, id: returnIdOf(digit.repeat(64)) }));
  t.same(
    [await side.cover(100n * USD, side.relayer), await side.cover(100n * USD), await side.request(first)],
    ["NotOwner", "ok", "AboveSurplus"],
  );
  await side.mint(side.contract, 50n * USD);
  t.same([await side.request(first), await side.request(second), await pay(side, first)], ["ok", "ok", "TooEarly"]);
  await side.advance(TERMS.payDelayMs);
  t.same([await pay(side, first), await pay(side, second)], ["ok", "AboveSurplus"]);
  t.hasStrict(await side.reader.summary(), { surplus: 20n * USD, balance: 720n * USD, available: 970n * USD });
});

t.test("CU65: only the owner moves, to a successor, after the delay and before the proposal expires", { skip }, async (t) => {
  const old = await funded();
  const next = await deploy(anvil, { predecessor: old });
  const stranger = await deploy(anvil);
  await t.rejects(deploy(anvil, { predecessor: { contract: old.contract, token: stranger.token } }), "another token");
  for (const data of [ownerCalls.proposeMove(next.contract), ownerCalls.move(), ownerCalls.cancelExit()])
    t.equal(await old.send(old.watcher, data), "NotOwner");
  t.same(
    [await own(old, ownerCalls.proposeMove(stranger.contract)), await own(old, ownerCalls.proposeMove(TO))],
    ["BadSuccessor", "reverted"],
  );
  await own(old, ownerCalls.proposeMove(next.contract));
  await old.advance(EXIT_DELAY_MS - 1_000);
  t.same([await own(old, ownerCalls.move()), await own(old, ownerCalls.sweep())], ["TooEarly", "NothingDue"]);
  await old.advance(7 * 86_400_000 + 2_000);
  t.equal(await own(old, ownerCalls.move()), "NoProposal");
  await old.void(moveIdOf(next.contract));
  for (const entry of [1, 2, 3]) t.equal(await own(next, ownerCalls.takeOver(entry)), "OtherLog", "no entry is a move");
  t.equal(await next.deposit(ACCOUNT, 5n * USD), "IsClosed");
});

t.test(
  "CU65, CU66, CU70: the successor continues log and surplus as the simulator's model does, and pays nothing twice",
  { skip },
  async (t) => {
    const old = await funded();
    const next = await deploy(anvil, { predecessor: old });
    const other = await deploy(anvil, { predecessor: old });
    const [paid, voided, waiting] = await Promise.all([1, 2, 3].map((number) => recordOf(old, number)));
    await own(old, ownerCalls.proposeMove(next.contract));
    for (const record of [paid, waiting]) await old.request(record);
    await old.advance(EXIT_DELAY_MS);
    t.same([await pay(old, paid), await old.void(voided.id), await old.cover(USD), await old.mint(old.contract, 7n)], Array(4).fill("ok"));
    t.same(
      [await own(old, ownerCalls.move()), await own(old, ownerCalls.move()), await own(old, ownerCalls.cancelExit())],
      ["ok", "NoProposal", "NoProposal"],
    );
    t.same([await pay(old, waiting), await old.void(waiting.id), await old.deposit(ACCOUNT, 5n * USD)], Array(3).fill("IsClosed"));
    const takeOver = ownerCalls.takeOver(5);
    t.same(
      [await own(other, takeOver), await next.send(next.relayer, takeOver), await own(next, takeOver)],
      ["OtherLog", "ok", "BadSuccessor"],
    );
    const again = await recordOf(next, 3);
    t.same(
      [await next.request(paid), await next.request({ ...paid, logHash: again.logHash }), await next.request(again)],
      ["OtherLog", "OtherLog", "ok"],
    );
    t.same(await next.reader.withdrawalStage(paid.id), { stage: "paid" });
    await next.deposit(ACCOUNT, 5n * USD);

    const model = new ContractModel(old.deployment, [TO], { version: 2 });
    model.deposit(ACCOUNT, 600n * USD, old.customer);
    model.request(paid, [signatureOf(TO, paid)]);
    model.pay(paid.id);
    model.void(voided.id, [voidSignatureOf(TO, voided.id)]);
    model.cover(USD, old.owner);
    model.transfer(7n);
    const moved = model.moveTo(next.deployment, [TO]);
    moved.deposit(ACCOUNT, 5n * USD, old.customer);
    const pages = await Promise.all([0, 5].map((after) => next.reader.entries({ after, max: 9, at: "latest" })));
    t.same(
      pages.flatMap(({ entries }) => entries),
      moved.log.map((entry, at) => ({ ...entry, logHash: moved.hashes[at + 1] })),
    );
    t.hasStrict(await next.reader.summary(), { balance: moved.balance, surplus: moved.surplus });

    await old.mint(old.contract, 3n);
    t.same([await old.send(old.relayer, ownerCalls.sweep()), (await next.reader.summary()).surplus], ["ok", 10n]);
  },
);

t.test("CU115: a move keeps payments stopped, after a pause and after a rotation", { skip }, async (t) => {
  for (const stop of [ownerCalls.pause(), ownerCalls.rotate([TO])]) {
    const old = await funded();
    const next = await deploy(anvil, { predecessor: old });
    async function step() {
      const { calls } = await nextMoveStep(old.evm, { ...old.deployment, successor: next.contract });
      for (const { to, data } of calls) t.equal(await old.send(old.owner, data, to), "ok");
      return calls.map(({ to }) => to);
    }
    t.same(await step(), [old.contract]);
    await old.advance(EXIT_DELAY_MS);
    await own(old, stop);
    t.same([await step(), await step()], [[next.contract, old.contract], [next.contract]]);
    t.hasStrict(await next.reader.summary(), { phase: "open", isPaused: true });
    t.same([await own(next, ownerCalls.resume()), await step()], ["ok", []]);
  }
});

t.test("CU67: a forged payment with the id of a move opens no successor", { skip }, async (t) => {
  const old = await deploy(anvil, { version: 1 });
  await old.deposit(ACCOUNT, 600n * USD);
  const next = await deploy(anvil, { predecessor: old });
  const forged = { ...(await recordOf(old, 1)), id: moveIdOf(next.contract) };
  await old.request(forged);
  await old.advance(TERMS.payDelayMs);
  t.same([await pay(old, forged), await next.send(next.relayer, ownerCalls.takeOver(2))], ["ok", "NotOwner"]);
  await t.rejects(nextMoveStep(old.evm, { ...old.deployment, successor: next.contract }), /Deploy another successor/);
});

t.test("CU66: the first contract's owner opens a successor whose own owner cannot sign", { skip }, async (t) => {
  const old = await deploy(anvil, { version: 1 });
  await old.deposit(ACCOUNT, 600n * USD);
  const next = await deploy({ ...anvil, wallets: anvil.wallets.with(1, { address: THIRD }) }, { predecessor: old });
  const move = { ...(await recordOf(old, 1, 600n)), id: moveIdOf(next.contract), to: next.contract };
  await old.request(move);
  await old.advance(TERMS.payDelayMs);
  t.same([await pay(old, move), await next.send(old.owner, ownerCalls.takeOver(2))], ["ok", "ok"]);
  t.equal(await next.request(await recordOf(next, 2)), "ok");
});

t.test("custodyWallet: it sends no deposit that version 1 of the module would not credit", { skip }, async (t) => {
  const depositAt = ({ evm, deployment, customer: from }: EvmFixture) =>
    custodyWallet(evm, { ...deployment, version: 1 }).deposit({ from, account: ACCOUNT, amount: 5n * USD });
  const second = await deploy(anvil);
  await t.rejects(depositAt(second), /needs version 2/);
  t.equal((await second.reader.summary()).balance, 0n);
  t.match(await depositAt(await deploy(anvil, { version: 1 })), { entry: 1 });
});

t.test("CU123: a wallet with the terms of version 2 deposits while no node responds, and notices a raise", { skip }, async (t) => {
  const { evm, deployment, customer: from } = await deploy(anvil);
  const depositWith = (askDeficit) =>
    custodyWallet(evm, { ...deployment, version: 2, askDeficit }).deposit({ from, account: ACCOUNT, amount: 5n * USD });
  t.match(await depositWith(() => Promise.reject(new Error("down"))), { entry: 1 });
  await t.rejects(
    depositWith(async () => true),
    { code: "deficit" },
  );
});

t.test("CU68: a wind-down names the present log and freezes it, until it is withdrawn", { skip }, async (t) => {
  const side = await funded();
  const stale = await fileOf(side, [100n, 200n, 300n]);
  await side.deposit(ACCOUNT, 5n * USD);
  const file = await fileOf(side, [105n, 200n, 300n]);
  const record = await recordOf(side, 1);
  await side.request(record);
  for (const wrong of [stale, { ...file, logHash: ACCOUNT }]) t.equal(await own(side, ownerCalls.proposeWindDown(wrong)), "OtherLog");
  const propose = ownerCalls.proposeWindDown(file);
  t.same([await side.send(side.watcher, propose), await own(side, propose)], ["NotOwner", "ok"]);
  await side.advance(EXIT_DELAY_MS - 1_000);
  t.same([await claim(side, file, 0), (await claimStatus(side.evm, file, file.claims[0])).stage], ["TooEarly", "delayed"]);
  await side.advance(1_000);
  t.same([await pay(side, record), await side.request(record), await side.void(record.id)], Array(3).fill("IsClosed"));
  t.same([await side.deposit(ACCOUNT, 5n * USD), await side.cover(USD), await own(side, propose)], Array(3).fill("IsClosed"));
  t.equal(await own(side, ownerCalls.move()), "NoProposal");
  t.same([await own(side, ownerCalls.cancelExit()), await claim(side, file, 0)], ["ok", "NoProposal"]);
  t.same([await pay(side, record), await side.request(record)], ["NotPending", "ok"]);
  await t.rejects(sendClaim(side.evm, file, file.claims[0], { from: side.relayer }), /not proposed/);
});

t.test("CU69, CU70: claims share a shortfall and later money in any order, and the owner gets only the excess", { skip }, async (t) => {
  const side = await funded();
  const file = await fileOf(side, [100n, 300n, 400n]);
  await own(side, ownerCalls.pause());
  await own(side, ownerCalls.proposeWindDown(file));
  await side.advance(EXIT_DELAY_MS);
  for (const change of [{ amount: 101n * USD }, { to: side.relayer }, { account: "cd".repeat(32) }])
    t.equal(await side.send(side.relayer, claimCall(file, { ...file.claims[0], ...change })), "BadProof");
  t.equal(await side.send(side.relayer, claimCall(file, file.claims[0], side.relayer)), "BadRecipient");
  t.same([await claim(side, file, 2), await claim(side, file, 2), await claim(side, file, 0)], ["ok", "NothingDue", "ok"]);
  t.same(await dollarsOf(side), [75, 0, 300]);
  t.same([await own(side, ownerCalls.cancelExit()), await own(side, ownerCalls.sweep())], ["NoProposal", "NothingDue"]);
  await side.mint(side.contract, 250n * USD);
  await claim(side, file, 0);
  t.same([await own(side, ownerCalls.sweep()), await side.wallet.balanceOf(side.owner)], ["ok", 50n * USD]);
  for (const index of [1, 2]) await sendClaim(side.evm, file, file.claims[index], { from: side.relayer });
  t.same([await dollarsOf(side), (await side.reader.summary()).balance], [[100, 300, 400], 0n]);
});

t.test("CU69, CU70: a refused address can name another, and no excess leaves during the delay", { skip }, async (t) => {
  const side = await funded();
  const file = windDownOf(await fileOf(side, [0n, 0n, 0n]), [{ account: ACCOUNT, to: side.watcher, amount: USD }]);
  await own(side, ownerCalls.proposeWindDown(file));
  t.equal(await own(side, ownerCalls.sweep()), "NothingDue");
  await side.advance(EXIT_DELAY_MS);
  await side.setBlacklisted(side.watcher, true);
  t.equal(await claim(side, file, 0), "reverted");
  await sendClaim(side.evm, file, file.claims[0], { from: side.watcher, recipient: TO });
  t.same(await dollarsOf(side), [1, 0, 0]);
});

/** A wind-down of 100 USD for each of so many keys, which is due. The contract has 600. */
async function woundDownFor(count: number) {
  const side = await funded();
  const { bytecode } = compileCached(
    compilerInputOf("KeyClaims.sol", (name) => readPlanted(`exchange/modules/custody/contract/${name}`)),
  ).KeyClaims;
  const keyClaimsCode = bytecode.slice(2) + encodeWord(side.contract) + encodeWord(side.token);
  const keys = Array.from({ length: count }, (_, at) => accountFromSeed(new Uint8Array(32).fill(at + 1)));
  const leaves = keys.map(({ id }) => ({ account: id, to: keyClaimsAddressOf(keyClaimsCode), amount: 100n * USD }));
  const file = parseWindDown(formatWindDown(windDownOf({ ...(await fileOf(side, [0n, 0n, 0n])), ...HEAD, keyClaimsCode }, leaves)));
  await own(side, ownerCalls.proposeWindDown(file));
  await side.advance(EXIT_DELAY_MS);
  return { side, file, signers: file.claims.map(({ account }) => keys.find(({ id }) => id === account)) };
}

t.test(
  "CU140: each key claims its share once, also what a stranger has had paid before, and money that comes later",
  { skip },
  async (t) => {
    const { side, file, signers } = await woundDownFor(8);
    const send = (at: number, recipient = TO) =>
      sendClaim(side.evm, file, file.claims[at], { from: side.relayer, recipient, signer: signers[at] });
    t.same([await claim(side, file, 0), await claim(side, file, 1)], ["ok", "ok"], "nothing is deployed at their address yet");
    t.hasStrict(await claimStatus(side.evm, file, file.claims[0]), { stage: "due", due: 75n * USD, paid: 0n });
    await send(0, SECOND);
    await t.rejects(send(0), { refusal: "NothingDue" });
    await side.mint(side.contract, 200n * USD);
    for (const at of signers.keys()) await send(at);
    t.hasStrict(await claimStatus(side.evm, file, file.claims[1]), { stage: "paid", paid: 100n * USD });
    t.same([await dollarsOf(side), await side.wallet.balanceOf(file.claims[0].to)], [[725, 75, 0], 0n]);
  },
);

t.test("CU140: only the key's own signature for this recipient and contract pays", { skip }, async (t) => {
  const { side, file, signers } = await woundDownFor(2);
  const [first, second] = file.claims;
  await t.rejects(sendClaim(side.evm, file, first, { from: side.owner, signer: signers[1] }), /needs the key/);
  await sendClaim(side.evm, file, second, { from: side.relayer, recipient: SECOND, signer: signers[1] });
  const callOf = (signer, recipient = TO, change = {}) => keyClaimCall(file, { ...first, ...change }, { signer, recipient });
  const flipping = (at: number) => ({ sign: (bytes) => signers[0].sign(bytes).map((byte, index) => byte ^ Number(index === at)) });
  const good = await callOf(signers[0]);
  const bad = [
    await callOf(signers[1]),
    await callOf(flipping(3)),
    await callOf(flipping(40)),
    await callOf(signers[0], TO, { to: THIRD }),
    good.replace(TO.slice(2), THIRD.slice(2)),
  ];
  for (const data of bad) t.equal(await side.send(side.owner, data, first.to), "reverted");
  t.equal(await side.send(side.owner, await callOf(signers[0], TO, { amount: 101n * USD }), first.to), "BadProof");
  t.equal(await side.send(side.owner, await callOf(signers[0], first.to), first.to), "BadRecipient");
  t.same([await side.send(side.owner, good, first.to), await dollarsOf(side)], ["ok", [100, 100, 0]]);
});

t.test("CU140: no draft names an address that nobody can deploy", { skip }, async (t) => {
  const before = await ask(anvil.evm, "evm_snapshot");
  await t.resolves(requireDeployable(anvil.evm, "00"));
  await ask(anvil.evm, "anvil_setCode", DEPLOYER, "0x");
  await t.rejects(requireDeployable(anvil.evm, "00"), /deployment proxy/);
  await ask(anvil.evm, "evm_revert", before);
});
