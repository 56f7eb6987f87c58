/** The handlers of the operations: who may send each, and which of them have priority (FE7). */

import { decoded, type Handlers, type Priority, type ValuesOf } from "../../../../ledger/modules/interface.ts";
import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import { AGENT_RIGHTS } from "../../../../types/markets/market_operation.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { margin } from "../api.ts";
import { runTranslated } from "../earlier/operations.ts";
import { type Call, meaningOf } from "../earlier/wire.ts";
import { PROFIT_WAIT_SECONDS, WHOLE_SHARE_PPM } from "../wire/contracts.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";
import { closeAccount, deposit, move, ownSlotOf, setBackstop, setMode, setTopUp, withdraw } from "./accounts.ts";
import type { MarginError, Outcome } from "./context.ts";
import { setTick, settleAt, settleContract } from "./delisting.ts";
import { moveExits } from "./exits.ts";
import { removeFeeTier, setFeeTier } from "./fee_tiers.ts";
import { withdrawFund } from "./fund_withdrawal.ts";
import { collectFees, giveToFund, lowerCap, openContract, setTerms } from "./listing.ts";
import { freezeProfits, setProfitWait } from "./profits.ts";
import { type Account, type Contract, MODE, type Trigger } from "./records.ts";
import { repayFromFund } from "./repayments.ts";
import type { Store } from "./store.ts";
import { type FundSale, planFundSale, planTakeover, sellFromFund, type Takeover, takeOver } from "./takeovers.ts";
import { segregateMargin } from "./transition.ts";
import { amendTrigger, cancelTrigger, placeTrigger } from "./triggers.ts";

type Name = keyof typeof margin.operations;
type Input<K extends Name> = ValuesOf<(typeof margin.operations)[K]>;
type MarginHandlers = Handlers<typeof margin>;

type Rules = { readonly [K in Name]: (input: Input<K>) => Outcome };

/** Wraps each rule: it runs on a store that is up to date, and must neither create money nor unbalance a contract (MC1, MC4). */
export function createOperations(store: Store): MarginHandlers["operations"] {
  const rules: Rules = { ...traderRules(store), ...venueRules(store) };
  const run = ({ name, input }: Call): Outcome => rules[name](input as never);
  const handlerOf = (name: Name) =>
    decoded(store.context, name, (input) => {
      store.sync();
      const outcome = runTranslated(store, { name, input } as Call, run);
      if (outcome === "ok" && !(store.isBalanced(store.contracts) && store.isBalanced(store.series.all)))
        throw new Error(`MC1, MC4: ${name} failed a check`);
      return outcome;
    });
  return Object.fromEntries(Object.keys(rules).map((name) => [name, handlerOf(name as Name)])) as MarginHandlers["operations"];
}

/** What owners, their agents, or anybody may send. */
function traderRules(store: Store) {
  const own = (subaccount: number): Account | MarginError => {
    const slot = ownSlotOf(store, subaccount);
    return slot === 0 ? "subaccountNotFound" : ownersAt(store, slot);
  };
  const ownSettled = (subaccount: number): Account | MarginError => settled(store, own(subaccount));
  const placeTriggerOrder: Rules["placeTriggerOrder"] = (input) =>
    onto(withContract(authorized(store, input, AGENT_RIGHTS.trade), store.contract(input.market)), ({ account, contract }) =>
      placeTrigger(store, account, contract, input),
    );
  return {
    deposit: (input) => deposit(store, input),
    withdraw: ({ subaccount, grains }) => onto(ownSettled(subaccount), (account) => withdraw(store, account, grains)),
    move: (input) => onto(ownSettled(input.subaccount), (account) => move(store, account, input)),
    setMode: ({ subaccount, mode }) => onto(ownSettled(subaccount), (account) => setMode(store, account, mode)),
    closeAccount: ({ subaccount }) => onto(ownSettled(subaccount), (account) => closeAccount(store, account)),
    setTopUp: (input) => onto(own(input.subaccount), (account) => setTopUp(store, account, input)),
    placeTrigger: (input) => placeTriggerOrder({ ...input, ...NO_TRIGGER_OPTIONS }),
    placeTriggerOrder,
    cancelTrigger: (input) => onto(triggerOf(store, input, AGENT_RIGHTS.cancel), (trigger) => cancelTrigger(store, trigger)),
    cancelTriggers: (input) =>
      onto(triggersOf(store, input), (triggers) => {
        for (const trigger of triggers) cancelTrigger(store, trigger);
      }),
    amendTrigger: (input) => onto(triggerOf(store, input, AGENT_RIGHTS.trade), (trigger) => amendTrigger(store, trigger, input)),
    moveExits: (input) => onto(authorized(store, input, AGENT_RIGHTS.trade), (account) => moveExits(store, account, input)),
    takeOver(input) {
      const taker = settled(store, takerOf(store, input));
      return onto(takeoverOf(store, taker, input), (takeover) => takeOver(store, takeover));
    },
    takeFromFund: (input) => onto(fundSaleOf(store, input), (sale) => sellFromFund(store, sale)),
    setBackstop: ({ subaccount, grains }) => onto(ownSettled(subaccount), (account) => setBackstop(store, account, grains)),
    giveToFund: ({ market, grains }) => onto(contractOf(store, market), (contract) => giveToFund(store, contract, grains)),
    collectFees: ({ asset }) => collectFees(store, asset),
  } satisfies Partial<Rules>;
}

