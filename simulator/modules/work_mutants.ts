/** Planted bugs in priced work (ledger/work/SPEC.md). */

import type { Mutant } from "../mutants/mutant.ts";

const METER = "ledger/work/work_meter.ts";
const GAS_TEST = "test/ledger/work/gas.test.ts";
const WORK_TEST = "test/ledger/work/allowance.test.ts";

export const WORK_BUGS: readonly Omit<Mutant, "class">[] = [
  {
    name: "default-gas-is-one",
    rule: "GW1",
    file: "types/fees/gas.ts",
    find: "gas[name] ?? GAS_DEFAULT",
    replace: "gas[name] ?? 1",
    what: "An operation that declares no gas pays only for its slots.",
    needs: "An operation of a declared module at revision 1.",
    scenario: "modules_lacking",
  },
  {
    name: "grace-never-ends",
    rule: "GW1",
    file: "ledger/fees/fee_meter.ts",
    find: "Math.max(0, meta.height + 1 - LOWEST_BLOCKS)",
    replace: "0 * meta.height * LOWEST_BLOCKS",
    what: "On an upgraded chain a leader can order heavy operations for the fee of their slots.",
    test: GAS_TEST,
  },
  {
    name: "operations-run-after-the-allowance",
    rule: "GW2",
    file: "ledger/transactions/operation_executor.ts",
    find: "this.#work.isExceeded && !this.#needsNoWork(kind)",
    replace: "this.#work.isExceeded && kind < 0 && !this.#needsNoWork(kind)",
    what: "Operations that count nothing before they act go on after the allowance is spent.",
    test: WORK_TEST,
  },
  {
    name: "prepaid-work-stays-lent",
    rule: "GW2",
    file: METER,
    find: "    this.#limit -= lent - used;\n",
    replace: "",
    what: "Other operations spend the work that prepaid gas has bought, which no block bounds.",
    test: WORK_TEST,
  },
  {
    name: "cached-reads-count",
    rule: "GW5",
    file: "ledger/modules/frame.ts",
    find: "if (!this.isCached) this.#count(work);",
    replace: "this.#count(work);",
    what: "The work of a transaction depends on a node's earlier dry runs.",
    test: WORK_TEST,
  },
  {
    name: "failed-groups-take-no-gas",
    rule: "GW7",
    file: "ledger/transactions/group_executor.ts",
    find: "        forgetUse?.();\n",
    replace: "        forgetUse?.();\n        this.#gasLeft = BUNDLE_GAS_MAX;\n",
    what: "Each failing group of a bundle gets the whole bundle's gas for free.",
    test: GAS_TEST,
  },
  {
    name: "steps-ignore-hook-work",
    rule: "GW9",
    file: "ledger/work/module_work.ts",
    find: "how?.cannotWait !== true && !work.canStep",
    replace: "how?.cannotWait === false && !work.canStep",
    what: "A hook starts steps after its work is spent.",
    test: WORK_TEST,
  },
  {
    name: "lane-takes-the-whole-block",
    rule: "GW10",
    file: "ledger/block_executor.ts",
    find: "    work.beginLane({ sealedCount: block.opened.length, tailWork });\n",
    replace: "",
    what: "Sealed transactions can leave no work for oracle reports and takeovers.",
    test: "test/ledger/work/block_work.test.ts",
  },
  {
    name: "open-allowances-are-not-reserved",
    rule: "GW10",
    file: "ledger/block_executor.ts",
    find: "work.beginTail(tailWork);",
    replace: "work.beginTail(0);",
    what: "One sender's fuel makes the later transactions of a block pay and fail.",
    test: "test/ledger/work/block_work.test.ts",
  },
  {
    name: "sent-again-without-proof",
    rule: "GW12",
    file: "client/modules/more_gas.ts",
    find: 'sent.proven === "none" ? await sending.prove() : sent;',
    replace: '{ ...sent, proven: "result" };',
    what: "A node that only claims `workExceeded` has the SDK execute the operations twice.",
    test: "test/client/more_gas.test.ts",
  },
];
