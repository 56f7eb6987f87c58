/** X60: serves an event, a receipt, an open order or the terms with its Merkle path to a state root that the validators certified. */

import type { CertifiedState } from "../../../node/modules/service.ts";
import { busy, failureResponse, notFound } from "../../../node/rpc/http/errors.ts";
import type { ServedRoute } from "../../../node/rpc/http/serve.ts";
import { serveStored } from "../../../node/rpc/http/serve_stored.ts";
import { executionOrdersOf } from "../../../node/rpc/readers/execution_order.ts";
import { ask } from "../../../node/threads/ask.ts";
import { receiptAt } from "../../../storage/indexes/receipt_positions.ts";
import type { Height } from "../../../types/ids.ts";
import { marketEventProofCodec, orderProofCodec, receiptProofCodec } from "../../../types/markets/market_proof.ts";
import { marketEventRoute, orderProofRoute, receiptProofRoute } from "../../../types/markets/routes.ts";
import { MARKS_TABLES, marksProofRoute, TERMS_TABLES, termsProofRoute } from "../../../types/markets/terms_proof.ts";
import { NOT_FINAL_MESSAGE } from "../../../types/rpc/transactions.ts";
import { type EventPosition, type FastChoice, parseEventPosition } from "../../../types/rpc/values.ts";
import { typedEventJson } from "./event_json.ts";
import type { OrderName } from "./order_index.ts";
import { type MarketsView, NO_HISTORY, NO_MARKETS, servingMarkets } from "./routes.ts";
import type { CurrentMarkets, ReceiptHistory } from "./service.ts";

const NOT_YET = busy("no certified header names a state that has this yet");
const NOT_FINAL = notFound(NOT_FINAL_MESSAGE, "ask /v1/transactions/<hash> where it stands");
const RECENT_BLOCKS_MAX = 4;

export function proofRoutes(view: MarketsView): readonly ServedRoute[] {
  const serveMarkets = servingMarkets(view);
  const receiptsAt = createBlockReceipts(view);
  return [
    serveMarkets(termsProofRoute, (choice, markets) => proveTerms(markets.certified(choice))),
    serveMarkets(marksProofRoute, (choice, markets) => proveMarks(markets.certified(choice))),
    serveMarkets(marketEventRoute, ({ place, fast }, markets) => proveEvent(parseEventPosition(place), markets, { fast })),
    serveStored(view.core, receiptProofRoute, async ({ hash, waitMs = 0, account, subaccount, order: id, fast }, { req }) => {
      const { core, service } = view;
      const receipts = service?.receipts;
      if (service === undefined || receipts === undefined) return failureResponse(NO_MARKETS);
      const { history } = receipts;
      if (history === undefined) return failureResponse(NO_HISTORY);
      const status = await ask(core, "transaction", hash);
      if (status.status !== "final") return failureResponse(NOT_FINAL);
      const name = account === undefined || id === undefined ? undefined : { owner: account, number: subaccount, id };
      const [outcome] = await Promise.all([
        name && history.order(name, status.height),
        waitMs > 0 ? service.waitForProof({ height: status.height, fast, waitMs, signal: req.raw.signal }) : undefined,
      ]);
      const stored = await receiptsAt(status.height);
      const proven = await proveReceipt(status, { history, stored, certified: receipts.certified({ fast }) });
      return proven instanceof Response ? proven : { ...proven, order: name && outcome && { id: name.id, ...outcome } };
    }),
    serveMarkets(orderProofRoute, ({ id: owner, number, order: id, fast }, markets) =>
      proveOrder({ owner, number, id }, markets, { fast }),
    ),
  ];
}

const withHeader = (proof: Uint8Array, { header, certificate }: CertifiedState) => ({
  proof,
  header,
  certificate,
});

/** CL60: whole tables, so that the request names no market. */
function proveTerms(certified: ReturnType<CurrentMarkets["certified"]>) {
  if (certified === undefined) return failureResponse({ ...NOT_YET, code: "notCertified" });
  const { header, certificate, frozen, markets } = certified;
  const declared = frozen.modules && {
    symbols: frozen.modules.proveWhole(TERMS_TABLES.symbols),
    feeds: frozen.modules.proveWhole(TERMS_TABLES.feeds),
    contracts: frozen.modules.proveWhole(TERMS_TABLES.contracts),
    series: frozen.modules.proveWhole(TERMS_TABLES.series),
  };
  return { header, certificate, ...markets.proveTerms(), declared };
}