/** What the venue has to announce. The guardian may do two of these at once (X64). */
function venueRules(store: Store) {
  const { venue } = store.context;
  const asVenue = (act: () => Outcome): Outcome => (venue.isApproved() ? act() : "notApproved");
  const asGuardian = (act: () => Outcome): Outcome => (venue.isGuardian() || venue.isApproved() ? act() : "notGuardian");
  return {
    openContract: (input) => asVenue(() => openContract(store, input)),
    openIsolatedContract: (input) => asVenue(() => openContract(store, { ...input, isIsolated: true })),
    segregateMargin: ({ lastDayMs }) => asVenue(() => segregateMargin(store, lastDayMs)),
    setTerms: ({ market, ...terms }) => asVenue(() => onto(contractOf(store, market), (contract) => setTerms(store, contract, terms))),
    settleContract: ({ market }) => asVenue(() => onto(contractOf(store, market), (contract) => settleContract(store, contract))),
    repayFromFund: (input) => asVenue(() => onto(contractOf(store, input.market), (contract) => repayFromFund(store, contract, input))),
    settleAt: (input) => asVenue(() => onto(contractOf(store, input.market), (contract) => settleAt(store, contract, input))),
    setTick: (input) => asVenue(() => onto(contractOf(store, input.market), (contract) => setTick(store, contract, input))),
    withdrawFund: (input) => asVenue(() => withdrawFund(store, input)),
    setProfitWait: ({ seconds }) => asVenue(() => setProfitWait(store, seconds)),
    setFeeTier: (tier) => asVenue(() => setFeeTier(store, tier)),
    removeFeeTier: ({ fromUnits }) => asVenue(() => removeFeeTier(store, fromUnits)),
    lowerCap: ({ market, capUnits }) =>
      asGuardian(() => onto(contractOf(store, market), (contract) => lowerCap(store, contract, capUnits))),
    freezeProfits: ({ seconds }) => asGuardian(() => freezeProfits(store, seconds)),
  } satisfies Partial<Rules>;
}

const contractOf = (store: Store, market: number): Contract | MarginError => store.contract(market) ?? "contractNotFound";

/** FE7: an operation holds a key only if it would succeed now, so one that would fail never displaces a real one. */
export function createPriorityReader(store: Store): NonNullable<MarginHandlers["urgent"]> {
  const inputOf = <K extends Name>(name: K, words: Uint32Array, at: number): Input<K> => {
    store.sync();
    return margin.operations[name].decode(new Uint8Array(words.buffer, words.byteOffset, words.byteLength), 4 * at) as Input<K>;
  };
  const ofGuardian = (name: "freezeProfits" | "lowerCap") => (words: Uint32Array, at: number) =>
    store.context.venue.isGuardian() ? guardianPriorityOf(store, meaningOf({ name, input: inputOf(name, words, at) } as Call)) : undefined;
  return {
    ...(store.context.changes.urgentFreezes && { freezeProfits: ofGuardian("freezeProfits"), lowerCap: ofGuardian("lowerCap") }),
    takeOver(words, at) {
      const input = inputOf("takeOver", words, at);
      const takeover = takeoverOf(store, takerOf(store, input), input);
      return typeof takeover === "string" ? undefined : { key: `${takeover.account.slot}`, rank: input.sharePpm };
    },
    cancelTrigger(words, at) {
      const trigger = triggerOf(store, inputOf("cancelTrigger", words, at), AGENT_RIGHTS.cancel);
      return typeof trigger === "string" ? undefined : { key: `trigger ${trigger.sequence}` };
    },
    cancelTriggers(words, at) {
      const triggers = triggersOf(store, inputOf("cancelTriggers", words, at));
      return typeof triggers === "string" ? undefined : { key: `trigger ${triggers[0]?.sequence}`, rank: triggers.length - 1 };
    },
  };
}

