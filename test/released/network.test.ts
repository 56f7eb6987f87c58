/** A network of an earlier release, opened by this one: every block and root is the same, and the chain goes on. Two heights later it gets markets (X8). The
 *  validators are real processes with the keys, genesis and stores that the release wrote, and its configurations but for the markets. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { submitAndFollow } from "../../client/follow.ts";
import { createRpc, type HistoryTransaction } from "../../client/index.ts";
import { accountFromSeed } from "../../client/keys.ts";
import { signOpen } from "../../client/open.ts";
import { marketsToJson } from "../../node/config/genesis_file.ts";
import { inspectStore } from "../../storage/inspection.ts";
import { assert } from "../../types/assert.ts";
import { Height } from "../../types/ids.ts";
import { encodeMarketOperation } from "../../types/markets/market_operation.ts";
import { DEFAULT_MARKET_FIGURES } from "../../types/markets/parameters.ts";
import { type Ended, runValidatorScript } from "../node/validator_script.ts";
import { FEE_ASSET, type FundedAccount, openRelease, RELEASED_PASSPHRASE, type Recorded } from "./released_network.ts";
import { paySealed } from "./sealed_payment.ts";

t.setTimeout(240_000);

const VALIDATORS = ["v0", "v1", "v2", "v3"] as const;
const BLOCK_DEADLINE_MS = 60_000;

interface Ready {
  readonly rpc: string;
  readonly height: number;
}

t.test("X8: release 35ac78c: its network opens with equal roots, goes on for a program of its users, and gets markets", async (t) => {
  const { directory, recorded, accounts } = await openRelease(t);
  const fromHeight = recorded.finalHeight + 2;
  for (const name of VALIDATORS) giveMarkets(join(directory, name, "config.json"), { fromHeight, venue: accounts[0] as FundedAccount });
  const { ready, stop } = await startAll(t, directory);
  for (const [index, { rpc, height }] of ready.entries()) await checkChain(t, { name: VALIDATORS[index] ?? "", rpc, height, recorded });
  const [payer, payee] = accounts;
  const baseUrl = ready[0]?.rpc;
  assert(payer !== undefined && payee !== undefined && baseUrl !== undefined, "the network has funded accounts, and validator 0 serves");
  // The program waits for half a minute; the links need some of that on a busy machine.
  await blockAt(baseUrl, recorded.finalHeight + 1);
  const sealed = await paySealed({ baseUrl, chainId: recorded.chainId, seed: payer.seed, to: payee.id, amount: 9n });
  t.match(sealed, { type: "executed", status: { code: 0 } });
  assert(typeof sealed !== "string" && sealed.type === "executed", "it is final");
  const { height } = sealed.status;
  t.ok(height > recorded.finalHeight, `height ${height} lies above the last one of the release`);
  const rows = await Promise.all(ready.map(({ rpc }) => blockAt(rpc, height)));
  t.match(rows[0], { stateRoot: /^[0-9a-f]{64}$/ });
  for (const row of rows) t.same(row, rows[0], "all agree on the new block and its root");
  await checkHistory(t, { baseUrl, accounts, height, recorded });
  await checkMarkets(t, { baseUrl, recorded, fromHeight, trader: payee });
  for (const { code, errors } of await stop()) t.equal(code, 0, code === 0 ? "ends in order" : errors);
  for (const name of VALIDATORS) {
    const store = join(directory, name, "data");
    t.match(readFileSync(join(store, "identity"), "utf8"), /^sealstone store format 5\n/, `E39: the store of ${name} is of our format`);
    const { oldestHeight, repairs } = inspectStore(store, { checksAll: true });
    t.strictSame({ oldestHeight, repairs }, { oldestHeight: 1, repairs: [] });
  }
});

function giveMarkets(file: string, { fromHeight, venue }: { readonly fromHeight: number; readonly venue: FundedAccount }): void {
  const markets = { fromHeight, ...marketsToJson({ venue: venue.id, subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES }) };
  writeFileSync(file, JSON.stringify({ ...(JSON.parse(readFileSync(file, "utf8")) as object), markets }));
}

/** The chain knows their operations now, and all validators execute them alike. */
async function checkMarkets(
  t: Test,
  given: { readonly baseUrl: string; readonly recorded: Recorded; readonly fromHeight: number; readonly trader: FundedAccount },
): Promise<void> {
  const { baseUrl, recorded, fromHeight, trader } = given;
  await blockAt(baseUrl, fromHeight);
  const rpc = createRpc({ baseUrl, deadlineMs: 10_000 });
  const own = await rpc.account({ account: trader.id, asset: FEE_ASSET });
  const account = accountFromSeed(trader.seed);
  assert(own.ok && account !== undefined, "the trader has an account");
  const { base, used } = own.value.nonces ?? { base: 0, used: [] };
  const signed = signOpen({
    account,
    chainId: recorded.chainId,
    nonce: (used.at(-1) ?? base - 1) + 1,
    feeMax: 100n,
    expiryHeight: Height.of(fromHeight + 500),
    operations: [encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 })],
  });
  assert(signed.ok, "an operation on markets can be signed");
  const result = await submitAndFollow(rpc, signed.transaction, { deadlineMs: 30_000, pauseMsMin: 50, pauseMsMax: 1_000 });
  t.match(result, { type: "executed", status: { code: 0 } }, "a subaccount is opened");
  const status = await statusOnceAllReported(baseUrl);
  t.match(status, { markets: { fromHeight, parametersHash: /^[0-9a-f]{64}$/ } });
  for (const { markets } of status.peers) t.same(markets, status.markets, "the others say the same");
  t.same(status.otherMarkets, []);
}

