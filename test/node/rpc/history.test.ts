/** Pages of an account's history, as a fake node's index gives the places. */

import t from "tap";
import { accountFromSeed, placeOrder, quoteLayer, setAgent, signOpen, transfer } from "../../../client/index.ts";
import { accountsOf, createContents } from "../../../node/history/contents.ts";
import { startHistory } from "../../../node/history/indexer.ts";
import type { NodeCore, StoredBlock } from "../../../node/rpc/core.ts";
import type { TransactionLocation } from "../../../storage/interface.ts";
import type { AccountId, ChainId } from "../../../types/ids.ts";
import { Height } from "../../../types/ids.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { findError } from "./described.ts";
import { appOf, BLOCK_HASH, call, fakeCore, HASH, hex, isFailure, judges } from "./fake_core.ts";

const sender = accountFromSeed(new Uint8Array(32).fill(7));
const [payee, other] = [hex("0a") as AccountId, hex("0b") as AccountId];

const PAYMENTS = [transfer({ to: other, asset: 1, amount: 3n }), transfer({ to: payee, asset: 1, amount: 4n })];

function block(operations: readonly Operation[] = PAYMENTS): StoredBlock {
  if (sender === undefined) throw new Error("a seed has 32 bytes");
  const made = signOpen({ account: sender, chainId: hex("01") as ChainId, nonce: 0, expiryHeight: Height.of(9), feeMax: 9n, operations });
  const stored = fakeCore().blockAt(Height.of(1));
  if (!made.ok || stored === undefined) throw new Error("the fake node has a block, and the payment is right");
  return { ...stored, block: { ...stored.block, transactions: [made.transaction.bytes] } };
}

judges.push(findError);
t.teardown(() => judges.pop());

t.test("GET /v1/accounts/:id/history: what names the account of each transaction, and where the next page begins", async (t) => {
  const asked: unknown[] = [];
  const find = (account: AccountId, wanted: { readonly before: TransactionLocation | undefined; readonly count: number }) => {
    asked.push([account, wanted]);
    return [{ height: Height.of(1), index: 0 }];
  };
  const app = appOf({ history: { height: Height.of(1), find }, blockAt: () => block() });
  const { body } = await call(app, `/v1/accounts/${payee}/history?count=1&before=7-12`);
  t.same(asked, [[payee, { before: { height: 7, index: 12 }, count: 1 }]]);
  const operation = { position: 1, kind: "transfer", asset: 1, account: payee, amount: "4", code: 7, codeName: "code7" };
  const transaction = { height: 1, index: 0, sender: sender?.id, lane: "open", code: 7, operationCount: 2 };
  t.match(body, { account: payee, toHeight: 1, next: "1-0", transactions: [{ ...transaction, operations: [operation] }] });
  t.match((await call(app, `/v1/accounts/${sender?.id}/history`)).body, { next: null, transactions: [{ operations: { length: 2 } }] });
});

const ORDER = { market: 1, side: "buy", price: 9_500, size: 7, id: 3 } as const;

t.test("accountsOf: prices and sizes of orders are no accounts: only agents are named in the markets", async (t) => {
  const quote = quoteLayer({ market: 1, bid: { price: 9_500, size: 7 }, number: 1 });
  const operations = [placeOrder(ORDER), quote, setAgent({ key: other, rights: "trade" })];
  const read = createContents({ chainId: hex("01") as ChainId, sealing: undefined });
  const { block: body, operation } = block(operations);
  if (operation === undefined) throw new Error("the fake node has executed its block");
  const content = read({ block: body, operation })(0);
  t.same(content && [...accountsOf(content)], [sender?.id, other]);
});

t.test("GET /v1/transactions/:hash/details: an operation on markets is told by its own fields", async (t) => {
  const place = { lane: "open", position: 0, builder: undefined, paid: 0n } as const;
  const final = { status: "final", height: Height.of(1), index: 0, place, blockHash: BLOCK_HASH, code: 7, operationCodes: [7] } as const;
  const app = appOf({ transaction: () => final, blockAt: () => block([placeOrder(ORDER)]) });
  const { body } = await call(app, `/v1/transactions/${HASH}/details`);
  t.match(body, { operations: [{ kind: "place", account: hex("00"), amount: "0", terms: { ...ORDER, mode: "limit", subaccount: 0 } }] });
});

t.test("GET /v1/transactions/:hash/details: all that a transaction says, and when it came", async (t) => {
  const place = { lane: "open", position: 0, builder: undefined, paid: 0n } as const;
  const final = { status: "final", height: Height.of(1), index: 0, place, blockHash: BLOCK_HASH, code: 7, operationCodes: [7] } as const;
  const app = appOf({ transaction: () => final, blockAt: () => block(), acceptedAtMs: () => performance.now() - 1_000 });
  const { body } = await call(app, `/v1/transactions/${HASH}/details`);
  t.match(body, {
    height: 1,
    sender: sender?.id,
    operations: [{ account: other, amount: "3" }, { account: payee }],
    times: { accepted: Number, proposed: null, final: null },
  });
  t.ok(Math.abs((body as { times: { accepted: number } }).times.accepted + 1_000 - Date.now()) < 500);
  isFailure(t, await call(appOf(), `/v1/transactions/${HASH}/details`), { status: 404, code: "notFound" });
});

t.test("GET /v1/accounts/:id/history: mistakes, and a node that keeps none", async (t) => {
  const path = `/v1/accounts/${payee}/history`;
  for (const query of ["before=7", "before=0-0", "before=", "count=0", "count=101", "count=1.5"])
    isFailure(t, await call(appOf(), `${path}?${query}`), { status: 400, code: "badRequest", message: /before must be|count must be/ });
  isFailure(t, await call(appOf(), "/v1/accounts/bob/history"), { status: 400, code: "badRequest", message: /64 lower-case hex/ });
  isFailure(t, await call(appOf(), path), { status: 404, code: "notFound", message: /keeps no history/ });
});

t.test("startHistory: a block that cannot be read holds up the history alone, and is told once", async (t) => {
  const stored = block();
  const warnings: unknown[] = [];
  const store: Pick<NodeCore, "oldestHeight"> = { oldestHeight: Height.of(1) };
  const history = startHistory({
    directory: t.testdir(),
    store: {
      ...store,
      finalHeight: Height.of(3),
      finality: () => stored.finality,
      operation: () => stored.operation,
      blockAt(height) {
        if (height === 3) throw new Error("blocks-1.log is damaged");
        return stored.block;
      },
    },
    contents: () => () => undefined,
    log: { warn: (...words: unknown[]) => void warnings.push(words) },
  });
  while (warnings.length === 0) await new Promise((resolve) => setTimeout(resolve, 10));
  t.equal(history.height, 2);
  t.match(warnings, [[{ height: 2, reason: "blocks-1.log is damaged" }, /stands still/]]);
  history.stop();
});