/** X64: a flood must not keep the guardian from lowering risk. Ending a freeze has no deadline. */
function guardianPriorityOf(store: Store, { name, input }: Call): Priority | undefined {
  if (name === "freezeProfits" && input.seconds > 0 && input.seconds <= PROFIT_WAIT_SECONDS.max) return { key: "freeze" };
  if (name === "lowerCap" && input.capUnits < (store.contract(input.market)?.listing.capUnits ?? 0)) return { key: `cap ${input.market}` };
  return undefined;
}

/** Runs the step unless what it works on is an error. A step that returns nothing has succeeded. */
function onto<T extends object>(subject: T | MarginError, step: (subject: T) => unknown): Outcome {
  return typeof subject === "string" ? subject : ((step(subject) as Outcome | undefined) ?? "ok");
}

/** X10: the account on which the sender may act, as its owner or as an agent. */
function authorized(
  store: Store,
  { subaccount, market }: { readonly subaccount: number; readonly market: number },
  right: number,
): Account | MarginError {
  const { markets, sender } = store.context;
  const slot = markets.authorize(sender.words, subaccount, market, right);
  if (slot < 0) return slot === -MARKET_CODES.noRight ? "noRight" : "subaccountNotFound";
  return ownersAt(store, slot);
}

/** X67: the money of a vault is not its owner's. */
function ownersAt(store: Store, slot: number): Account | MarginError {
  const account = store.accounts[slot];
  return account?.isVault ? "noRight" : (account ?? "noMarginAccount");
}

/** X76: ends the orders that a `cancelAll` has only marked, so that they keep no margin. */
function settled(store: Store, account: Account | MarginError): Account | MarginError {
  if (typeof account !== "string") store.context.markets.settleCancels(account.slot);
  return account;
}

function withContract(
  account: Account | MarginError,
  contract: Contract | undefined,
): { readonly account: Account; readonly contract: Contract } | MarginError {
  if (typeof account === "string") return account;
  if (contract === undefined) return "contractNotFound";
  return account.pool === contract.pool ? { account, contract } : "wrongAsset";
}

function triggerOf(store: Store, { subaccount, market, id }: Input<"cancelTrigger">, right: number): Trigger | MarginError {
  const account = authorized(store, { subaccount, market }, right);
  if (typeof account === "string") return account;
  return account.triggers.find((trigger) => trigger.id === id && trigger.market === market) ?? "triggerNotFound";
}

/** X342: at least one, by id. */
function triggersOf(store: Store, { subaccount, market, fromId, toId }: Input<"cancelTriggers">): readonly Trigger[] | MarginError {
  const account = authorized(store, { subaccount, market }, AGENT_RIGHTS.cancel);
  if (typeof account === "string") return account;
  const named = account.triggers.filter(
    (each) => each.id >= fromId && each.id <= toId && (market === ALL_MARKETS || market === each.market),
  );
  return named.length === 0 ? "triggerNotFound" : named;
}

function fundSaleOf(store: Store, input: Input<"takeFromFund">): FundSale | MarginError {
  const found = withContract(settled(store, authorized(store, input, AGENT_RIGHTS.trade)), store.cleared(input.market));
  if (typeof found === "string") return found;
  store.updateActivity();
  if (!found.contract.canFundTrade) return "contractNotActive";
  return input.size === 0 ? "badAmount" : planFundSale(store, found.account, found.contract, input.size);
}

const takerOf = (store: Store, { subaccount }: Input<"takeOver">): Account | MarginError =>
  authorized(store, { subaccount, market: ALL_MARKETS }, AGENT_RIGHTS.trade);

function takeoverOf(store: Store, taker: Account | MarginError, { owner, target, sharePpm }: Input<"takeOver">): Takeover | MarginError {
  if (typeof taker === "string") return taker;
  if (sharePpm < 1 || sharePpm > WHOLE_SHARE_PPM) return "badShare";
  const account = store.accounts[store.context.markets.subaccountOf(owner, target)];
  if (account === undefined || account.mode === MODE.fund) return "notOpenToTakeover";
  store.updateActivity();
  return planTakeover(store, { taker, account }, sharePpm);
}
