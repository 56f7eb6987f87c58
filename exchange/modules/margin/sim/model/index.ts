/** The model as a module that a ledger can run in place of the real one, on the real markets and oracles. It writes no table, so its ledger
 *  has other roots and cannot be restored. Its service, for the models of later modules, is its `Model`. */

import { decoded, type Handlers, implement, type ModuleState } from "../../../../../ledger/modules/interface.ts";
import type { Values } from "../../../../../types/modules/declaration.ts";
import type { Clearing } from "../../../markets/state/service.ts";
import { margin } from "../../api.ts";
import type { MarginLimits } from "../../limits.ts";
import { NO_TRIGGER_OPTIONS } from "../../wire/trigger_options.ts";
import * as own from "./account_operations.ts";
import * as agent from "./agent_operations.ts";
import { bandPpmOf } from "./amounts.ts";
import { mustWait } from "./announcements.ts";
import type { Branch } from "./branches.ts";
import { setTick, settleContract } from "./delisting.ts";
import { liquidationRules } from "./liquidation.ts";
import { beginBlock } from "./marks.ts";
import { orderRules } from "./orders.ts";
import { segregateMargin } from "./products.ts";
import { freezeProfits, setProfitWait } from "./profits.ts";
import { repayFromFund, withdrawFund } from "./repayments.ts";
import { narrowed } from "./rows.ts";
import { type Context, type Input, type KernelContext, type Model, type Result, Store } from "./store.ts";
import { endBlock } from "./triggers.ts";
import * as venue from "./venue_operations.ts";
import { beginMigration, continueMigration, translated } from "./version_1.ts";

type Name = keyof typeof margin.operations;

const OPERATIONS: { readonly [N in Name]: (model: Model, input: Input<N>) => Result } = {
  deposit: own.deposit,
  withdraw: own.ofOwner(own.afterCancels(own.withdraw)),
  move: own.ofOwner(own.afterCancels(own.move)),
  setMode: own.ofOwner(own.afterCancels(own.setMode)),
  closeAccount: own.ofOwner(own.afterCancels(own.closeAccount)),
  setTopUp: own.ofOwner(own.setTopUp),
  placeTrigger: (model, input) => agent.placeTrigger(model, { ...input, ...NO_TRIGGER_OPTIONS }),
  cancelTrigger: agent.cancelTrigger,
  takeOver: agent.takeOver,
  takeFromFund: agent.takeFromFund,
  setBackstop: own.ofOwner(own.afterCancels(own.setBackstop)),
  giveToFund: venue.giveToFund,
  openContract: venue.openContract,
  setTerms: venue.setTerms,
  lowerCap: venue.lowerCap,
  settleContract,
  settleAt: settleContract,
  setTick,
  withdrawFund,
  collectFees: venue.collectFees,
  repayFromFund,
  setProfitWait,
  freezeProfits,
  setFeeTier: venue.setFeeTier,
  removeFeeTier: venue.removeFeeTier,
  placeTriggerOrder: agent.placeTrigger,
  moveExits: agent.moveExits,
  amendTrigger: agent.amendTrigger,
  cancelTriggers: agent.cancelTriggers,
  segregateMargin,
  openIsolatedContract: (model, input) => venue.openContract(model, { ...input, isIsolated: true }),
};

const UNBOUNDED = 2 ** 30;

/** `reach` gets each branch that is taken, and "operation: result" of each operation. */
export function createMarginModel(limits: MarginLimits, reach: (name: string) => void): { state: ModuleState; store: Store } {
  const store = new Store();
  const state = implement(margin, (context: KernelContext) => {
    const emitters = Object.entries(context.emit).map(([name, emit]) => [name, (event: Values) => emit(narrowed(event) as never)]);
    const emit = Object.fromEntries(emitters) as Context["emit"];
    const model: Model = { store, context: { ...context, emit }, limits, reach: (branch: Branch) => reach(branch) };
    store.log = context.undo;
    context.venue.addWaitCondition((announced) => mustWait(model, announced));
    const handlerOf = <N extends Name>(name: N) =>
      decoded(context, name, (sent) => {
        const [meant, input] = translated(model, [name, sent]);
        const result = OPERATIONS[meant as N](
          model,
          ("grains" in input ? { ...input, grains: BigInt(input.grains as number) } : input) as Input<N>,
        );
        reach(`${name}: ${result}`);
        return result;
      });
    const names = Object.keys(OPERATIONS) as Name[];
    const clearing: Clearing = {
      ...orderRules(model),
      ...liquidationRules(model),
      reference: (market) => Number(store.clearedOf(market)?.mark ?? 0n),
      bandPpm(market) {
        const contract = store.clearedOf(market);
        return contract === undefined ? 0 : Number(bandPpmOf(contract));
      },
      isTrading: (market) => store.clearedOf(market)?.status !== "grace",
      countsVolume: () => store.tiers.length > 0,
      check: () => true,
    };
    const unanswered = (): undefined => undefined;
    return {
      operations: Object.fromEntries(names.map((name) => [name, handlerOf(name)])) as Handlers<typeof margin>["operations"],
      queries: {
        repayable: unanswered,
        contracts: unanswered,
        health: unanswered,
        orderWork: unanswered,
        withdrawals: unanswered,
        profitTerms: unanswered,
        segregation: unanswered,
        ownerAccounts: unanswered,
        feeTiers: unanswered,
        atRisk: unanswered,
        takeovers: unanswered,
        backstops: unanswered,
        totals: unanswered,
      },
      callbacks: { clearing },
      funds: { liabilities: () => undefined },
      service: model,
      work: { operation: UNBOUNDED, beginBlock: UNBOUNDED, endBlock: UNBOUNDED, activate: UNBOUNDED },
      migrate: () => beginMigration(model),
      activate: () => venue.activate(model),
      endBlock: () => endBlock(model),
      beginBlock() {
        store.clearJournal();
        store.hasAllowance = !context.changes.profitWaits;
        store.hasRevision2 = context.changes.reduceOnlyEnds;
        continueMigration(model);
        beginBlock(model);
      },
    };
  });
  return { state, store };
}
