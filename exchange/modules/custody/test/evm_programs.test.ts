/** Witnesses, relayers and watchers between the module and the contract on anvil. */

import t from "tap";
import { evict } from "../../../../modules/rent/sim/slots.ts";
import { ask } from "../client/contract.ts";
import { EvmError } from "../client/evm_error.ts";
import { ownerCalls, payCall } from "../commands/evm/calls.ts";
import { addressOfSigner, CURVE_ORDER } from "../commands/evm/signer.ts";
import { calldataOf, selectorOf } from "../crypto/abi.ts";
import { firstLogHashOf } from "../crypto/hashes.ts";
import { idOf, RENT } from "../sim/chain.ts";
import { VENUE } from "../sim/fixture.ts";
import { stateOf } from "../sim/reads.ts";
import { openAnvil, signersOf, skip, TERMS, USD } from "./evm_fixture.ts";
import { listOf, openVenue, signal, unreachable } from "./evm_venue.ts";

const [ANN, BOB] = ["ann", "bob"].map(idOf);
const [TO, OTHER] = ["c1", "c2"].map((byte) => `0x${byte.repeat(20)}`);
const AGREED = { booksAgree: true, settingsAgree: true, surplus: 0n, problems: [] };
/** Its repair is one plan. */
const FIRST = { version: 1, moduleVersion: 1 };
const anvil = skip === false ? await openAnvil(t) : undefined;

const verdictOf = async (venue) => {
  const { booksAgree, settingsAgree, surplus, problems } = await venue.audit();
  return { booksAgree, settingsAgree, surplus, problems };
};

t.test("CU3, CU14: a stranger deposits a token with a fee and withdraws, and the books agree at each step", { skip }, async (t) => {
  const venue = await openVenue(anvil, { token: "FeeUsdc" });
  const steps = {
    deposit: () => venue.deposit(ANN, 200n * USD),
    "reports before finality": () => venue.witness("report").then(() => t.equal(venue.chain.balanceOf(ANN), undefined)),
    finality: venue.finalize,
    "two reports": () => venue.witness("report", venue.witnesses.slice(2)).then(() => t.equal(venue.chain.balanceOf(ANN), undefined)),
    "all reports": () => venue.witness("report"),
    withdrawal: async () => venue.withdraw(ANN, TO, 100n * USD),
    signatures: () => venue.witness("sign"),
    request: venue.relay,
    delay: () => venue.advance(TERMS.payDelayMs),
    payment: venue.relay,
    "no second request": venue.relay,
    "finality again": venue.finalize,
    "last reports": () => venue.witness("report"),
  };
  for (const [name, step] of Object.entries(steps)) {
    await step();
    t.same(await verdictOf(venue), AGREED, name);
  }
  t.hasStrict(stateOf(venue.chain.ledger), { count: 3, openCount: 0, supply: 197n * USD });
  t.equal(await venue.wallet.balanceOf(TO), 99n * USD);
  t.same(
    venue.lines.flatMap((line) => /^(requested|paid|the withdrawal)/.exec(line)?.[1] ?? []),
    ["requested", "paid"],
  );
});

t.test("CU38: a witness that the quorum needs, and the relayer, are killed before and after each write", { skip }, async (t) => {
  const venue = await openVenue(anvil);
  const [needed, ...others] = venue.witnesses.slice(1);
  let deaths = 0;
  for (const moment of ["before", "after"]) {
    const die = async (write: () => Promise<unknown>) => {
      if (moment === "after") await write();
      deaths++;
      throw new Error("killed");
    };
    const wrap = (client) => ({
      ...client,
      report: (given) => die(() => client.report(given)),
      sign: (given) => die(() => client.sign(given)),
    });
    const evm = {
      request: (asked) => (asked.method === "eth_sendRawTransaction" ? die(() => venue.evm.request(asked)) : venue.evm.request(asked)),
    };
    async function witness(task): Promise<void> {
      await venue.finalize();
      await t.rejects(venue.witnessOf(needed, { wrap }).tasks[task](signal), /killed/);
      await venue.witness(task, [needed, ...others]);
    }
    const relay = () => t.rejects(venue.relayerOf({ evm }).tasks.relay(signal), /killed/).then(venue.relay);
    await venue.deposit(ANN, 50n * USD);
    await witness("report");
    venue.withdraw(ANN, TO, 20n * USD);
    await witness("sign");
    await relay();
    await venue.advance(TERMS.payDelayMs);
    await relay();
    await witness("report");
  }
  t.same([deaths, await venue.wallet.balanceOf(TO), await verdictOf(venue)], [10, 40n * USD, AGREED]);
  t.hasStrict(stateOf(venue.chain.ledger), { count: 5, openCount: 0, deposited: 200n * USD });
});

