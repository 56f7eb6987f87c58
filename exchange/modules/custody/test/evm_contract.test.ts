/** What both contracts do on anvil, rule by rule, and a wallet's client for it. */

import t from "tap";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { custody } from "../api.ts";
import { ask, PAGE_MAX } from "../client/contract.ts";
import { REFUSALS } from "../client/evm_error.ts";
import { custodyWallet } from "../client/wallet.ts";
import { encodeCall, ownerCalls, pauseCall, payCall, requestCall } from "../commands/evm/calls.ts";
import { compilerInputOf } from "../commands/evm/compile.ts";
import { addressOfSigner, CURVE_ORDER, evmSigner, withEvmSigner } from "../commands/evm/signer.ts";
import { calldataOf } from "../crypto/abi.ts";
import { firstLogHashOf, logHashesOf } from "../crypto/hashes.ts";
import { custodyArtifact, deploy, type EvmFixture, FUNDS, openAnvil, signersOf, skip, TERMS, USD } from "./evm_fixture.ts";

const ACCOUNT = "ab".repeat(32);
const TO = `0x${"cd".repeat(20)}` as const;
const DAY_MS = 86_400_000;
const anvil = skip === false ? await openAnvil(t) : undefined;

async function recordOf({ reader }: EvmFixture, number: number, amount = 10n * USD) {
  const { count, logHash } = await reader.summary();
  return { id: `${number}`.padStart(64, "e"), to: TO, amount, count, logHash };
}

/** Runs the test on each contract. */
function onBoth(title: string, body): void {
  for (const version of [2, 1]) t.test(`${title} (contract ${version})`, { skip }, (t) => body(t, version));
}

async function funded(options) {
  const fixture = await deploy(anvil, options);
  await fixture.deposit(ACCOUNT, 5_000n * USD);
  return fixture;
}

t.test("CU40: the compiler's input is complete source, and the client knows each error of the contract", { skip }, async (t) => {
  t.match(Object.keys(JSON.parse(compilerInputOf("Custody.sol")).sources).join(), /^Custody\.sol,.*cryptography\/ECDSA\.sol/);
  const errors = custodyArtifact().abi.flatMap(({ type, name }) => (type === "error" ? [name] : []));
  t.same(errors.filter((name) => !/^(ECDSA|Safe|Reentrancy|InvalidShort|StringToo)/.test(name)).sort(), Object.keys(REFUSALS).sort());
});

onBoth("CU1, CU2: a token's fee is not logged, and the log's hashes are the module's", async (t, version) => {
  const fixture = await funded({ version, token: "FeeUsdc" });
  t.equal(await fixture.deposit(ACCOUNT, 5n * USD), "BelowMinimum", "the minimum holds for what arrives");
  const record = await recordOf(fixture, 1, 100n * USD);
  await fixture.request(record);
  await fixture.advance(TERMS.payDelayMs);
  t.equal(await fixture.send(fixture.relayer, payCall(record.id)), "ok");
  const entries = [
    { kind: "deposit", subject: ACCOUNT, amount: 4_950n * USD, ...(version === 2 && { address: fixture.customer }) },
    { kind: "payment", subject: record.id, amount: 100n * USD, ...(version === 2 && { address: TO }) },
  ] as const;
  const first = firstLogHashOf(fixture.deployment);
  const logged = logHashesOf(first, entries).map((logHash, at) => ({ ...entries[at], logHash }));
  t.match(await fixture.reader.entries({ after: 0, max: 32, at: "latest" }), { count: 2, logHash: first, entries: logged });
  t.same((await fixture.reader.entries({ after: 1, max: 1, at: "latest" })).entries, logged.slice(1));
  t.equal((await fixture.reader.entries({ after: 3, max: 1, at: "latest" })).logHash, undefined);
  t.same([await fixture.wallet.balanceOf(TO), (await fixture.reader.summary()).balance], [99n * USD, 4_850n * USD]);
});

onBoth("CU2: a deposit or a payment inside a deposit's transfer is refused", async (t, version) => {
  const fixture = await funded({ version, token: "HookUsdc" });
  const record = await recordOf(fixture, 1);
  await fixture.request(record);
  await fixture.advance(TERMS.payDelayMs);
  await fixture.send(fixture.owner, calldataOf("mint(address,uint256)", fixture.token, 100n * USD), fixture.token);
  for (const inner of [calldataOf("deposit(bytes32,uint256)", ACCOUNT, 100n * USD), payCall(record.id)]) {
    await fixture.send(fixture.owner, encodeCall("setHook(address,bytes)", fixture.contract, inner), fixture.token);
    t.equal(await fixture.deposit(ACCOUNT, 100n * USD), "reverted");
  }
});

