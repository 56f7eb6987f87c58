/** The mean time from proposal to finality over a wide area, with and without fast finality. It is simulated, without time for disks or
 *  processors, so the figures are the same on every machine. Both sides run the same seeded placements of validators in regions.
 *  Run: node scripts/bench/regions_bench.ts [MATRIX.json] */

import process from "node:process";
import { loadModules } from "../../chaos/module_sim.ts";
import { scenario } from "../../chaos/scenario/build.ts";
import { withFastFinality } from "../../chaos/scenario/finality.ts";
import { parseMatrix } from "../../chaos/scenario/latency.ts";
import type { LatencyMatrix, Scenario } from "../../chaos/scenario/manifest.ts";
import { SMALL_MATRIX } from "../../chaos/scenario/small_matrix.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { EXIT_CODES, usageFailure } from "../../command/failure.ts";
import { runCommand } from "../../command/run.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import { MODULES } from "../../modules/index.ts";
import { readTextFile } from "../../node/config/text_file.ts";
import { runScenario } from "../../simulator/run.ts";
import type { BlockHash } from "../../types/ids.ts";

interface Size {
  readonly validators: number;
  readonly down: number;
  readonly placements: number;
}

const SIZES: readonly Size[] = [
  { validators: 4, down: 0, placements: 24 },
  { validators: 4, down: 1, placements: 24 },
  { validators: 5, down: 0, placements: 24 },
  { validators: 7, down: 0, placements: 24 },
  { validators: 7, down: 1, placements: 24 },
  { validators: 7, down: 2, placements: 24 },
  { validators: 10, down: 0, placements: 6 },
  { validators: 21, down: 0, placements: 1 },
];
/** By then a validator that is down has lost its first turns. */
const WARM_UP_MS = 8_000;
const MEASURED_MS = 16_000;
/** The last measured block is final before anybody comes back. */
const RUN_MS = WARM_UP_MS + MEASURED_MS + 1_000;

const modules = await loadModules(MODULES);

async function main([path, ...rest]: readonly string[]): Promise<number> {
  if (rest.length > 0 || path?.startsWith("-"))
    throw usageFailure("the only argument is a JSON file of round trips, as in a scenario's topology");
  const read = path === undefined ? ({ ok: true, matrix: SMALL_MATRIX } as const) : parseMatrix(await readTextFile(path, "matrix"), path);
  if (!read.ok) throw usageFailure(read.message);
  for (const size of SIZES) {
    const scenarios = Array.from({ length: size.placements }, (_, index) => scenarioOf(read.matrix, size, index + 1));
    const standardMs = meanOf(scenarios.map(finalityMsOf));
    const fastMs = meanOf(scenarios.map(withFastFinality).map(finalityMsOf));
    const figures = `standard ${standardMs.toFixed(0)} ms, fast ${fastMs.toFixed(0)} ms, ratio ${(fastMs / standardMs).toFixed(3)}`;
    process.stdout.write(`${size.validators} validators, ${size.down} down: ${figures}\n`);
  }
  return EXIT_CODES.ok;
}

function scenarioOf(matrix: LatencyMatrix, { validators, down }: Size, seed: number): Scenario {
  const shuffled = createStream(seed, "regions").shuffled(matrix.regions);
  const regions = Array.from({ length: validators }, (_, index) => shuffled[index % shuffled.length] as string);
  let build = scenario("regions", {
    validators,
    seed,
    application: "null",
    topology: { type: "regions", regions, matrix, jitter: 0 },
    protocol: { deltaMsMin: 300, deltaMsMax: 2_000, resendMs: 1_000, heartbeatMs: 1_000, proposeDelayMs: 0, syncMs: [0, 0] },
    workload: { clients: validators, perSecond: 20 },
    phases: { faultsMs: RUN_MS },
  });
  for (let validator = 0; validator < down; validator++) build = build.crash(validator, { atMs: 0, forMs: RUN_MS });
  return build.build();
}

/** The mean over all blocks with transactions, and all validators that are up. */
function finalityMsOf(each: Scenario): number {
  const proposedAtMs = new Map<BlockHash, number>();
  const samples: number[] = [];
  function observe(event: TraceEvent): void {
    const atMs = event.atUs / 1_000;
    if (event.type === "signedProposal" && atMs >= WARM_UP_MS && atMs < WARM_UP_MS + MEASURED_MS) {
      const blockHash = hashHeader(event.proposal.header);
      if (event.proposal.header.transactionCount > 0 && !proposedAtMs.has(blockHash)) proposedAtMs.set(blockHash, atMs);
    }
    if (event.type !== "ordered" || atMs >= RUN_MS) return;
    for (const { blockHash } of event.blocks) {
      const sinceMs = proposedAtMs.get(blockHash);
      if (sinceMs !== undefined) samples.push(atMs - sinceMs);
    }
  }
  const { violation } = runScenario(each, { modules, observers: [observe] });
  if (violation !== undefined) throw new Error(`placement ${each.seed}: ${violation.detail}`);
  return meanOf(samples);
}

const meanOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;

await runCommand({ name: "regions_bench", run: main });
