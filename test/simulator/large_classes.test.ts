/** The two largest size classes in a simulated cluster, across the raise to revision 6. */

import t from "tap";
import { createPlannedHeight } from "../../chaos/checks/planned_height.ts";
import type { TraceEvent, TraceEventOf } from "../../chaos/trace/events.ts";
import { hashTransaction } from "../../crypto/hashes.ts";
import { revisionOfEntry } from "../../crypto/planned_revision.ts";
import type { Block } from "../../types/blocks/block.ts";
import { ENVELOPE_AT } from "../../types/sealing/envelope.ts";
import { missedFaults, readCorpusScenario, runScenario } from "../support/simulator.ts";

const [STEADY, RESTARTED, SYNCED] = [0, 1, 3];
const ENTRIES_MAX = 512;
const ENTRIES_BEFORE = [1, 2, 4, 8, 8, 8, 8, 8, 8];
const ENTRIES_AFTER = [1, 2, 4, 8, 8, 8, 8, 9, 17];

const { scenario } = readCorpusScenario("sealed_large_classes");
const raise = createPlannedHeight({ honest: new Set([STEADY]) }, (entry) => revisionOfEntry(entry) === 6);
const stored = new Map<string, Block>();
const executed: Block[] = [];
const codes = new Map<string, number>();
const restarts: TraceEventOf<"started">[] = [];
/** By validator, the last height that it executed before it first stopped. */
const heightsAtStop = new Map<number, number>();
const stopped = new Set<number>();

function observe(event: TraceEvent): void {
  if (event.type === "stopped") stopped.add(event.validator);
  if (event.type === "started" && event.life > 1) restarts.push(event);
  if (event.type !== "saved") return;
  for (const { blockHash, block } of event.durable.blocks) stored.set(blockHash, block);
  for (const { height, blockHash, receipts } of event.durable.operations) {
    if (!stopped.has(event.validator)) heightsAtStop.set(event.validator, height);
    if (event.validator !== STEADY) continue;
    executed.push(stored.get(blockHash) as Block);
    for (const { hash, code } of receipts) codes.set(hash, code);
  }
}

const result = runScenario(scenario, { observers: [raise.observe, observe] });
const raisedHeight = raise.fromHeight() ?? Number.NaN;
const laneOf = ({ header, transactions }: Block) => [...transactions].slice(0, header.sealedCount);
const classOf = (envelope: Uint8Array) => envelope[ENVELOPE_AT.sizeClass] as number;

/** The blocks whose lanes have both large classes, and too few entries left for another ciphertext of class 8. */
function fullAmong(blocks: readonly Block[], entriesByClass: readonly number[]): readonly Block[] {
  return blocks.filter((block) => {
    const classes = laneOf(block).map(classOf);
    const entries = [...classes, 8].reduce((sum, sizeClass) => sum + (entriesByClass[sizeClass] as number), 0);
    return entries > ENTRIES_MAX && classes.includes(7) && classes.includes(8);
  });
}

const before = executed.filter(({ header }) => header.executedHeight < raisedHeight);
const after = executed.filter(({ header }) => header.executedHeight >= raisedHeight);
const [fullBefore, fullAfter] = [fullAmong(before, ENTRIES_BEFORE), fullAmong(after, ENTRIES_AFTER)];

t.test("GW20: sealed_large_classes: every check holds, and each fault has an effect", async (t) => {
  t.same([result.verdict, result.violation, missedFaults(result)], ["pass", undefined, []]);
});

t.test("GW20: lanes fill by entries, with about 64 ciphertexts before the raise and about 30 after it", async (t) => {
  for (const [blocks, least, most] of [
    [fullBefore, 63, 68],
    [fullAfter, 30, 35],
  ] as const) {
    const lengths = blocks.map(({ header }) => header.sealedCount);
    t.ok(lengths.length > 0 && lengths.every((length) => length >= least && length <= most), `full lanes of ${lengths.join(", ")}`);
  }
});

t.test("CW8: every ciphertext of the bursts is executed, with the code ok", async (t) => {
  const large = executed.flatMap(laneOf).filter((envelope) => classOf(envelope) >= 7);
  const sent = scenario.sealing?.largeBursts?.reduce((sum, { count }) => sum + count, 0);
  t.same(
    large.map((envelope) => codes.get(hashTransaction(envelope))),
    Array.from({ length: sent ?? 0 }, () => 0),
  );
});

t.test("RV4: one validator restarts amid full lanes, and another crosses the raise by state sync", async (t) => {
  const restart = restarts.find(({ validator }) => validator === RESTARTED);
  const lastFullHeight = fullAfter.at(-1)?.header.height ?? Number.NaN;
  t.ok(restart !== undefined && restart.finalHeight >= raisedHeight, "it restarts after the raise");
  t.ok(restart !== undefined && restart.finalHeight < lastFullHeight, "it has a full lane to catch up on");
  t.ok((heightsAtStop.get(SYNCED) ?? Number.NaN) < raisedHeight, "the other stops before the raise");
  const sync = restarts.find(({ validator, restoredHeight = 0 }) => validator === SYNCED && restoredHeight >= raisedHeight);
  t.ok(sync !== undefined && sync.finalHeight < lastFullHeight, "it loads a later snapshot, and full lanes follow");
});