onBoth("CU31: a deposit that the module could not credit is refused", async (t, version) => {
  const fixture = await deploy(anvil, { version });
  for (const account of ["0".repeat(64), TO.slice(2).padStart(64, "0"), TO.slice(2).padEnd(64, "0"), moduleAccountOf(custody.id)]) {
    t.equal(await fixture.deposit(account, 10n * USD), "BadAccount");
    await t.rejects(fixture.wallet.deposit({ from: fixture.customer, account, amount: 10n * USD }), { code: "badInput" });
  }
  await fixture.send(fixture.owner, calldataOf("mint(address,uint256)", fixture.customer, 2n ** 97n), fixture.token);
  t.same([await fixture.deposit(ACCOUNT, 2n ** 96n + 10n * USD), await fixture.deposit(ACCOUNT, 2n ** 96n - 1n)], ["reverted", "ok"]);
});

onBoth("CU7, CU8: a request needs more than two thirds, for this record, contract and chain", async (t, version) => {
  const fixture = await funded({ version, witnessCount: 6 });
  const { request, witnesses, deployment, send, relayer } = fixture;
  const [record, five] = [await recordOf(fixture, 1), witnesses.slice(1)];
  t.equal(await request(record, five.slice(1)), "NoQuorum", "exactly two thirds");
  t.equal(await request(record, [five[0], ...five.slice(0, 4)]), "NoQuorum", "one witness twice");
  t.equal(await request(record, [...five.slice(1), ...signersOf([9])]), "NoQuorum", "a stranger");
  t.equal(await request(record, five, { ...deployment, evmChainId: 1 }), "NoQuorum", "another chain");
  t.equal(await request(record, five, { ...deployment, contract: TO }), "NoQuorum", "another contract");
  const signatures = await fixture.sign(record, five);
  for (const change of [{ amount: 11n * USD }, { to: relayer }, { id: ACCOUNT }, { count: 0, logHash: firstLogHashOf(deployment) }])
    t.equal(await send(relayer, requestCall({ ...record, ...change }, signatures)), "NoQuorum", Object.keys(change)[0]);
  const [first] = signatures;
  const highS = (CURVE_ORDER - BigInt(`0x${first.slice(66, 130)}`)).toString(16);
  t.equal(
    await send(relayer, requestCall(record, signatures.with(0, first.slice(0, 66) + highS + (/1b$/.test(first) ? "1c" : "1b")))),
    "reverted",
  );
  for (const change of [{ logHash: ACCOUNT }, { count: 0 }, { count: 2 }])
    t.equal(await request({ ...record, ...change }, five), "OtherLog");
  for (const to of [fixture.contract, `0x${"0".repeat(40)}`]) t.equal(await request({ ...record, to }, five), "BadRecipient");
  t.equal(await request(record, five), "ok");
});

onBoth("CU9: a withdrawal is paid once, after its delay, and a blacklisted address blocks only its own", async (t, version) => {
  const fixture = await funded({ version });
  const { request, wallet, relayer } = fixture;
  const [blocked, record] = [{ ...(await recordOf(fixture, 1)), to: relayer }, await recordOf(fixture, 2)];
  const stageOf = async () => (await wallet.withdrawalStage(record.id)).stage;
  const pay = ({ id }) => fixture.send(relayer, payCall(id));
  await fixture.setBlacklisted(relayer, true);
  t.same([await stageOf(), await pay(record)], ["unrequested", "NotPending"]);
  t.same([await request(blocked), await request(record), await request(record)], ["ok", "ok", "AlreadyRequested"]);
  await fixture.advance(TERMS.payDelayMs - 1_000);
  t.same([await stageOf(), await pay(record)], ["delayed", "TooEarly"]);
  await fixture.advance(1_000);
  t.same([await stageOf(), await pay(blocked), await pay(record)], ["due", "reverted", "ok"]);
  t.same([await stageOf(), await pay(record), await request(record)], ["paid", "NotPending", "AlreadyRequested"]);
  await fixture.setBlacklisted(relayer, false);
  t.same([await pay(blocked), await wallet.balanceOf(TO), await wallet.balanceOf(relayer)], ["ok", 10n * USD, 10n * USD]);
});

