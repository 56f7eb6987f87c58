/** What may share an account in the model (X421, X423, X424), and the switch to segregated margin (X425). It compares each pair of
 *  contracts, where the module numbers groups. The model has no collateral. */

import type { Account, Contract, Input, Model, Result } from "./store.ts";

const isCovered = ({ series }: Contract): boolean => series?.ceiling !== undefined;
const isIsolated = (contract: Contract): boolean => !isCovered(contract) && (contract.series?.perpetual ?? contract).isIsolated === true;

function mayShare(left: Contract, right: Contract): boolean {
  if (isCovered(left) || isCovered(right)) return isCovered(left) && isCovered(right);
  if (!isIsolated(left) && !isIsolated(right)) return true;
  return left.fund === right.fund && (left.series === undefined) === (right.series === undefined);
}

/** The contracts in which it has lots, orders or triggers. */
export const contractsOf = ({ store }: Model, { positions, triggers }: Account): readonly Contract[] => [
  ...positions.map(({ contract }) => contract),
  ...triggers.map(({ market }) => store.contractOf(market) as Contract),
];

export const isOtherProduct = (model: Model, account: Account, contract: Contract): boolean =>
  contractsOf(model, account).some((held) => !mayShare(held, contract));

export const holdsCovered = (model: Model, account: Account): boolean => contractsOf(model, account).some(isCovered);

/** X424: what an account's offer covers. */
export function offeredContractsOf(model: Model, account: Account): readonly Contract[] {
  const held = contractsOf(model, account);
  return held.length > 0 || account.offer === 0n || account.offeredIn === undefined ? held : [account.offeredIn];
}

export function noteGivenUp({ store, context }: Model, account: Account, contract: Contract): void {
  if (context.api.version >= 4 && account.offer > 0n) store.set(account, { offeredIn: isIsolated(contract) ? contract : undefined });
}

/** X424: names the line of backstops in which the holder of these contracts stands, and which takes them over. */
export function lineNameOf({ pool }: Pick<Account, "pool">, contracts: readonly Contract[]): string {
  const isolated = contracts.find(isIsolated);
  if (isolated === undefined) return `asset ${pool.asset}`;
  return `${isolated.series === undefined ? "perpetual" : "series"} of fund ${isolated.fund.slot}`;
}

export function segregateMargin({ store, context }: Model, { lastDayMs }: Input<"segregateMargin">): Result {
  const { timeMs } = context.block;
  if (!context.venue.isApproved()) return "notApproved";
  if (!context.changes.segregatedMargin) return "revisionTooLow";
  if (store.segregation !== undefined && store.segregation.lastDayMs <= timeMs) return "alreadySegregated";
  if (lastDayMs <= timeMs || lastDayMs - timeMs > 731 * 24 * 3_600_000) return "badLastDay";
  store.set(store, { segregation: { lastDayMs: BigInt(lastDayMs) } });
  context.emit.marginSegregated({ lastDayMs });
  return "ok";
}
