/** Checks a ledger after each block: its prices are the model's, no fee exceeds its offer, and no offer is refused that FE3 or FE4
 *  accepts. Fees and use are computed from the transactions and their result codes. Only the gas of hooks and handlers, and the part
 *  that other shards have run, is taken from the ledger. */

import { FEE_ASSET } from "../../../chaos/workload/genesis.ts";
import type { TestOracle, TestOracleContext } from "../../../chaos/workload/module_model.ts";
import { readTransaction } from "../../../chaos/workload/transaction_bytes.ts";
import type { TariffReading } from "../../../ledger/fees/tariff.ts";
import type { Ledger } from "../../../ledger/ledger.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction, TransactionReceipt } from "../../../types/application.ts";
import { gasOfOperations, weightsOf } from "../../../types/fees/gas.ts";
import { FEE_DIMENSIONS, type PerDimension, perDimension } from "../../../types/fees/prices.ts";
import type { AccountId } from "../../../types/ids.ts";
import { decodeContent } from "../../../types/sealing/envelope.ts";
import { TRANSACTION_CODES as CODES } from "../../../types/transactions/result_codes.ts";
import { OPERATION_KINDS } from "../../../types/transactions/transaction.ts";
import { rent } from "../../rent/api.ts";
import { PriceModel } from "./model.ts";

interface Charge {
  readonly transaction: ParsedTransaction;
  readonly receipt: TransactionReceipt;
  readonly offer: number;
  /** FE4: of a sealed transaction, its gas limit, or the gas of its content if that is more and has run. */
  readonly gas: number;
  /** At the block's prices. */
  readonly cost: number;
  readonly paid: number;
}

/** The codes of an invalid envelope, for which no fee is charged (L4). */
const UNCHARGED: ReadonlySet<number> = new Set([
  CODES.wrongChain,
  CODES.expired,
  CODES.feeTooLow,
  CODES.unknownSender,
  CODES.nonceTooOld,
  CODES.nonceReplayed,
  CODES.nonceTooFar,
  CODES.insufficientForFee,
  CODES.feeOverflow,
]);

const costOf = (prices: PerDimension, { transaction, gas }: Pick<Charge, "transaction" | "gas">): number =>
  prices.transaction + prices.gas * gas + (transaction.sealed === undefined ? 0 : prices.sealed);

export function createTestOracle({ ledger }: Pick<TestOracleContext, "ledger">): TestOracle {
  const first = ledger.query("tariff");
  let model = first && new PriceModel(first);
  let timeMs = ledger.query("timeMs");
  const findDebitError = createDebitCheck(ledger);
  return {
    follow(block, result) {
      const tariff = ledger.query("tariff");
      const elapsedMs = block.timeMs - timeMs;
      timeMs = block.timeMs;
      if (tariff === undefined) return undefined;
      const charges = chargesOf(ledger, { block, result, prices: model?.prices ?? tariff.floors });
      // The model begins anew with each plan.
      if (model === undefined || !model.hasTermsOf(tariff)) {
        model = new PriceModel(tariff);
        return findDebitError(charges, { isExact: false });
      }
      const error = findRefusalError(charges, model) ?? findDebitError(charges, { isExact: true });
      const hookGas = Math.min(tariff.use.hookGas, Math.floor((model.targets.gas * elapsedMs) / 2));
      const use = useOf(charges, { hookGas: tariff.handlerGas, returned: block.built && model.floors });
      model.addBlock({ ...use, gas: busiestShardGasOf(ledger, use.gas) + hookGas }, elapsedMs);
      return error ?? findPriceError(model, tariff);
    },
  };
}

function chargesOf(
  ledger: Ledger,
  { block, result, prices }: { readonly block: ExecutableBlock; readonly result: ExecutionResult; readonly prices: PerDimension },
): readonly Charge[] {
  const byHash = new Map([...block.transactions, ...(block.bundle ?? []).flat()].map((each) => [each.hash, each]));
  const receipts = [...result.receipts, ...(result.bundle ?? []).flatMap((group) => (group.isIncluded ? group.receipts : []))];
  const weights = weightsOf(ledger.query("tariff")?.weights ?? [], { hasGasSlots: ledger.query("gasSchedule") !== undefined });
  const openedOf = new Map(block.opened.map((opened, at) => [block.transactions.at(at)?.hash, opened]));
  function gasOf({ hash, bytes, operationCount, sealed }: ParsedTransaction, { code }: TransactionReceipt): number {
    const opened = openedOf.get(hash);
    const content =
      opened?.ok === true && code !== CODES.gasLimitExceeded && !UNCHARGED.has(code) ? decodeContent(opened.message) : undefined;
    const slots = sealed === undefined ? readTransaction(bytes)?.payload.operations : content?.operations;
    const own = sealed === undefined ? (weights.transactions[bytes[0] as number] as number) : 0;
    return Math.max(operationCount, slots === undefined ? own : gasOfOperations(slots, weights));
  }
  return receipts.flatMap((receipt) => {
    const transaction = byHash.get(receipt.hash) as ParsedTransaction;
    const offer = Number(ledger.query("fees", transaction).offered);
    const gas = gasOf(transaction, receipt);
    const cost = costOf(prices, { transaction, gas });
    // GW15: a sealed transaction pays although its block has no work for it.
    const isUncharged = UNCHARGED.has(receipt.code) || (receipt.code === CODES.blockFull && transaction.sealed === undefined);
    const paid = isUncharged ? 0 : transaction.sealed === undefined ? Math.min(offer, cost) : offer;
    return transaction.sender === "" ? [] : [{ transaction, receipt, offer, gas, cost, paid }];
  });
}

