/** Connects the members to the kernel's hooks. The module is resident: on every chain it parses its transactions, and it tells the engine
 *  from which height on the validator set can change (E38, E45). */

import { isConsortium } from "../../../crypto/planned_consortium.ts";
import type { DeclaredModules } from "../../../ledger/modules/callbacks.ts";
import type { ModuleHooks, ModuleStore, TransactionHandler } from "../../../ledger/modules/hooks.ts";
import type { ModuleState } from "../../../ledger/modules/interface.ts";
import type { LegacyContext, LegacyState } from "../../../ledger/modules/legacy.ts";
import { META } from "../../../ledger/tables/record_layout.ts";
import type { TransactionReader } from "../../../ledger/transactions/transaction_reader.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import type { AccountId } from "../../../types/ids.ts";
import { MEMBERS_MAX, type MembersParameters } from "../../../types/members/members.ts";
import { MEMBER_BOND_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { createSwitchMarks } from "../../compat/members_switch.ts";
import { members as api } from "../api.ts";
import { fundsOf } from "./funds.ts";
import { createMembers } from "./member_block.ts";
import { returnInheritedBonds } from "./member_bonds.ts";
import { epochActivationOf, findPlanError, withPlanned } from "./member_plan.ts";
import { MemberStore } from "./member_store.ts";
import { inactiveHandlers, parsersOf, reportHandler, requestHandler } from "./member_transactions.ts";

type Context = LegacyContext<MembersParameters>;

const legacy: LegacyState<MembersParameters> = {
  isResident: true,
  parametersIn: (genesis) => genesis.members,
  withPlanned,
  // E13: the account of a genesis validator's Ed25519 key owns its member.
  accountsIn: (genesis) => ({ opensValidators: genesis.members !== undefined }),
  // RW7: a candidate without a bond or a vote is displaced, so only the validators' choice fills the table.
  tablesOf: () => [{ name: "members", rowsMax: MEMBERS_MAX, rule: "operator" }],
  parsersOf,
  open,
};

export const state: ModuleState = { api, legacy };

function open(context: Context): ModuleStore {
  const { state: ledger, genesis, configured, planned } = context;
  const markAt = createSwitchMarks(genesis, configured);
  const store = new MemberStore(ledger.meta);
  return {
    tables: [],
    matchesConfiguration: () => ledger.meta.get(META.switchMark) === markAt(ledger.meta.height),
    inherit: ({ candidates }) => returnInheritedBonds(ledger, candidates, genesis.parameters.feeAsset),
    findPlanError: (upgraded) => findPlanError(upgraded, configured),
    start(reader, declared) {
      const activation = epochActivationOf(configured, planned());
      store.activation = activation && isConsortium(genesis) ? { ...activation, canExpelToThree: true } : activation;
      return { queries: { candidates: () => store }, ...hooksOf(context, store, { markAt, reader, declared }) };
    },
  };
}

function hooksOf(
  { state: ledger, genesis, backends }: Context,
  store: MemberStore,
  {
    markAt,
    reader,
    declared,
  }: { readonly markAt: (height: number) => number; readonly reader: TransactionReader; readonly declared: DeclaredModules },
): ModuleHooks {
  const { chainId } = ledger.meta;
  if (store.activation === undefined) {
    return {
      transactions: inactiveHandlers(),
      beginBlock: ({ epoch }) => assert(epoch === undefined, "E13: only a chain with members has epoch updates"),
    };
  }
  assert(backends !== undefined, "E13: a ledger with members is given the suites that check their keys");
  const { parameters } = store.activation;
  const writesFor = (account: AccountId) => declared.environment.membership.writesFor(account);
  const rules = { ...backends, chainId, parameters, changes: () => ledger.changes, isConsortium: isConsortium(genesis), writesFor };
  const members = createMembers({ ledger, store, genesis, rules });
  return {
    reservedAccount: MEMBER_BOND_ACCOUNT,
    funds: fundsOf(store),
    transactions: new Map<number, TransactionHandler>([
      [TRANSACTION_KINDS.member, requestHandler(ledger, members.executor, declared.workOf(api), reader)],
      [TRANSACTION_KINDS.report, reportHandler(ledger, members.slashing)],
    ]),
    beginBlock: members.begin,
    endBlock(block) {
      members.end(block);
      ledger.meta.words[META.switchMark] = markAt(block.height);
    },
  };
}
