/** The steps of the manual by their commands, on anvil: the move from the first contract, a return, and the wind-down of a real node. */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import t from "tap";
import { operation } from "../../../../chaos/workload/sending.ts";
import { generateSeed } from "../../../../client/index.ts";
import { MODULES } from "../../../../modules/index.ts";
import { addToJson, startLocal } from "../../../../test/support/local_nodes.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { initNetwork } from "../../../test/cli/init_network.ts";
import { ask } from "../client/contract.ts";
import { custody } from "../client/index.ts";
import { untilMined } from "../client/wallet.ts";
import { payCall } from "../commands/evm/calls.ts";
import { draftWindDown as draftWithoutTrustee } from "../commands/wind_down/draft.ts";
import { calldataOf } from "../crypto/abi.ts";
import { idOf } from "../sim/chain.ts";
import { deploy, EXIT_DELAY_MS, FUNDS, keyOf, openAnvil, signersOf, skip, TERMS, USD } from "./evm_fixture.ts";
import { clientOn, openVenue } from "./evm_venue.ts";

const ANN = idOf("ann");
const [TO, EXIT, THIRD] = ["c1", "c2", "c3"].map((byte) => `0x${byte.repeat(20)}`);
/** The accounts of `openVenue` have no keys. */
const draftWindDown = (ledger, evm, options) => draftWithoutTrustee(ledger, evm, { trustee: THIRD, ...options });
const anvil = skip === false ? await openAnvil(t) : undefined;

function commandsIn(t) {
  const folder = t.testdir({ gas: anvil.wallets[5].privateKey, 1: keyOf(1), 2: keyOf(2), 3: keyOf(3), 9: keyOf(9) });
  const attempt = (...words: string[]) => runSealstone("custody", ...words, "--evm-url", anvil.url, "--json");
  async function run(...words: string[]) {
    const result = await attempt(...words);
    if (result.code !== 0) throw new Error(`${words.join(" ")}: ${JSON.stringify(result)}`);
    return result.json;
  }
  return {
    folder,
    run,
    refused: async (why: RegExp, ...words: string[]) => t.rejects(run(...words), why),
    key: (name: string | number) => ["--evm-key-file", join(folder, `${name}`)],
    /** Sends what the command prints, and returns how many calls that were. */
    async own(side, ...words: string[]): Promise<number> {
      const { calls } = await run("owner", ...words);
      for (const { to, data } of calls) t.equal(await side.send(side.owner, data, to), "ok");
      return calls.length;
    },
  };
}

t.test("CU66, CU67: a venue moves from the first contract, and each withdrawal under way is paid once", { skip }, async (t) => {
  const { run, refused, key, own } = commandsIn(t);
  const venue = await openVenue(anvil, { version: 1 });
  await venue.credit(ANN, 5_000n * USD);
  const next = await deploy(anvil, { predecessor: venue });
  const both = ["--contract", venue.contract, "--successor", next.contract];
  await refused(/--movers/, "owner", "move", ...both);
  await refused(/new key/, "owner", "move", ...both, "--movers", venue.witnesses[0].address);
  await refused(/deposits are closed/, "move", "sign", ...both, ...key(1));
  t.same([await own(venue, "move", ...both, "--movers", signersOf([9])[0].address), await own(venue, "move", ...both)], [1, 0]);
  const [paid, waiting] = [10n, 20n].map((dollars) => venue.withdraw(ANN, TO, dollars * USD));
  for (const record of [paid, waiting]) await venue.request(record);
  await venue.advance(TERMS.changeDelayMs);
  await venue.send(venue.relayer, payCall(paid.id));
  await venue.deposit(ANN, 50n * USD);
  await own(venue, "move", ...both);
  t.same([await venue.deposit(ANN, 50n * USD), await venue.request(waiting)], ["BelowMinimum", "NoQuorum"]);
  const { signature, amount } = await run("move", "sign", ...both, ...key(9));
  await venue.mint(venue.contract, 1n);
  const send = ["move", "send", ...both, ...key("gas"), "--signatures", signature];
  await refused(/another recipient or amount/, ...send);
  t.match(await run(...send, "--amount", amount), { stage: "delayed" });
  await venue.advance(TERMS.payDelayMs);
  t.same([await run(...send), await own(venue, "move", ...both), await own(venue, "move", ...both)], [{ stage: "paid" }, 2, 0]);
  await t.rejects(draftWindDown(venue.chain.ledger, venue.evm), /--contract/);
  const draft = await draftWindDown(venue.chain.ledger, venue.evm, { contract: next.contract });
  t.same([draft.file.total, draft.unexplained], [5_140n * USD, 0n], "a chain that has died before the move could wind down now");
  await venue.finalize();
  await venue.witness("report");
  t.equal(venue.plan({ contract: next.contract }), undefined);
  await next.deposit(ANN, 5n * USD);
  await venue.settle();
  t.equal(await next.wallet.balanceOf(TO), 30n * USD);
  t.hasStrict(await venue.audit(), {
    booksAgree: true,
    surplus: 0n,
    chain: { openCount: 0, alarms: 0 },
    contract: { balance: 5_125n * USD },
  });
});

