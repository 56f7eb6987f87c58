/** Planted bugs that let one client or validator close admission, or make others time out (M7 to M9, W9, W10). */

import type { Mutant } from "./mutant.ts";

const ADMISSION = "node/ingress/admission_control.ts";
const BACKLOG_TEST = "test/engine/replica/backlog.test.ts";
const SHARES_TEST = "test/node/ingress/backlog_shares.test.ts";

export const ADMISSION_MUTANTS: readonly Mutant[] = [
  {
    name: "deferred-counts-as-backlog",
    rule: "M7",
    class: "pool",
    file: "engine/replica/backlog.ts",
    find: 'survey.solvency.check(transaction) === "pays" && ',
    replace: "",
    what: "Transactions that a leader passes over count as backlog, so a few accounts close admission.",
    needs: "A squatter, and admission control.",
    scenario: "squatting_client",
  },
  {
    name: "one-validator-fills-the-backlog",
    rule: "W9",
    class: "pool",
    file: ADMISSION,
    find: "all += Math.min(work, peerWorkMax);",
    replace: "all += work;",
    also: [{ file: "engine/replica/backlog.ts", find: 'if (sender === "" || ', replace: 'if (isRow || sender === "" || ' }],
    what: "All of a validator's batches count as backlog, so it closes admission at the others.",
    needs: "A squatter whose validator sends its transactions on unchecked.",
    scenario: "squatting_validator",
  },
  {
    name: "work-stays-with-its-holder",
    rule: "M9",
    class: "views",
    file: "engine/replica/replica.ts",
    find: "{ hasWork: this.#isWorkReported }",
    replace: "{ hasWork: false }",
    what: "A validator times out for work that the leader lacks.",
    needs: "Pools that overflow, in a run without faults.",
    scenario: "overflowing_pools",
  },
  {
    name: "deferred-fill-the-pool",
    rule: "M8",
    class: "bounds",
    file: "engine/replica/backlog.ts",
    find: "if (deferred.count < countMax) return false;",
    replace: "if (deferred.count < DEFERRED_POOL_PARTS * countMax) return false;",
    what: "A few senders may fill the whole pool with transactions that blocks pass over.",
    test: BACKLOG_TEST,
  },
  {
    name: "slow-leader-lowers-the-rate",
    rule: "W10",
    class: "pool",
    file: "node/ingress/work_rate.ts",
    find: "const ms = countedMsOf(proposers);",
    replace: "const ms = Math.max(sum.ms, countedMsOf(proposers));",
    what: "One slow leader lowers the measured throughput, and with it what every validator admits.",
    test: SHARES_TEST,
  },
];