t.test("CU38: a transaction that is not mined is replaced at a higher fee, also by a relayer that has restarted", { skip }, async (t) => {
  const venue = await openVenue(anvil);
  venue.withdraw(VENUE, TO, 20n * USD);
  await venue.witness("sign");
  await ask(venue.evm, "evm_setAutomine", false);
  const offers = [];
  const relayers = [1, 2].map(() => venue.relayerOf({ minedMsMax: 1 }));
  for (const relayer of [0, 0, 1, 1, 1].map((index) => relayers[index])) {
    await t.rejects(relayer.tasks.relay(signal), { code: "underpriced" });
    const waiting = Object.values((await ask(venue.evm, "txpool_content")).pending).flatMap(Object.values);
    t.equal(waiting.length, 1);
    offers.push(BigInt(waiting[0].maxPriorityFeePerGas));
  }
  t.ok(offers[0] < offers[1] && offers[1] === offers[2] && offers[3] < offers[4], offers.join());
  await ask(venue.evm, "evm_mine");
  await ask(venue.evm, "evm_setAutomine", true);
  t.equal((await venue.reader.summary()).pendingCount, 1);
});

t.test("CU4, CU110: a cold account is credited, a blacklisted address delays only its own, and all is paid", { skip }, async (t) => {
  const venue = await openVenue(anvil);
  const { chain, wallet } = venue;
  await venue.credit(ANN, 5n * USD);
  chain.timeMs += 200 * RENT.dayMs;
  t.equal(chain.send(VENUE, evict([{ account: ANN, asset: 1 }])), "ok");
  t.equal(chain.balanceOf(ANN), undefined, "the account is cold");
  await venue.credit(ANN, 3_000n * USD);
  await venue.setBlacklisted(OTHER, true);
  for (const [to, amount] of [
    [OTHER, 600n],
    [TO, 700n],
    [TO, 800n],
    [TO, 30n],
  ])
    venue.withdraw(ANN, to, amount * USD);
  await venue.settle();
  t.same([await wallet.balanceOf(OTHER), await wallet.balanceOf(TO)], [0n, 700n * USD]);
  t.match(venue.lines.join("\n"), /cannot be paid now: .*blacklisted/);
  await venue.setBlacklisted(OTHER, false);
  for (let day = 0; day < 2; day++) await venue.advance(86_400_000).then(() => venue.settle());
  t.same([await wallet.balanceOf(OTHER), await wallet.balanceOf(TO), await verdictOf(venue)], [600n * USD, 1_530n * USD, AGREED]);
});

t.test(
  "CU7: a relayer leaves out signatures that the contract would refuse, and a witness signs only what it has proven",
  { skip },
  async (t) => {
    const venue = await openVenue(anvil);
    const [traitor, ...honest] = venue.witnesses;
    const mirrored = (text) =>
      text.slice(0, 66) + (CURVE_ORDER - BigInt(`0x${text.slice(66, 130)}`)).toString(16) + (/1b$/.test(text) ? "1c" : "1b");
    for (const spoil of [mirrored, (text) => text.slice(0, -2) + (/1b$/.test(text) ? "00" : "01"), () => `0x${"00".repeat(64)}1b`]) {
      venue.withdraw(VENUE, TO, USD);
      const wrap = (client) => ({ ...client, sign: (given) => client.sign({ ...given, signature: spoil(given.signature) }) });
      await venue.witnessOf(traitor, { wrap }).tasks.sign(signal);
    }
    const lying = (client) => ({
      ...client,
      async *open(options) {
        for await (const record of client.open(options))
          yield* [
            { ...record, to: OTHER },
            { ...record, id: ANN },
          ];
      },
    });
    for (const signer of honest) await venue.witnessOf(signer, { wrap: lying }).tasks.sign(signal);
    await venue.settle();
    t.same([await venue.wallet.balanceOf(TO), await venue.wallet.balanceOf(OTHER)], [3n * USD, 0n]);
  },
);