onBoth("CU10: the bucket refills by time and by deposits, up to one day's limit", async (t, version) => {
  const fixture = await funded({ version });
  const available = async () => (await fixture.reader.summary()).available / USD;
  const [first, second] = [await recordOf(fixture, 1, 1_000n * USD), await recordOf(fixture, 2, 600n * USD)];
  for (const record of [first, second]) await fixture.request(record);
  await fixture.advance(3 * DAY_MS);
  t.same([await available(), await fixture.send(fixture.relayer, payCall(first.id)), await available()], [1_000n, "ok", 0n]);
  await fixture.advance(DAY_MS / 2);
  t.same([await available(), await fixture.send(fixture.relayer, payCall(second.id))], [500n, "AboveLimit"]);
  t.match(await fixture.wallet.withdrawalStage(second.id), { stage: "limited" });
  await fixture.deposit(ACCOUNT, 100n * USD);
  t.same([await fixture.send(fixture.relayer, payCall(second.id)), await available()], ["ok", 0n]);
});

onBoth("CU11, CU32, CU33: a pause uses up a right and stops everything, and resuming voids the requests", async (t, version) => {
  const fixture = await funded({ version });
  const { send, watcher, otherWatcher, owner, relayer } = fixture;
  const record = await recordOf(fixture, 1);
  t.equal(await send(watcher, pauseCall(record.id)), "NotPending");
  await fixture.request(record);
  t.same([await send(relayer, pauseCall(record.id)), await send(watcher, pauseCall(record.id))], ["NotWatcher", "ok"]);
  await fixture.advance(TERMS.payDelayMs);
  t.match(await fixture.wallet.withdrawalStage(record.id), { stage: "paused" });
  t.equal(await send(relayer, payCall(record.id)), "IsPaused");
  t.equal(await fixture.request(await recordOf(fixture, 2)), "IsPaused");
  t.equal(await fixture.deposit(ACCOUNT, 10n * USD), "IsPaused");
  t.equal(await send(otherWatcher, pauseCall(record.id)), "IsPaused");
  t.same([await send(watcher, ownerCalls.resume()), await send(owner, ownerCalls.resume())], ["NotOwner", "ok"]);
  t.same(
    [await send(relayer, payCall(record.id)), await fixture.request(record), await send(relayer, payCall(record.id))],
    ["NotPending", "ok", "TooEarly"],
  );
  t.same([await send(watcher, pauseCall("0")), (await fixture.reader.roles()).watchers], ["NotWatcher", [otherWatcher]]);
  t.same([await send(watcher, ownerCalls.renewWatcher(watcher)), await send(owner, ownerCalls.renewWatcher(watcher))], ["NotOwner", "ok"]);
  t.equal(await send(watcher, pauseCall("0")), "ok");
});

onBoth("CU12, CU34: new settings wait 48 hours, expire, and void old keys and pending requests", async (t, version) => {
  const fixture = await funded({ version });
  const { send, owner, relayer, reader } = fixture;
  const [record, next] = [await recordOf(fixture, 1), signersOf([7, 8])];
  const settings = { dailyLimit: 20n * USD, depositMin: USD, witnesses: next.map(addressOfSigner) };
  const propose = (...witnesses) => send(owner, encodeCall("propose((uint128,uint128,address[]))", [1n, 1n, witnesses]));
  t.same([await propose(), await propose(TO, TO), await propose(`0x${"0".repeat(40)}`)], Array(3).fill("BadSettings"));
  for (const call of [ownerCalls.propose(settings), ownerCalls.enact(), ownerCalls.cancel()])
    t.equal(await send(relayer, call), "NotOwner");
  await send(owner, ownerCalls.propose(settings));
  await fixture.advance(TERMS.changeDelayMs + 7 * DAY_MS + 1_000);
  t.same([await send(owner, ownerCalls.enact()), (await reader.summary()).changeAtMs], ["NoProposal", undefined]);
  await send(owner, ownerCalls.propose(settings));
  t.same((await reader.roles()).proposed, settings);
  await fixture.request(record);
  await fixture.advance(TERMS.changeDelayMs - 1_000);
  t.equal(await send(owner, ownerCalls.enact()), "TooEarly");
  await fixture.advance(1_000);
  t.same([await send(owner, ownerCalls.enact()), await send(owner, ownerCalls.enact())], ["ok", "NoProposal"]);
  t.match(await reader.summary(), { available: 20n * USD, depositMin: USD, pendingCount: 0 });
  t.same(
    [await send(relayer, payCall(record.id)), await fixture.request(record), await fixture.request(record, next)],
    ["NotPending", "NoQuorum", "ok"],
  );
});