t.test("CU63, CU64, CU65: a plain transfer is returned once, also after a cover and a move, and a deposit never", { skip }, async (t) => {
  const { run, refused, key, own } = commandsIn(t);
  const old = await deploy(anvil);
  const { evm, customer: from } = old;
  const next = await deploy(anvil, { predecessor: old });
  const deposit = await old.wallet.deposit({ from, account: ANN, amount: 5n * USD });
  const hash = await ask(evm, "eth_sendTransaction", {
    from,
    to: old.token,
    data: calldataOf("transfer(address,uint256)", old.contract, 40n * USD),
  });
  await untilMined(evm, hash);
  await refused(/not finalized/, "return", "sign", hash, "--contract", old.contract, ...key(1));
  await old.mint(old.owner, 3n * USD);
  await own(old, "cover", "2.5", "--contract", old.contract);
  for (const waitMs of [0, EXIT_DELAY_MS, 0]) {
    if (waitMs > 0) await old.advance(waitMs);
    await own(old, "move", "--contract", old.contract, "--successor", next.contract);
  }
  const at = ["--contract", next.contract];
  await refused(/no plain transfer/, "return", "sign", deposit.transaction, ...at, ...key(1));
  await refused(/does not list/, "return", "sign", hash, ...at, ...key(9));
  const signatures = [];
  for (const number of [1, 2, 3]) {
    signatures.push((await run("return", "sign", hash, ...at, ...key(number))).signature);
    await next.deposit(ANN, 5n * USD);
  }
  const send = ["return", "send", hash, ...at, ...key("gas")];
  await refused(/Signature 1/, ...send, "--signatures", "nonsense");
  await run(...send, "--signatures", signatures.join());
  await next.advance(TERMS.payDelayMs);
  t.same([await run(...send), await run(...send)], Array(2).fill({ stage: "paid" }));
  t.same([await next.wallet.balanceOf(from), (await next.reader.summary()).balance], [2n * FUNDS - 20n * USD, 22_500_000n]);
});

const replaying = ({ chain }) => ({ replayTo: async (height, onState) => chain.ledgerAt(height, onState) });

t.test("CU120, CU121: a thief who deposits each forged payment again costs a wind-down two daily limits", { skip }, async (t) => {
  for (const moduleVersion of [2, 3]) {
    const venue = await openVenue(anvil, { moduleVersion });
    const { ledger } = venue.chain;
    const [thief, limit] = [idOf("thief"), TERMS.dailyLimit];
    await venue.credit(ANN, 5_000n * USD);
    const { height } = ledger;
    const ids = ["a", "b", "c", "d", "e"].map(idOf);
    for (const id of ids) await venue.request({ ...(await venue.reader.summary()), id, to: venue.customer, amount: limit });
    await venue.advance(TERMS.payDelayMs);
    for (const id of ids) {
      if (id !== ids[0]) await venue.deposit(thief, limit);
      await venue.send(venue.relayer, payCall(id));
    }
    const shortfallOf = ({ file, summary }) => (file.total - summary.balance) / USD;
    const unapplied = await draftWindDown(ledger, venue.evm);
    t.same([shortfallOf(unapplied), unapplied.caveats.withheld.map(({ entry }) => entry)], [2_000n, [6, 8, 10]]);
    await venue.finalize();
    await venue.witness("report");
    t.equal(shortfallOf(await draftWindDown(ledger, venue.evm)), 2_000n);
    if (moduleVersion === 3) continue;
    venue.chain.send(thief, [operation("transfer", { account: ANN, asset: 1, amount: 3n * limit })]);
    const named = Number(/--height (\d+)/.exec(await draftWindDown(ledger, venue.evm, replaying(venue)).catch(String))[1]);
    t.ok(named >= height);
    t.ok(shortfallOf(await draftWindDown(ledger, venue.evm, { acceptShortfall: true })) > 2_000n);
    t.equal(shortfallOf(await draftWindDown(venue.chain.ledgerAt(named), venue.evm)), 2_000n);
  }
});