t.test("CU8, CU13: a credited deposit that anvil reverts pays nothing until the repair", { skip }, async (t) => {
  const venue = await openVenue(anvil, FIRST);
  const snapshot = await ask(venue.evm, "evm_snapshot");
  await venue.credit(ANN, 80n * USD);
  venue.withdraw(ANN, TO, 70n * USD);
  await ask(venue.evm, "evm_revert", snapshot);
  await venue.settle();
  t.match(await venue.audit(), { booksAgree: false, surplus: -80n * USD }, "the contract's log is shorter");
  await venue.deposit(BOB, 30n * USD);
  await t.rejects(venue.settle(), { code: "otherLog" }, "it is as long, and differs");
  t.same([await venue.wallet.balanceOf(TO), venue.chain.balanceOf(BOB), (await venue.reader.summary()).pendingCount], [0n, undefined, 0]);
  const { lastShared } = await venue.audit();
  t.equal(lastShared.count, 1);
  await venue.send(venue.customer, calldataOf("transfer(address,uint256)", venue.contract, 80n * USD), venue.token);
  t.equal(venue.plan({ repair: { number: 1, ...lastShared } }), undefined);
  await venue.settle();
  t.same([await venue.wallet.balanceOf(TO), venue.chain.balanceOf(BOB) > 29n * USD, await verdictOf(venue)], [70n * USD, true, AGREED]);
});

t.test("CU11: a watcher lets true requests pass, and pauses as soon as a forgery is proven", { skip }, async (t) => {
  const forgeries = {
    "a new id": { id: ANN },
    "another recipient": { to: OTHER },
    "another amount": { amount: 9n * USD },
    "an older log": {},
  };
  for (const [name, change] of Object.entries(forgeries)) {
    const venue = await openVenue(anvil);
    const { tasks, readings } = venue.watcherOf();
    async function isPaused() {
      await tasks.watch(signal);
      // The watcher waits only for its nonce. Another block makes sure that "latest" includes its transaction.
      await ask(venue.evm, "evm_mine");
      return (await venue.reader.summary()).isPaused;
    }
    const record = venue.withdraw(VENUE, TO, USD);
    await venue.request(record);
    await venue.advance(TERMS.payDelayMs - 1_000);
    t.equal(await isPaused(), false);
    // The watcher has cleared this id, whose request is now voided and made again.
    for (const call of [ownerCalls.pause(), ownerCalls.resume()]) await venue.send(venue.owner, call);
    const forged = { ...record, ...(name === "an older log" ? { count: 0, logHash: firstLogHashOf(venue.deployment) } : change) };
    await venue.request(forged);
    await venue.advance(TERMS.payDelayMs / 4 - 60_000);
    t.same([await isPaused(), readings.unmatched_requests], [false, 1]);
    await venue.advance(61_000);
    t.equal(await isPaused(), true, name);
    await venue.advance(TERMS.payDelayMs);
    t.equal(await venue.send(venue.relayer, payCall(forged.id)), "IsPaused");
    await Promise.all([tasks.watch(signal), tasks.audit(signal)]);
    t.hasStrict(readings, { paused: 1, may_pause: 0, books_agree: 1 });
  }
});

t.test("CU11: a watcher pauses once its node is down or hangs for half the delay; a relayer pays no forgery", { skip }, async (t) => {
  const hanging = (_, { signal: aborted }) =>
    new Promise((resolve) => setTimeout(resolve, aborted.aborted ? 0 : 20)).then(() =>
      aborted.aborted ? unreachable() : hanging(_, { signal: aborted }),
    );
  for (const proveWithdrawal of [unreachable, hanging]) {
    const venue = await openVenue(anvil);
    await venue.request({ ...venue.withdraw(VENUE, TO, USD), to: OTHER });
    await venue.advance(TERMS.payDelayMs);
    await venue.relay();
    const watcher = venue.watcherOf({ custody: { terms: unreachable, proveWithdrawal }, deployment: venue.deployment, proofsMsMax: 50 });
    for (const [ms, isPaused] of [
      [0, false],
      [TERMS.payDelayMs / 2 - 1_000, false],
      [1_000, true],
    ]) {
      await venue.advance(ms);
      await t.rejects(watcher.tasks.watch(signal), { reason: "unanswered" });
      t.same([(await venue.reader.summary()).isPaused, await venue.wallet.balanceOf(OTHER)], [isPaused, 0n]);
    }
  }
});