onBoth("CU35: paging through the pending requests misses none, though some are paid meanwhile", async (t, version) => {
  const fixture = await funded({ version, witnessCount: 1 });
  const base = await recordOf(fixture, 0, 1n);
  const records = Array.from({ length: PAGE_MAX + 3 }, (_, at) => ({ ...base, id: `${at}`.padStart(64, "e") }));
  for (const record of records) await fixture.request(record);
  await fixture.advance(TERMS.payDelayMs);
  const seen = new Set();
  for await (const { id } of fixture.reader.pending()) {
    if (seen.size === 0) await fixture.send(fixture.relayer, payCall(records[0].id));
    seen.add(id);
  }
  t.same(
    [...seen].reverse(),
    records.slice(1).map(({ id }) => id),
  );
});

onBoth("CU30: custodyWallet approves the exact amount, follows the deposit, and refuses another chain", async (t, version) => {
  const fixture = await deploy(anvil, { version });
  const { evm, deployment, customer: from } = fixture;
  const wallet = custodyWallet(withEvmSigner(evm, evmSigner(anvil.wallets[0].privateKey)), deployment);
  await fixture.send(from, calldataOf("approve(address,uint256)", fixture.contract, 1n), fixture.token);
  const stages = [];
  const terms = { from, account: `0x${ACCOUNT.toUpperCase()}`, amount: 7n * USD };
  const { transaction, ...logged } = await wallet.deposit({ ...terms, onStage: (stage, hash) => hash && stages.push(stage) });
  t.same([stages, logged], [["approve", "approve", "deposit"], { entry: 1, account: ACCOUNT, amount: 7n * USD }]);
  t.equal(
    BigInt(await ask(evm, "eth_call", { to: fixture.token, data: calldataOf("allowance(address,address)", from, fixture.contract) })),
    0n,
  );
  t.same(await wallet.depositStage(transaction), { stage: "mined", ...logged });
  await fixture.finalize();
  t.same(
    [await wallet.depositStage(transaction), await wallet.depositStage(ACCOUNT)],
    [{ stage: "finalized", ...logged }, { stage: "pending" }],
  );
  await t.rejects(wallet.deposit({ ...terms, amount: USD }), { code: "belowMinimum", message: "minimum deposit is 5 of the token." });
  await t.rejects(wallet.deposit({ ...terms, amount: FUNDS }), { code: "fundsTooLow" });
  await t.rejects(custodyWallet(evm, { ...deployment, contract: TO }).terms(), { code: "noContract" });
  const through = (method: string, answer: () => unknown, evmChainId = deployment.evmChainId) =>
    custodyWallet({ request: async (asked) => (asked.method === method ? answer() : evm.request(asked)) }, { ...deployment, evmChainId });
  await t.rejects(through("eth_sendTransaction", () => Promise.reject({ code: 4001 })).deposit(terms), { code: "declined" });
  await t.rejects(through("eth_chainId", () => "0x1").deposit(terms), { code: "wrongChain" });
  await t.rejects(through("eth_chainId", () => "0x1", 1).deposit(terms), { code: "wrongChain" }, "the call shows its own chain");
  t.equal(await wallet.balanceOf(from), FUNDS - 7n * USD);
});

onBoth("custodyWallet: a deposit has enough gas though it is mined later than it was estimated", async (t, version) => {
  const { evm, deployment, customer: from, reader } = await funded({ version });
  const request = async (asked) => {
    if (asked.method !== "eth_sendTransaction") return evm.request(asked);
    const exact = await ask(evm, "eth_estimateGas", { ...asked.params[0], gas: undefined });
    await ask(evm, "evm_setNextBlockTimestamp", (await reader.summary()).timeMs / 1_000 + 10 ** 8);
    return ask(evm, asked.method, { gas: exact, ...asked.params[0] });
  };
  t.match(await custodyWallet({ request }, deployment).deposit({ from, account: ACCOUNT, amount: 7n * USD }), { entry: 2 });
});