t.test("CU121: after a false entry, the draft names the block before it", { skip }, async (t) => {
  const venue = await openVenue(anvil);
  await venue.credit(ANN, 50n * USD);
  await t.rejects(draftWithoutTrustee(venue.chain.ledger, venue.evm), { code: "badInput", message: ANN }, "CU141");
  await t.rejects(draftWindDown(venue.chain.ledger, venue.evm, { trustee: venue.token }), /trustee cannot be/);
  const heights = [];
  for (const amount of [7n * USD, 8n * USD]) {
    const { count, logHash } = await venue.client.status();
    const entries = [{ kind: "deposit", subject: ANN, amount, address: TO }];
    for (const { address } of venue.witnesses.slice(0, 3)) await clientOn(venue.chain, idOf(address)).report({ count, logHash, entries });
    heights.push(venue.chain.ledger.height - 1);
  }
  await t.rejects(draftWindDown(venue.chain.ledger, venue.evm, { acceptShortfall: true }), /no usable earlier state/);
  await t.rejects(draftWindDown(venue.chain.ledger, venue.evm, replaying(venue)), { code: "otherLog", message: `--height ${heights[0]},` });
  t.equal((await draftWindDown(venue.chain.ledgerAt(heights[0]), venue.evm)).file.total, 150n * USD);
});

/** Runs a validator, on whose chain a customer deposits 100, sets its exit address, and withdraws 10 and 20. Only the 10 are paid.
 *  It also pays 0.5 to an account without an exit address. */
async function deadChainOf(t, side, folder: string, { hasLies = false } = {}) {
  const section = `{ evmChainId: ${side.deployment.evmChainId}, contract: "${side.contract}", witnesses: ["${side.witnesses[0].address}"], dailyLimit: 1000 }`;
  writeFileSync(join(folder, "venue.yaml"), `validators: 1\nchain: { heartbeat: 200ms }\ncustody: ${section}\n`);
  const { directory, chainId } = await initNetwork(join(folder, "net"), { venue: join(folder, "venue.yaml") });
  const home = join(directory, "127.0.0.1", "v0");
  const config = join(home, "config.json");
  const read = (...path: string[]) => readFileSync(join(...path), "utf8").trim();
  addToJson(config, { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { port: 0 } });
  const node = await startLocal(t, config, { modules: MODULES, passphrase: read(home, "passphrase") });
  const clientOf = (account) => createNativeClient({ url: node.rpcUrl, chainId, account, deadlineMs: 120_000 }).use(custody);
  const client = clientOf(generateSeed());
  await side.deposit(client.account, 100n * USD);
  const page = await side.reader.entries({ after: 0, max: 1, at: "latest" });
  const witness = clientOf(read(directory, "witness-1", "account.seed"));
  await witness.custody.report({ ...page, count: 0 });
  await client.custody.setExit(EXIT);
  const seed = generateSeed();
  await client.pay({ to: clientOf(seed).account, amount: "0.5", open: true });
  writeFileSync(join(folder, "payee.seed"), Buffer.from(seed).toString("hex"));
  const { height } = await client.custody.status();
  const { id } = await client.custody.withdraw({ to: TO, amount: "10" });
  await client.custody.withdraw({ to: TO, amount: "20" });
  for (const amount of hasLies ? [7n * USD, 8n * USD] : []) {
    const { count, logHash } = await client.custody.status();
    await witness.custody.report({ count, logHash, entries: [{ kind: "deposit", subject: ANN, amount, address: TO }] });
  }
  await node.stop();
  await side.request({ id, to: TO, amount: 10n * USD, count: 1, logHash: page.entries[0].logHash });
  await side.advance(TERMS.payDelayMs);
  await side.send(side.relayer, payCall(id));
  rmSync(join(home, "passphrase"));
  return { config, data: resolve(home, JSON.parse(read(config)).dataDirectory), height, account: client.account };
}

