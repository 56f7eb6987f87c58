/** Wraps the production parts of a validator with versions that accept injected faults. */

import { basename } from "node:path";
import process from "node:process";
import type { ReplaceableParts } from "../../node/machine/machine.ts";
import { createNetwork } from "../../p2p/network.ts";
import { type Conspire, createMisbehaviour } from "../byzantine/misbehaviour.ts";
import { createFaultyDisk } from "../disk/faulty_disk.ts";
import { openRoster } from "../trace/roster.ts";
import { setClock } from "./clock.ts";
import { withDyingWorker } from "./dying_worker.ts";
import { withEffectCounts } from "./effect_counts.ts";
import { withFaults } from "./faulty_network.ts";
import type { FaultFeed } from "./in_force.ts";

export interface FaultyPartsOptions {
  readonly feed: FaultFeed;
  /** The validator's directory, named as in `network_files.ts`. */
  readonly directory: string;
  readonly conspire: Conspire;
}

export function createFaultyParts({ feed: given, directory, conspire }: FaultyPartsOptions): Partial<ReplaceableParts> {
  const feed = withEffectCounts(given, directory);
  const self = Number(/^v(\d+)$/.exec(basename(directory))?.[1] ?? Number.NaN);
  setClock(feed, self);
  const misbehaviour = createMisbehaviour({ feed, conspire, tell: createLogWriter("byzantine") });
  return {
    // A shard worker is made to die from within a block.
    mayPart: ({ shardWorkers = 0 }) => shardWorkers === 0,
    openStore: createFaultyDisk(feed, { self, directory }),
    wrapMachine: (machine) => misbehaviour.wrapMachine(withDyingWorker(machine, directory)),
    openNetwork: misbehaviour.wrapNetwork(withFaults(createNetwork, feed, openRoster(directory))),
  };
}

/** The limit on log lines per second. A Byzantine validator that acts on every message would fill the disk. */
const LINES_MAX = 10;

/** Writes to the validator's log, in the logger's format. */
function createLogWriter(name: string): (detail: string) => void {
  let second = 0;
  let lines = 0;
  return (detail) => {
    const now = Date.now();
    if (Math.floor(now / 1_000) !== second) lines = 0;
    second = Math.floor(now / 1_000);
    if (lines++ < LINES_MAX) process.stderr.write(`${JSON.stringify({ level: 40, time: now, msg: `${name}: ${detail}` })}\n`);
  };
}