/** FE5: `returned` are the floors in a built block. */
function useOf(
  charges: readonly Charge[],
  { hookGas, returned }: { readonly hookGas: number; readonly returned: PerDimension | undefined },
): PerDimension {
  const use = { ...perDimension(() => 0), gas: hookGas };
  for (const { transaction, gas, cost, paid } of charges) {
    const free = returned === undefined || transaction.sealed !== undefined ? 0 : costOf(returned, { transaction, gas });
    const part = paid >= cost ? 1_000 : paid <= free ? 0 : Math.floor((1_000 * (paid - free)) / (cost - free));
    use.transaction += part;
    use.gas += part * gas;
    if (transaction.sealed !== undefined) use.sealed += part;
  }
  return use;
}

/** The gas of the last block by shard, where a module spreads its work over several. */
type ShardedService = { readonly sharding?: { lastLoad(): { readonly shards: readonly number[] } } };

/** SH14: only the busiest shard's gas raises prices. The hub has all that was not routed to another one. */
function busiestShardGasOf(ledger: Ledger, gas: number): number {
  const [, ...others] = (ledger.service("markets") as ShardedService | undefined)?.sharding?.lastLoad().shards ?? [];
  const routed = others.map((each) => Math.round(1_000 * each));
  return Math.max(
    routed.reduce((left, each) => left - each, gas),
    ...routed,
  );
}

function findRefusalError(charges: readonly Charge[], { floors, prices, lowest = prices }: PriceModel): string | undefined {
  const wrong = charges.find(({ transaction, receipt, offer, gas }) => {
    return receipt.code === CODES.feeTooLow && offer >= costOf(transaction.sealed === undefined ? lowest : floors, { transaction, gas });
  });
  return wrong && `transaction ${wrong.receipt.hash} was refused although its offer of ${wrong.offer} is enough (FE3, FE4)`;
}

function findPriceError(model: PriceModel, tariff: TariffReading): string | undefined {
  const { excess, prices, lowest = tariff.lowest } = model;
  const wrong = FEE_DIMENSIONS.find(
    (each) => excess[each] !== tariff.excess[each] || prices[each] !== tariff.prices[each] || lowest[each] !== tariff.lowest[each],
  );
  const textOf = (of: Pick<TariffReading, "excess" | "prices" | "lowest">): string =>
    wrong === undefined ? "" : `${of.excess[wrong]}, ${of.prices[wrong]} and ${of.lowest[wrong]}`;
  return (
    wrong &&
    `excess, price and lowest price of "${wrong}" are ${textOf(tariff)}, and ${textOf({ excess, prices, lowest })} in the model (FE2)`
  );
}

/** Compares debits with fees, for the accounts that have only ever sent open transfers: nothing else can debit those, but
 *  rent, which renews an account that is used (CS1). */
function createDebitCheck(ledger: Ledger) {
  const debits = new Map<string, bigint | "other">();
  return (charges: readonly Charge[], { isExact }: { readonly isExact: boolean }): string | undefined => {
    if (ledger.modules.active.some(({ api }) => api.name === rent.name)) return undefined;
    for (const [sender, own] of Map.groupBy(charges, ({ transaction }) => transaction.sender)) {
      const before = debits.get(sender);
      const moved = own.map(movedBy);
      const after = ledger.query("account", { account: sender as AccountId, asset: FEE_ASSET }).record?.debitsPosted;
      const isPlain = before !== "other" && after !== undefined && !moved.includes(undefined);
      debits.set(sender, isPlain ? after : "other");
      if (!isPlain || before === undefined) continue;
      const taken = Number(moved.reduce<bigint>((rest, each) => rest - (each ?? 0n), after - before));
      const sumOf = (field: "offer" | "paid"): number => own.reduce((sum, charge) => sum + charge[field], 0);
      if (taken > sumOf("offer")) return `${sender} paid ${taken} in fees, and offered ${sumOf("offer")} (FE3)`;
      if (isExact && taken !== sumOf("paid")) return `${sender} paid ${taken} in fees, and ${sumOf("paid")} in the model (FE3)`;
    }
    return undefined;
  };
}

/** What its transfers moved of the fee asset. Undefined unless it is open and holds only transfers. */
function movedBy({ transaction, receipt }: Charge): bigint | undefined {
  const operations = transaction.sealed === undefined ? readTransaction(transaction.bytes)?.payload.operations : undefined;
  if (operations?.every(({ kind }) => kind === OPERATION_KINDS.transfer) !== true) return undefined;
  return operations.reduce(
    (sum, { asset, amount }, at) => (asset === FEE_ASSET && receipt.operationCodes[at] === 0 ? sum + amount : sum),
    0n,
  );
}