interface MarketsStatus {
  readonly markets: unknown;
  readonly otherMarkets: unknown;
  readonly peers: readonly { readonly markets?: unknown }[];
}

async function statusOnceAllReported(baseUrl: string): Promise<MarketsStatus> {
  for (;;) {
    const status = (await (await fetch(`${baseUrl}/v1/status`)).json()) as MarketsStatus;
    if (status.peers.filter(({ markets }) => markets !== undefined).length === VALIDATORS.length - 1) return status;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

/** Made from the release's blocks and from the new ones, sealed transactions and bundles included. */
async function checkHistory(
  t: Test,
  given: {
    readonly baseUrl: string;
    readonly accounts: readonly FundedAccount[];
    readonly height: number;
    readonly recorded: Recorded;
  },
): Promise<void> {
  const { baseUrl, accounts, height, recorded } = given;
  const [payer, payee] = accounts.map(({ id }) => id);
  assert(payee !== undefined, "the network has funded accounts");
  const rpc = createRpc({ baseUrl, deadlineMs: 10_000 });
  const pages: HistoryTransaction[] = [];
  for (let before: string | undefined, isWhole = false; !isWhole;) {
    const page = await rpc.history({ account: payee, before, count: 7 });
    assert(page.ok, "the node keeps a history");
    if (page.value.toHeight < height) {
      await new Promise((resolve) => setTimeout(resolve, 50));
      continue;
    }
    pages.push(...page.value.transactions);
    before = page.value.next;
    isWhole = before === undefined;
  }
  const transfer = { kind: "transfer", asset: FEE_ASSET, account: payee, amount: 9n, codeName: "ok" };
  t.match(
    pages[0],
    { sender: payer, height, lane: "sealed", code: 0, operations: [transfer], operationCount: 1 },
    "what was sealed can be read",
  );
  const old = pages.filter((each) => each.height <= recorded.finalHeight);
  const places = pages.map((each) => each.height * 2 ** 16 + each.index);
  t.same(
    places,
    [...new Set(places)].sort((left, right) => right - left),
    "the newest first, each once",
  );
  t.ok(old.length > 0, `${old.length} transactions of the release`);
  const lanes = new Set<string>();
  for (const { id } of accounts) {
    const page = await rpc.history({ account: id, count: 100 });
    for (const each of page.ok ? page.value.transactions : [])
      if (each.operations !== undefined && each.height <= recorded.finalHeight) lanes.add(each.lane);
  }
  t.same([...lanes].sort(), ["bundle", "open", "sealed"], "whatever lane they stand in, they can be read");
}

/** Starts all nodes; `stop` ends them in order and resolves with how each ended. */
async function startAll(t: Test, directory: string): Promise<{ readonly ready: readonly Ready[]; stop(): Promise<readonly Ended[]> }> {
  const passphrase = join(directory, "passphrase");
  writeFileSync(passphrase, RELEASED_PASSPHRASE);
  const ending = Promise.withResolvers<void>();
  t.teardown(() => ending.resolve());
  const runs = VALIDATORS.map((name) => {
    const isReady = Promise.withResolvers<Ready>();
    const ended = runValidatorScript(
      ["--config", join(directory, name, "config.json"), "--passphrase-file", passphrase],
      async (line, stop) => {
        isReady.resolve(JSON.parse(line) as Ready);
        await ending.promise;
        stop();
      },
    );
    ended.then(({ code, errors }) => isReady.reject(new Error(`${name} ended with exit code ${code}: ${errors}`)));
    return { ready: isReady.promise, ended };
  });
  const stop = (): Promise<readonly Ended[]> => {
    ending.resolve();
    return Promise.all(runs.map(({ ended }) => ended));
  };
  return { ready: await Promise.all(runs.map(({ ready }) => ready)), stop };
}

async function checkChain(
  t: Test,
  { name, rpc, height, recorded }: Ready & { readonly name: string; readonly recorded: Recorded },
): Promise<void> {
  const { chainId, finalHeight, blocks, sealingKey, accounts } = recorded;
  t.ok(height >= finalHeight, `${name} starts at the release's last height`);
  t.match(await jsonAt(`${rpc}/v1/status`), { chainId });
  t.match(await jsonAt(`${rpc}/v1/blocks?from=1&count=${finalHeight}`), { blocks }, `${name}: each block and each root`);
  t.match(await jsonAt(`${rpc}/v1/sealing`), { keyId: sealingKey });
  const { receipts } = (await jsonAt(`${rpc}/v1/blocks/${finalHeight}`)) as { receipts: readonly { hash: string }[] };
  for (const { hash } of receipts.slice(0, 3)) {
    t.match(
      await jsonAt(`${rpc}/v1/transactions/${hash}`),
      { status: "final", height: finalHeight },
      `I3: ${name}: a transaction by its hash`,
    );
  }
  const shown = await Promise.all(accounts.map(({ account }) => jsonAt(`${rpc}/v1/accounts/${account}?asset=${FEE_ASSET}`)));
  t.match(shown, accounts, `${name}: what each account holds`);
  // A list in a pattern matches every longer one.
  const usedOf = (account: unknown): unknown => (account as { readonly nonces?: { readonly used: unknown } }).nonces?.used;
  t.strictSame(shown.map(usedOf), accounts.map(usedOf), `${name}: and the nonces that it has used`);
}

async function blockAt(rpc: string, height: number): Promise<object> {
  const endMs = performance.now() + BLOCK_DEADLINE_MS;
  for (;;) {
    const { blocks } = (await jsonAt(`${rpc}/v1/blocks?from=${height}&count=1`)) as { blocks: { hash: string; stateRoot?: string }[] };
    const [block] = blocks;
    if (block?.stateRoot !== undefined) return { hash: block.hash, stateRoot: block.stateRoot };
    if (performance.now() > endMs) throw new Error(`${rpc} does not execute height ${height}`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

async function jsonAt(url: string): Promise<unknown> {
  return (await fetch(url)).json();
}
