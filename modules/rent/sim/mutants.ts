/** Planted bugs of rent and cold storage. The tests of the rules, in which the model without eviction checks every block, must find each. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const RULES = { class: "rent", test: "modules/rent/test/rules.test.ts" } as const;
const SEGMENTS = { ...RULES, file: "modules/rent/state/segments.ts" } as const;
const REVIVAL = { ...RULES, file: "modules/rent/state/revival.ts" } as const;
const EVICTION = { ...RULES, file: "modules/rent/state/eviction.ts" } as const;
const LEASES = { ...RULES, file: "modules/rent/state/leases.ts" } as const;
const ARCHIVE = { ...RULES, file: "ledger/tables/archive.ts" } as const;

export const MUTANTS: readonly Mutant[] = [
  {
    ...SEGMENTS,
    name: "spent-bit-not-set",
    rule: "CS4",
    find: "(spent[index >>> 3] as number) | (1 << (index & 7))",
    replace: "spent[index >>> 3] as number",
    what: "A revival does not set its leaf's bit, so the leaf can be revived again.",
  },
  {
    ...SEGMENTS,
    name: "spent-bit-survives-rollback",
    rule: "CS4",
    find: '  if (isSpent(record.spent, index)) return "alreadyRevived";',
    replace:
      '  const seen = ((kernel as { seen?: Set<number> }).seen ??= new Set());\n  if (seen.has(segment + index) || isSpent(record.spent, index)) return "alreadyRevived";\n  seen.add(segment + index);',
    what: "A spent bit is kept in memory, where a failed link does not take it back.",
  },
  {
    ...SEGMENTS,
    name: "cold-proof-not-compared",
    rule: "CS3",
    find: "root === undefined || toHex(root) !== record.root",
    replace: "root === undefined",
    what: "Any proof of the right length revives any leaf.",
  },
  {
    ...SEGMENTS,
    name: "page-cleared-with-live-segment",
    rule: "CS10",
    find: "if (segments > 0) tables.pages.put",
    replace: "if (segments > 1) tables.pages.put",
    what: "A page is cleared while one of its segments has unspent leaves.",
  },
  {
    ...REVIVAL,
    name: "revival-overwrites-reopened-account",
    rule: "CS4",
    find: "  let slot = accounts.find(key);\n",
    replace:
      "  let slot = accounts.find(key);\n  if (slot !== 0 && payer !== slot) {\n    const rest = new Uint32Array(AMOUNT_WORDS);\n    accounts.readRest(slot, rest);\n    accounts.move(slot, accounts.find(accountKey(COLD_ACCOUNT, leaf.asset)), rest, 0);\n  }\n",
    what: "A revival replaces what a reopened account holds.",
  },
  {
    ...REVIVAL,
    name: "revival-resets-nonces",
    rule: "CS4",
    find: "sender: window, depositor",
    replace: "sender: 0, depositor",
    what: "A revived account begins its nonces again.",
  },
  {
    ...REVIVAL,
    name: "revival-refunds-needed-deposit",
    rule: "CS4",
    find: "    spare -= needed;\n",
    replace: "",
    what: "A revival refunds the deposit with which it opens the account.",
  },
  {
    ...EVICTION,
    name: "live-account-evicted",
    rule: "CS2",
    find: "leases.lapseDayOf(slot) > today ||",
    replace: "leases.lapseDayOf(slot) > today + 1 ||",
    what: "An account is evicted a day before it lapses.",
  },
  {
    ...EVICTION,
    name: "pinned-account-evicted",
    rule: "CS2",
    find: "[...systemIds, ...kernel.pinnedIds()]",
    replace: "systemIds",
    what: "The accounts of modules, validators and builders can be evicted.",
  },
  {
    ...EVICTION,
    name: "pending-account-evicted",
    rule: "CS2",
    find: " || accounts.isIssuer(slot) || accounts.hasPending(slot)",
    replace: " || accounts.isIssuer(slot)",
    what: "An account with a pending transfer is evicted.",
  },
  {
    ...EVICTION,
    name: "pending-account-moved",
    rule: "CS9",
    find: "    if (accounts.hasPending(slot)) return;\n",
    replace: "",
    what: "An account moves to another slot while a pending transfer names its old one.",
  },
  {
    ...LEASES,
    name: "sender-renews-module-account",
    rule: "CS1",
    find: "slot !== payer && reader.isSender(table.words(slot), recordOffset(slot) + ACCOUNT.id)",
    replace: "slot !== payer",
    what: "A sender pays the rent of other accounts that its transaction debits, such as a module's.",
  },
  {
    ...ARCHIVE,
    name: "page-dropped-before-snapshot",
    rule: "CS6",
    find: " && stored.has(toHex(this.pageRoot(number)))",
    replace: " && this.pageRoot(number)",
    what: "A page of leaves is dropped from memory before any stored snapshot has it.",
  },
  {
    ...ARCHIVE,
    name: "snapshot-without-latest-leaves",
    rule: "CS6",
    find: "    page.root = undefined;\n    this.#root = undefined;\n",
    replace: "    this.#root = undefined;\n",
    what: "A page keeps its old name after new leaves, so a store that has that name saves a snapshot without them.",
  },
];
