/** Planted bugs of bridges that two simulated clusters must find. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const inFile = (name: string) => ({ class: "bridges", file: `modules/bridges/state/${name}.ts` }) as const;

const QUEUES = { test: "modules/bridges/test/queues.test.ts" } as const;

export const MUTANTS: readonly Mutant[] = [
  {
    ...inFile("inbox"),
    ...QUEUES,
    name: "expired-call-takes-gas",
    rule: "BR36",
    find: ' === "transfer" || block.timeMs >= packet.deadlineMs) return 0;',
    replace: ' === "transfer") return 0;\n  if (block.timeMs >= packet.deadlineMs) return packet.gas;',
    what: "A call that has expired counts its gas limit against the block, and holds up the packets behind it.",
  },
  {
    ...inFile("outbox"),
    ...QUEUES,
    name: "refund-claim-frees-deposit",
    rule: "BR37",
    find: "!isClaimed || !context.changes.pricedBridgeQueues",
    replace: "true",
    what: "A refund that becomes a claim returns its deposit, so claims cost nothing.",
  },
  {
    ...inFile("relay"),
    ...QUEUES,
    name: "relay-settles-beyond-its-work",
    rule: "BR38",
    find: "    if (changes.pricedWork && work.left < CLOSING_WORK) break;\n",
    replace: "",
    what: "A relay must apply all results, so a long backlog makes every relay fail.",
  },
  {
    ...inFile("relay"),
    name: "refund-by-senders-clock",
    rule: "BR5",
    find: "  end.record.acknowledged = update.acknowledged;",
    replace: `  const oldest = () => context.tables.outbox.get({ bridge, packet: end.record.settled });
  while ((oldest()?.deadlineMs ?? Infinity) <= context.block.timeMs) settle(end, "expired");
  end.record.acknowledged = update.acknowledged;`,
    what: "The sender refunds a packet whose deadline has passed by its own clock.",
  },
  {
    ...inFile("relay"),
    name: "packet-runs-twice",
    rule: "BR4",
    find: "const skipped = record.received - first;",
    replace: "const skipped = 0;",
    also: [{ file: inFile("relay").file, find: 'if (heads[skipped] !== record.receivedHead) return "badProof";', replace: "" }],
    what: "A relay runs the packets that have run before.",
  },
  {
    ...inFile("outbox"),
    name: "outbox-one-too-long",
    rule: "BR2",
    find: "record.records + records > terms.OUTBOX_RECORDS",
    replace: "record.records + records > terms.OUTBOX_RECORDS + 1",
    what: "The outbox takes one record more than the ring of results holds.",
    scenario: "bridges_full_outbox",
  },
  {
    ...inFile("outbox"),
    name: "refund-refills-bucket",
    rule: "BR7",
    find: "  route.leaving -= amount;",
    replace: "  route.leaving -= amount;\n  if (!isDelivery(result)) addToBucket(route, amount);",
    what: "A refund refills the bucket, so packets that are sure to fail lift the rate limit.",
  },
  {
    ...inFile("relay"),
    name: "packets-before-results",
    rule: "BR4",
    find: "const isSettled = settleResults(end, update.results);",
    replace: "const isSettled = true;",
    also: [
      { file: inFile("relay").file, find: "  hashResults(end);", replace: "  settleResults(end, update.results);\n  hashResults(end);" },
    ],
    what: "A relay runs its packets before it applies its results.",
  },
  {
    ...inFile("relay"),
    name: "replaced-set-relays",
    rule: "BR3",
    find: "const error = findHeaderError(end, finality) ??",
    replace:
      "const isReplaced = context.tables.replaced.has({ bridge, epoch: finality.set.epoch });\n  const error = (isReplaced ? undefined : findHeaderError(end, finality)) ??",
    what: "A relay counts although its validator set has been replaced.",
  },
  {
    class: "bridges",
    file: "crypto/bridges/finality.ts",
    name: "tail-block-is-fork",
    rule: "BR8",
    find: "return !isTail(header);",
    replace: "return true;",
    what: "A tail block counts as final, so anybody can freeze a bridge with the boundary of an honest peer.",
  },
];