function proveMarks(certified: ReturnType<CurrentMarkets["certified"]>) {
  if (certified === undefined) return failureResponse({ ...NOT_YET, code: "notCertified" });
  const { header, certificate, frozen, markets } = certified;
  const declared = frozen.modules && {
    marks: frozen.modules.proveWhole(MARKS_TABLES.marks),
    contracts: frozen.modules.proveWhole(MARKS_TABLES.contracts),
    series: frozen.modules.proveWhole(MARKS_TABLES.series),
  };
  return { header, certificate, markets: markets.proveTerms().markets, declared };
}

async function proveEvent(place: EventPosition, markets: CurrentMarkets, choice: FastChoice) {
  const { history } = markets;
  if (history === undefined) return failureResponse(NO_HISTORY);
  const event = await history.eventAt(place);
  if (event === undefined)
    return failureResponse(notFound("this node knows no such event", `it knows heights from ${await history.first} on`));
  const certified = markets.certified(choice);
  if (certified === undefined || certified.frozen.height < place.height) return failureResponse(NOT_YET);
  const { historySiblings: stateSiblings, height } = certified.frozen;
  const proof = await history.prove(place, height + 1);
  if (proof === undefined) return failureResponse(NO_HISTORY);
  return { event: typedEventJson(event), ...withHeader(marketEventProofCodec.encode({ ...proof, stateSiblings }), certified) };
}

/** CL31: the proofs of one block are asked for together, and finding its order of execution decodes every ciphertext's envelope. */
function createBlockReceipts(view: MarketsView) {
  const recent = new Map<Height, ReturnType<typeof read>>();
  async function read(height: Height) {
    const stored = await ask(view.core, "blockAt", height);
    if (stored?.operation === undefined) return undefined;
    // The receipt is found in the orders by identity, and a column makes a new object for each read.
    const operation = { ...stored.operation, receipts: stored.operation.receipts.slice() };
    return { operation, orders: executionOrdersOf(stored.block, operation, view.core.genesis) };
  }
  return async (height: Height): ReturnType<typeof read> => {
    const reading = recent.get(height) ?? read(height);
    recent.set(height, reading);
    for (const oldest of recent.keys()) if (recent.size > RECENT_BLOCKS_MAX) recent.delete(oldest);
    let block: Awaited<typeof reading>;
    try {
      block = await reading;
      return block;
    } finally {
      // It may be executed soon.
      if (block === undefined) recent.delete(height);
    }
  };
}

interface Proving {
  readonly history: NonNullable<ReceiptHistory["history"]>;
  readonly stored: Awaited<ReturnType<ReturnType<typeof createBlockReceipts>>>;
  readonly certified: CertifiedState | undefined;
}

async function proveReceipt(status: { readonly height: Height; readonly index: number }, { history, stored, certified }: Proving) {
  if (stored === undefined) return failureResponse(NOT_FINAL);
  if (certified === undefined || certified.frozen.height < status.height) return failureResponse(NOT_YET);
  const { operation, orders } = stored;
  const receipt = receiptAt(operation, status.index);
  if (receipt === undefined || orders[0]?.includes(receipt) !== true)
    return failureResponse(notFound("the ledger does not execute messages of the protocol", "its block proves that it is final"));
  const { historySiblings: stateSiblings, height } = certified.frozen;
  const proof = await history.proveReceipt({ height: status.height, receipt, orders }, height + 1);
  if (proof !== undefined) return withHeader(receiptProofCodec.encode({ ...proof, stateSiblings }), certified);
  return failureResponse(notFound("this node cannot prove receipts of that height", `it can from height ${await history.first} on`));
}

function proveOrder(name: OrderName, markets: CurrentMarkets, choice: FastChoice) {
  const { reader } = markets;
  const certified = markets.certified(choice);
  const proof = certified?.markets.proveOrder(name);
  if (certified !== undefined && proof !== undefined) return withHeader(orderProofCodec.encode(proof), certified);
  if (reader.openOrders(name).some(({ id }) => id === name.id)) return failureResponse(NOT_YET);
  return failureResponse(notFound("no such order is open", "the end of an order is proven by its last event"));
}