t.test("CU68, CU69, CU72: with all validators gone, a backup gives the owner's root, and each claim is paid", { skip }, async (t) => {
  const { folder, run, refused, key, own } = commandsIn(t);
  const side = await deploy(anvil, { witnessCount: 1 });
  const { config, data, height, account } = await deadChainOf(t, side, folder);
  const [stale, file, backup, restored] = ["stale.json", "claims.json", "backup", "restored"].map((name) => join(folder, name));
  const windDown = ["wind-down", "--config", config];
  t.hasStrict(await run(...windDown, "--height", `${height}`, "--out", stale), { height, total: "90", shortfall: "0" });
  await refused(/trustee cannot be/, ...windDown, "--trustee", side.contract);
  await refused(/ends at height/, ...windDown, "--height", "999999");
  await side.deposit(ANN, 7n * USD);
  await refused(/log has changed/, "owner", "wind-down", stale);
  const drafted = await run(...windDown, "--out", file);
  t.hasStrict(drafted, { total: "97", toTrustee: "0", shortfall: "0", proposal: "none" });
  await own(side, "wind-down", file);

  await runSealstone("store", "backup", data, backup);
  await runSealstone("store", "restore", backup, restored);
  const copy = join(folder, "copy.json");
  writeFileSync(
    copy,
    JSON.stringify({
      genesis: resolve(config, "..", JSON.parse(readFileSync(config, "utf8")).genesis),
      dataDirectory: restored,
      keyFile: "none",
      rpc: { port: 0 },
      listen: ["/ip4/127.0.0.1/tcp/0"],
    }),
  );
  t.same(await run("wind-down", "--config", copy), { ...drafted, proposal: "same" });
  await refused(/other claims/, ...windDown, "--height", `${height}`);

  writeFileSync(file, `\ufeff${readFileSync(file, "utf8")}`, "utf16le");
  t.match(await run("claim", file, "--for", account, ...key("gas")), { claims: [{ stage: "delayed", amount: /^87\.4/ }] });
  await side.advance(EXIT_DELAY_MS);
  await side.setBlacklisted(side.owner, true);
  await refused(/could not be paid/, "claim", file, "--for", "all", ...key("gas"));
  t.same([(await side.wallet.balanceOf(EXIT)) / USD, await side.wallet.balanceOf(side.customer)], [87n, FUNDS - 100n * USD]);
  await side.setBlacklisted(side.owner, false);
  await run("claim", file, "--for", side.owner, ...key("gas"));
  const toKeys = BigInt(Math.round(Number(drafted.toKeys) * 1e6));
  t.equal((await side.reader.summary()).balance, toKeys, "CU140: the owner gets nothing of the payee and of the fee account");
  await run("claim", file, "--seed-file", join(folder, "payee.seed"), "--to", THIRD, ...key("gas"));
  t.equal(await side.wallet.balanceOf(THIRD), USD / 2n);
  t.equal((await side.reader.summary()).balance, toKeys - USD / 2n);
});

t.test("CU121: the command replays a node's data to name the last usable block, also for a later --height", { skip }, async (t) => {
  const { folder, run, refused } = commandsIn(t);
  const { config } = await deadChainOf(t, await deploy(anvil, { witnessCount: 1 }), folder, { hasLies: true });
  const windDown = ["wind-down", "--config", config];
  const height = Number(/--height (\d+),/.exec(await run(...windDown).catch(String))[1]);
  t.hasStrict(await run(...windDown, "--height", `${height}`), { total: "90", shortfall: "0" });
  await refused(new RegExp(`--height ${height},`), ...windDown, "--height", `${height + 1}`);
});