t.test("CU41: a thief who pays the request that a pause names escapes only that one pause", { skip }, async (t) => {
  const venue = await openVenue(anvil);
  const record = venue.withdraw(VENUE, TO, 1n);
  for (const name of ["a", "b", "c"]) await venue.request({ ...record, id: idOf(name) });
  await venue.advance(TERMS.payDelayMs);
  async function request(asked) {
    const [, id] =
      (asked.method === "eth_sendRawTransaction" && new RegExp(`${selectorOf("pause(bytes32)").slice(2)}(.{64})`).exec(asked.params[0])) ||
      [];
    if (id !== undefined) await venue.send(venue.customer, payCall(id));
    return venue.evm.request(asked);
  }
  const { tasks } = venue.watcherOf({ evm: { request } });
  for (const isPaused of [false, true]) t.hasStrict(await tasks.watch(signal).then(venue.reader.summary), { isPaused, pendingCount: 2 });
});

t.test("CU42: a watcher whose EVM node stands still reports a failure", { skip }, async (t) => {
  const venue = await openVenue(anvil);
  const time = (Math.floor(Date.now() / 1_000) - 400).toString(16).padStart(64, "0");
  const request = async (asked) => (await venue.evm.request(asked)).replace(/(?<=^0x.{64}).{64}/, time);
  await t.rejects(venue.watcherOf({ evm: { request } }).tasks.watch(signal), { code: "behind" });
});

t.test(
  "CU43: signatures from before a repair let no customer pause the contract, and a false record stays refused",
  { skip },
  async (t) => {
    const venue = await openVenue(anvil, FIRST);
    const shared = await venue.reader.summary();
    await venue.credit(ANN, 80n * USD);
    const old = venue.withdraw(ANN, TO, 70n * USD);
    // The deposit was reverted, and has returned in its old position before the plan's height.
    t.equal(venue.plan({ repair: { number: 1, count: shared.count, logHash: shared.logHash } }), undefined);
    t.equal(await venue.request(old), "ok");
    await venue.advance(TERMS.payDelayMs);
    await venue.watcherOf().tasks.watch(signal).then(venue.relay);
    t.same([(await venue.reader.summary()).isPaused, await venue.wallet.balanceOf(TO)], [false, 70n * USD]);

    const other = await openVenue(anvil);
    const snapshot = await ask(other.evm, "evm_snapshot");
    await other.credit(ANN, 80n * USD);
    const unbacked = other.withdraw(ANN, TO, 70n * USD);
    await ask(other.evm, "evm_revert", snapshot);
    for (const amount of [5n, 6n]) await other.deposit(BOB, amount * USD);
    const { count, logHash } = await other.reader.summary();
    t.equal(await other.request({ ...unbacked, count, logHash }), "ok");
    await other.advance(TERMS.payDelayMs);
    await other.relay().then(() => other.watcherOf().tasks.watch(signal));
    t.same([(await other.reader.summary()).isPaused, await other.wallet.balanceOf(TO)], [true, 0n]);
  },
);

t.test("CU44: withdrawals to a blacklisted address do not use up the provider's limit before a later one", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  await venue.setBlacklisted(OTHER, true);
  for (const to of [...Array(30).fill(OTHER), TO]) await venue.request(venue.withdraw(VENUE, to, 1n));
  await venue.advance(TERMS.payDelayMs);
  let calls = 0;
  const request = (asked) => (asked.method === "eth_call" && ++calls > 25 ? Promise.reject({ code: 429 }) : venue.evm.request(asked));
  const { tasks } = venue.relayerOf({ evm: { request } });
  for (let pass = 0; pass < 2; pass++, calls = 0) await tasks.relay(signal).catch((error) => t.equal(error.code, "rateLimited"));
  t.equal(await venue.wallet.balanceOf(TO), 1n);
});

t.test("CU2: a provider's one wrong answer about the decimals does not stop a witness for good", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  const lies = [`0x${"12".padStart(64, "0")}`];
  const request = async (asked) => (asked.params[0].to === venue.token.toLowerCase() && lies.pop()) || venue.evm.request(asked);
  const { tasks } = venue.witnessOf(venue.witnesses[0], { evm: { request } });
  await t.rejects(tasks.report(signal), /18 decimals/);
  await t.resolves(tasks.report(signal));
});

