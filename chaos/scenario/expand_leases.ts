/** SC12: the seeds of `--leases`. They mix the causes that must move a signer's lease with faults that must not, at the timeouts of
 *  `network init`. The chain is nearly idle, since the lease depends on time and not on load. */

import { resendMsFor } from "../../consensus/distance.ts";
import { assert } from "../../types/assert.ts";
import { createStream, type Stream } from "../trace/streams.ts";
import type { Scenario } from "./manifest.ts";
import { parseScenario } from "./schema.ts";
import { OPEN_STRATEGIES } from "./strategies.ts";

const SIZES = [2, 3, 4, 4, 4, 4, 4, 4, 4, 4, 4, 5] as const;
/** The standbys start late, so that the first nodes get the leases. */
const STANDBY_START_MS = 500;
const FIRST_FAULT_MS = [3_000, 5_000] as const;
/** Most runs outlast one pause of RS13. The long ones outlast a new holder's time for its first link, and the longest view. */
const FAULTS_MS = [18_000, 18_000, 18_000, 18_000, 30_000, 30_000, 30_000, 50_000] as const;
/** They cost much time, and no report depends on what a message holds. */
const FLOODS: readonly string[] = ["byteFlood", "futureViewFlood"];
const SIGNER_CAUSES = ["handover", "kill", "freeze", "isolate", "partition", "hungDisk", "stuckWorkers", "stuckLedger"] as const;

/** A fault as a scenario file has it. */
type Written = { readonly type: string } & Readonly<Record<string, unknown>>;

interface Site {
  readonly stream: Stream;
  /** A validator with a signer, which is also its first node. */
  readonly validator: number;
  readonly standby: number;
  /** The nodes of all other validators. */
  readonly others: readonly number[];
  readonly faultsMs: number;
}

export function expandLeaseSeed(seed: number): Scenario {
  const stream = createStream(seed, "expand/leases");
  const count = stream.pick(SIZES);
  const order = stream.shuffled(Array.from({ length: count }, (_, index) => index));
  const validators = order.slice(0, stream.chance(0.15) ? 2 : 1);
  const nodes = Array.from({ length: count + validators.length }, (_, node) => node);
  const faultsMs = stream.pick(FAULTS_MS);
  const sites = validators.map((validator, position): Site => {
    const standby = count + position;
    return { stream, validator, standby, others: nodes.filter((node) => node !== validator && node !== standby), faultsMs };
  });
  const ofSigners = sites.flatMap((site) => repeat(stream.pick([0, 1, 1, 1, 2, 3]), () => signerFaultAt(site)));
  // A node learns that it has diverged only from a quorum of the others.
  const hasDivergence = count >= 4 && stream.chance(0.1);
  const faults = sites.flatMap((site) => [
    { type: "lateStart", validator: site.standby, at: 0, for: STANDBY_START_MS },
    ...repeat(stream.pick([0, 1, 1, 2]), () => sicknessAt(site)),
    ...(!hasDivergence && stream.chance(0.4) ? outageAt(site) : []),
  ]);
  const isByzantine = count >= 4 && !hasDivergence && stream.chance(0.15);
  const strategy = stream.pick(OPEN_STRATEGIES.filter((each) => !FLOODS.includes(each)));
  const has = (type: string): boolean => ofSigners.some((fault) => fault.type === type);
  const roundTripMs = stream.pick([10, 60, 150, 300]);
  const bounds = { deltaMsMin: 50, deltaMsMax: 10_000, roundTripMs };
  const parsed = parseScenario({
    version: 1,
    name: `lease_${seed}`,
    seed,
    validators: count,
    application: "null",
    finality: stream.pick(["standard", "fast"]),
    topology: { type: "uniform", delayMs: [roundTripMs / 2 - 2, roundTripMs / 2] },
    protocol: { ...bounds, heartbeatMs: 1_000, resendMs: resendMsFor(bounds), ...(has("stuckLedger") && { ledgerMs: [0, 2] }) },
    workload: has("stuckWorkers") ? { clients: 2, perSecond: 1 } : { clients: 0 },
    signers: { validators, expectLease: true, faults: ofSigners },
    faults: hasDivergence ? [...faults, { type: "wrongResult", validator: order[0], height: stream.between(4, 8), at: 1_000 }] : faults,
    byzantine: isByzantine ? [{ validator: order.at(-1), strategy }] : [],
    phases: { faultsMs, coreHeights: 1, settleMsMax: 180_000 },
  });
  assert(parsed.ok, "a lease seed is a valid scenario");
  return parsed.scenario;
}

const repeat = (count: number, draw: () => Written): readonly Written[] => Array.from({ length: count }, draw);

/** A fault is too short to move the lease, passes after a while, or lasts. */
function timeAt({ stream, faultsMs }: Site): { readonly at: number; readonly for?: number } {
  const at = stream.chance(0.5) ? stream.between(...FIRST_FAULT_MS) : stream.between(FIRST_FAULT_MS[0], faultsMs - 3_000);
  const forMs = stream.pick([stream.between(100, 1_500), stream.between(1_500, 8_000), undefined, undefined]);
  return forMs === undefined || at + forMs >= faultsMs ? { at } : { at, for: forMs };
}

function signerFaultAt(site: Site): Written {
  const { stream, validator } = site;
  return { type: stream.chance(0.03) ? "killSigner" : stream.pick(SIGNER_CAUSES), validator, ...timeAt(site) };
}

/** A fault of one node, mostly the active one, that leaves it running and linked with some validator. */
function sicknessAt(site: Site): Written {
  const { stream, others } = site;
  const validator = stream.chance(0.75) ? site.validator : site.standby;
  const links = { from: validator, to: others, bothWays: true };
  const some = stream.shuffled(others).slice(0, Math.max(1, others.length - stream.between(1, 2)));
  const fault = stream.pick<Written>([
    { type: "clockSkew", validator, by: `${stream.pick(["-", "-", ""])}${stream.between(3, 60)}s` },
    { type: "slowDisk", validator, by: stream.between(50, 1_200) },
    { type: "delay", ...links, by: stream.between(200, 900) },
    { type: "delay", ...links, to: some, by: stream.between(1_000, 5_000) },
    { type: "drop", ...links, chance: `${stream.between(10, 60)}%` },
    { type: "cut", ...links, to: some },
  ]);
  return { ...fault, ...timeAt(site) };
}

/** Other validators go down, the standby fails, or both nodes have the same fault. */
function outageAt(site: Site): readonly Written[] {
  const { stream, validator, standby, others } = site;
  const time = timeAt(site);
  const kill = (node: number): Written => ({ type: "kill", validator: node, ...time });
  const cut = (node: number): Written => ({ type: "cut", from: node, to: others, bothWays: true, ...time });
  const hang = (node: number): Written => ({ type: "slowDisk", validator: node, by: stream.between(2_000, 6_000), ...time });
  const halting = stream.shuffled(others).slice(0, 2);
  return stream.pick([
    others.map(kill),
    halting.map(kill),
    halting.slice(0, 1).map(kill),
    [kill(standby)],
    [cut(standby)],
    [cut(validator), cut(standby)],
    [hang(validator), hang(standby)],
  ]);
}
