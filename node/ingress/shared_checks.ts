/** Runs shared signature checks in a node: gives them a clock, timers and the links, and keeps the record of a forgery.
 *  Once a forgery was found, no attestation is trusted until the operator has removed that record and restarted the node (SP12).
 *
 *  With shared checks, a validator skips verifying a batch if validators with more than a third of the weight *attest* that they have
 *  verified it. engine/mempool/shared_checks.ts has the logic. */

import { randomInt } from "node:crypto";
import { closeSync, existsSync, fsyncSync, openSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { messageOf } from "../../command/failure.ts";
import { type Forgery, SAMPLES_PER_SECOND, SharedChecks } from "../../engine/mempool/shared_checks.ts";
import type { Replica } from "../../engine/replica/interface.ts";
import type { Network } from "../../p2p/interface.ts";
import type { NodeConfig } from "../config/config.ts";
import type { Logger } from "../operator/logger.ts";

export const FORGERY_FILE = "forgery.json";
const RANDOM_STEPS = 2 ** 32;

/** Undefined if the node checks every signature. */
export function startSharedChecks(parts: {
  readonly config: Pick<NodeConfig, "signatures" | "dataDirectory">;
  readonly replica: Pick<Replica, "checkingContext">;
  readonly network: Pick<Network, "broadcast">;
  readonly log: Pick<Logger, "info" | "error">;
}): SharedChecks | undefined {
  const { config, replica, network, log } = parts;
  if (config.signatures !== "shared") return undefined;
  const path = join(config.dataDirectory, FORGERY_FILE);
  const advice = `this node checks every signature itself; to share checks again, remove ${path} and restart it`;
  const isTrusting = !existsSync(path);
  if (isTrusting) log.info("shares signature checks: it trusts a batch that validators with more than a third of the weight have attested");
  else log.error(`an earlier run found a forged signature in a validator's batch, so ${advice}`);
  return new SharedChecks({
    context: () => replica.checkingContext,
    isTrusting,
    samplesPerSecond: SAMPLES_PER_SECOND,
    nowMs: () => performance.now(),
    random: () => randomInt(RANDOM_STEPS) / RANDOM_STEPS,
    // After a long turn, timers run before the sockets are read, where the attestation may be waiting.
    after: (ms, act) => void setTimeout(() => setImmediate(act), ms).unref(),
    attest: (attestation) => network.broadcast({ type: "attestation", ...attestation }),
    onForgery(forgery) {
      log.error(forgery, `validator ${forgery.attesters[0]} sent a batch with a forged signature, so ${advice}`);
      try {
        record(path, forgery);
      } catch (error) {
        log.error(`${path} cannot be written (${messageOf(error)}); set "signatures" to "all" before this node restarts`);
      }
    },
  });
}

/** The file counts by its existence, so it need not be written atomically. */
function record(path: string, forgery: Forgery): void {
  writeFileSync(path, `${JSON.stringify({ foundAt: new Date().toISOString(), ...forgery })}\n`);
  for (const each of [path, dirname(path)]) {
    const file = openSync(each, "r");
    try {
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
  }
}
