/** Connects the members to the kernel's hooks. The module is resident: on a chain with a fixed validator set it refuses requests with
 *  `membersOff`, and on one that gets members later (E38) it tells the engine from which height on. */

import type { ModuleHooks, ModuleStore, TransactionHandler } from "../../../ledger/modules/hooks.ts";
import type { ModuleState } from "../../../ledger/modules/interface.ts";
import type { Activation, LegacyContext, LegacyState } from "../../../ledger/modules/legacy.ts";
import { idText, META } from "../../../ledger/tables/record_layout.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import type { ChainId } from "../../../types/ids.ts";
import type { MembersParameters } from "../../../types/members/members.ts";
import { MEMBER_BOND_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { createSwitchMarks } from "../../compat/members_switch.ts";
import { members as api } from "../api.ts";
import { createMembers } from "./member_block.ts";
import { returnInheritedBonds } from "./member_bonds.ts";
import { MemberStore } from "./member_store.ts";
import { REQUESTS_OFF, reportHandler, requestHandler } from "./member_transactions.ts";

type Context = LegacyContext<MembersParameters>;

const legacy: LegacyState<MembersParameters> = {
  isResident: true,
  parametersIn: (genesis) => genesis.members,
  // E13: the account of a genesis validator's Ed25519 key owns its member.
  accountsIn: (genesis) => ({ opensValidators: genesis.members !== undefined }),
  open,
};

export const state: ModuleState = { api, legacy };

const INACTIVE: ModuleHooks = {
  transactions: new Map([[TRANSACTION_KINDS.member, REQUESTS_OFF]]),
  beginBlock: ({ epoch }) => assert(epoch === undefined, "E13: only a chain with members has epoch updates"),
};

function open(context: Context): ModuleStore {
  const { state: ledger, genesis, activation } = context;
  const markAt = createSwitchMarks(genesis, activation);
  return {
    tables: [],
    matchesConfiguration: () => ledger.meta.get(META.switchMark) === markAt(ledger.meta.height),
    inherit: ({ candidates }) => returnInheritedBonds(ledger, candidates, genesis.parameters.feeAsset),
    start: () => (activation === undefined ? INACTIVE : start(context, activation, markAt)),
  };
}

function start(
  context: Context,
  { fromHeight, parameters }: Activation<MembersParameters>,
  markAt: (height: number) => number,
): ModuleHooks {
  const { state: ledger, genesis, suites } = context;
  assert(suites !== undefined, "E13: a ledger with members is given the suites that check their keys");
  const chainId = idText<ChainId>(ledger.meta.words, META.chainId);
  const store = new MemberStore(ledger.meta, fromHeight);
  const members = createMembers({ ledger, store, genesis, rules: { ...suites, chainId, parameters } });
  return {
    reservedAccount: MEMBER_BOND_ACCOUNT,
    transactions: new Map<number, TransactionHandler>([
      [TRANSACTION_KINDS.member, requestHandler(ledger, members.executor)],
      [TRANSACTION_KINDS.report, reportHandler(ledger, members.slashing, chainId)],
    ]),
    queries: { candidates: () => store },
    beginBlock: members.begin,
    endBlock(block) {
      members.end(block);
      ledger.meta.words[META.switchMark] = markAt(block.height);
    },
  };
}