t.test("CU12, CU13: a successor chain with new keys credits lost deposits again, and old signatures pay nothing", { skip }, async (t) => {
  const venue = await openVenue(anvil);
  const { chain, owner } = venue;
  venue.withdraw(VENUE, TO, 3n * USD);
  const succession = chain.succession();
  await venue.credit(ANN, 50n * USD);
  const lost = venue.withdraw(VENUE, OTHER, 7n * USD);
  await venue.witness("sign");
  await venue.relay();
  chain.succeed(succession);
  const next = signersOf([21, 22, 23, 24]);
  await venue.send(owner, ownerCalls.propose({ ...TERMS, witnesses: next.map(addressOfSigner) }));
  await venue.advance(TERMS.changeDelayMs);
  await venue.send(owner, ownerCalls.enact());
  t.hasStrict(await verdictOf(venue), { booksAgree: true, settingsAgree: false });
  await t.rejects(venue.witness("sign", next), /is no witness/);
  t.equal(venue.plan({ witnesses: listOf(next) }), undefined);
  await venue.settle(next);
  t.same([await venue.request(lost), await venue.send(owner, payCall(lost.id))], ["NoQuorum", "NotPending"]);
  // CU28: a successor chain begins under repair.
  const verdict = { ...AGREED, problems: ["A repair is under way, and holds 0 withdrawals. No new one can be made."] };
  t.same([await venue.wallet.balanceOf(TO), chain.balanceOf(ANN) > 49n * USD, await verdictOf(venue)], [3n * USD, true, verdict]);
});

t.test(
  "CU30, CU39: a witness reports nothing from a lagging, pruned, foreign or garbled node, and goes on signing",
  { skip },
  async (t) => {
    const venue = await openVenue(anvil, { witnessCount: 1 });
    const early = await ask(venue.evm, "eth_blockNumber");
    await venue.credit(ANN, 10n * USD);
    await venue.deposit(BOB, 10n * USD);
    await venue.finalize();
    venue.withdraw(ANN, TO, USD);
    let fault: ((asked) => Promise<unknown>) | undefined;
    const at =
      (block) =>
      ({ method, params }) =>
        venue.evm.request({ method, params: [params[0], block] });
    const edited = (edit) => async (asked) => edit(await venue.evm.request(asked));
    const evm = { request: (asked) => (fault !== undefined && asked.params[1] === "finalized" ? fault(asked) : venue.evm.request(asked)) };
    const { tasks, readings } = venue.witnessOf(venue.witnesses[0], { evm });
    const faults = {
      pruned: () => Promise.reject({ code: -32000, message: "missing trie node 5a1b (path )" }),
      behind: () => Promise.reject({ code: -32000, message: "finalized block not found" }),
      noContract: async () => "0x",
      wrongChain: edited((result) => `0x${"1".padStart(64, "0")}${result.slice(66)}`),
      unanswered: edited((result) => result.replace(BOB, ANN)),
    };
    for (const [code, each] of [...Object.entries(faults), ["unanswered", edited((result) => result.slice(0, -64))]]) {
      fault = each;
      t.match(await tasks.report(signal).catch((error) => error instanceof EvmError && error), { code }, code);
    }
    fault = at(early);
    await Promise.all([tasks.report(signal), tasks.sign(signal)]);
    t.hasStrict(readings, { witness_applied_entries: 2, witness_finalized_entries: 1 }, "a lagging node only delays");
    t.same([venue.chain.balanceOf(BOB), venue.lines.at(-1).split(" ")[0]], [undefined, "signed"]);
    fault = undefined;
    await tasks.report(signal);
    t.ok(venue.chain.balanceOf(BOB) > 9n * USD);
  },
);

t.test("CU2, CU7: a witness refuses a token with other decimals, and a key that is not the listed one", { skip }, async (t) => {
  await t.rejects(openVenue(anvil, { decimals: 18 }), /The token has 18 decimals and USD has 6/);
  const venue = await openVenue(anvil);
  await t.rejects(venue.witnessOf(venue.witnesses[0], { signer: signersOf([9])[0] }).tasks.sign(signal), /but its EVM key has/);
});
