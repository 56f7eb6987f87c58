/** The process that runs fuzz cases. It notes each case in a file before it begins, so that its supervisor can name one that hangs or exhausts the heap. */

import { openSync, writeSync } from "node:fs";
import process from "node:process";
import { assert } from "../../types/assert.ts";
import { toHex } from "../../types/bytes.ts";
import type { FuzzPlan, FuzzReport, TargetReport } from "./supervisor.ts";
import { type Case, inputOf, runCase, type Target } from "./target.ts";
import { loadTargets } from "./targets.ts";

const INPUT_SHOWN_BYTES = 400;
const NOTE_CHARACTERS = 128;

const plan = JSON.parse(process.argv[2] ?? "") as FuzzPlan;
const progress = openSync(process.argv[3] ?? "", "w");

function note(current: Case): void {
  writeSync(progress, JSON.stringify(current).padEnd(NOTE_CHARACTERS), 0);
}

/** A target stops at its first failure, and the others go on. */
async function runRound(target: Target, report: TargetReport): Promise<TargetReport> {
  let { cases, accepted } = report;
  for (const end = cases + (plan.index === undefined ? target.cases : 1); cases < end; cases++) {
    const current = { seed: plan.seed, target: target.name, index: plan.index ?? cases };
    note(current);
    const input = inputOf(target, current);
    try {
      if (await runCase(input)) accepted += 1;
    } catch (error) {
      const start = input.bytes.subarray(0, INPUT_SHOWN_BYTES);
      const shown = target.isText ? JSON.stringify(new TextDecoder().decode(start)) : toHex(start);
      const reason = `${error instanceof Error ? error.stack : String(error)}\ninput of ${input.bytes.length} bytes: ${shown}`;
      return { ...report, cases: cases + 1, accepted, failure: { ...current, reason } };
    }
  }
  return { ...report, cases, accepted };
}

/** Mutations of a sample that is refused as it is would show nothing. A store has many samples with the same content, so a few stand for all. */
async function requireValidSamples({ name, samples, cases }: Target): Promise<void> {
  assert(samples.length > 0, `${name} has samples`);
  for (const [index, { bytes, check }] of samples.slice(0, Math.ceil(cases / 5)).entries())
    assert(await check(bytes), `sample ${index} of ${name} is valid`);
}

const all = await loadTargets();
const targets = all.filter(({ name }) => (plan.index === undefined ? name.includes(plan.target) : name === plan.target));
for (const target of targets) await requireValidSamples(target);
const reports: TargetReport[] = targets.map(({ name }) => ({ name, cases: 0, accepted: 0, failure: undefined }));
const endMs = performance.now() + plan.seconds * 1_000;
do {
  for (const [position, target] of targets.entries()) {
    const report = reports[position] as TargetReport;
    if (report.failure === undefined) reports[position] = await runRound(target, report);
  }
} while (performance.now() < endMs && plan.index === undefined && reports.some(({ failure }) => failure === undefined));
const report: FuzzReport = { targets: reports, failures: reports.flatMap(({ failure }) => failure ?? []) };
process.stdout.write(JSON.stringify(report));
