/** Predicts the results of final blocks without the validators' applications: by the ledger model, or by rules NA1 and NA2 for the null
 *  application. DM8 is the exception. */

import { bodyRootOf, sha256 } from "../../crypto/hashes.ts";
import { finalityOf } from "../../crypto/planned_finality.ts";
import { LEDGER_LIMITS } from "../../ledger/limits.ts";
import { TRANSACTION_KINDS } from "../../types/application.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ChainId, TransactionHash } from "../../types/ids.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { withReplaced } from "../modules/application/replaced.ts";
import { hasMovingPrices, hasPrivileged, isCombined, needsLegacy, readsValidators } from "../modules/declared.ts";
import { LedgerModel } from "./ledger_model.ts";
import type { ModelReceipt } from "./ledger_model_records.ts";
import { type AuditedRun, firstDefined, type ModelHooks } from "./module_model.ts";
import { type AuditedGroup, type AuditedTransaction, KEYGEN_RECEIPT, type Predictor } from "./prediction.ts";
import { ReplayPredictor } from "./replay_predictor.ts";

export function createPredictor(genesis: Genesis, given: readonly ModelHooks[], run: AuditedRun): Predictor {
  const modules = withReplaced(run.scenario, given);
  const { chainId } = run.cluster;
  if (genesis.application === "null") return nullPredictor(chainId, NULL_TAGS[finalityOf(genesis)]);
  if (
    run.scenario.bridge !== undefined ||
    [isCombined, needsLegacy, hasMovingPrices, hasPrivileged, readsValidators].some((test) => test(run.scenario, modules))
  )
    return new ReplayPredictor(genesis, modules, run);
  return ledgerPredictor(new LedgerModel({ genesis, chainId, limits: LEDGER_LIMITS, modules, run }));
}

function ledgerPredictor(model: LedgerModel): Predictor {
  return {
    model,
    get height() {
      return model.height;
    },
    execute({ header, transactions: inBlock, built, bundle = [] }, turns = []) {
      const lane = turns.map((id) => inBlock.find(({ hash }) => hash === id) as AuditedTransaction);
      const transactions = [...lane, ...inBlock.slice(lane.length)];
      const payloads = transactions.flatMap(({ payload }) => (payload === undefined ? [] : [payload]));
      const sealed = transactions.flatMap((transaction) => transaction.sealed ?? []);
      const groups = bundle.map((group) => group.payloads);
      const inLane = transactions.filter((each) => each.sealed !== undefined);
      const open = transactions.filter((each) => each.sealed === undefined);
      const inLedger = open.filter(({ payload, bytes }) => payload !== undefined || bytes[0] === TRANSACTION_KINDS.report);
      const receipts = new Map<TransactionHash, ModelReceipt>();
      const receiptsOf = (some: readonly AuditedTransaction[]) => some.map(({ hash }) => receipts.get(hash) as ModelReceipt);
      function complete(ran: readonly ModelReceipt[]): readonly ModelReceipt[] {
        const run = ran.values();
        let all: readonly ModelReceipt[] = open.map(({ isKeygen }) =>
          isKeygen === true ? KEYGEN_RECEIPT : (run.next().value as ModelReceipt),
        );
        for (const each of model.modules) all = each.completeReceipts?.({ header, transactions: open }, all) ?? all;
        for (const [at, { hash }] of open.entries()) receipts.set(hash, all[at] as ModelReceipt);
        return receiptsOf(inLedger);
      }
      const hashesOf = (some: readonly AuditedTransaction[]) => some.map(({ hash }) => hash);
      const hashes = { lane: hashesOf(inLane), groups: bundle.map((group) => group.hashes), open: hashesOf(inLedger) };
      const ran = model.execute({
        ...header,
        payloads,
        sealed,
        built,
        bundle: groups,
        hashes,
        hashOf: hashesByOperations(inBlock, bundle),
        complete,
      });
      for (const [at, { hash }] of inLane.entries()) receipts.set(hash, ran[at] as ModelReceipt);
      const error = firstDefined(model.modules, (each) => each.findError?.());
      return {
        receipts: receiptsOf(inBlock),
        groups: model.groups,
        paid: model.paid,
        error: error && `At height ${header.height}, ${error}.`,
      };
    },
    root: () => model.root(),
    validate: (given) => (given === undefined ? 0 : model.validate(given)),
  };
}

function hashesByOperations(
  transactions: readonly AuditedTransaction[],
  bundle: readonly AuditedGroup[],
): Map<readonly Operation[], string> {
  const hashOf = new Map<readonly Operation[], string>();
  for (const { hash, payload, sealed } of transactions) {
    const operations = payload?.operations ?? sealed?.content;
    if (typeof operations === "object") hashOf.set(operations, hash);
  }
  for (const { hashes, payloads = [] } of bundle)
    for (const [at, { operations }] of payloads.entries()) hashOf.set(operations, hashes[at] ?? "");
  return hashOf;
}

const NULL_TAGS = { standard: asciiBytes("sealstone null application/1"), fast: asciiBytes("sealstone null application, fast/1") };
const NULL_RECEIPT: ModelReceipt = { code: 0, operationCodes: [0] };

function nullPredictor(chainId: ChainId, tag: Uint8Array): Predictor {
  let root = sha256(concatBytes([tag, fromHex(chainId)]));
  let height = 0;
  return {
    model: undefined,
    get height() {
      return height;
    },
    execute({ header, transactions }) {
      const numbers = new DataView(new ArrayBuffer(16));
      numbers.setBigUint64(0, BigInt(header.height), true);
      numbers.setBigUint64(8, BigInt(header.timeMs), true);
      const bodyRoot = fromHex(bodyRootOf(transactions.map(({ hash }) => hash)));
      root = sha256(concatBytes([tag, root, new Uint8Array(numbers.buffer), bodyRoot]));
      height = header.height;
      return { receipts: transactions.map(() => NULL_RECEIPT), groups: [], paid: 0n, error: undefined };
    },
    root: () => toHex(root),
    validate: () => 0,
  };
}
