/** Shared signature checks of a simulated validator, as in node/ingress/shared_checks.ts. A restart counts as its operator's reset. */

import type { WireMessage } from "../../chaos/trace/events.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { SAMPLES_PER_SECOND, SharedChecks } from "../../engine/mempool/shared_checks.ts";
import type { Replica } from "../../engine/replica/interface.ts";
import type { Host } from "./host.ts";

/** Undefined if the validator checks every signature. */
export function createSharedChecks(parts: {
  readonly index: number;
  readonly host: Host;
  readonly replica: Replica;
  readonly after: (ms: number, act: () => void) => void;
  readonly send: (to: number, message: WireMessage) => void;
}): SharedChecks | undefined {
  const { index, host, replica, after, send } = parts;
  const { protocol, weights, seed } = host.fixture.scenario;
  if (index >= Math.min(protocol.sharedChecks ?? 0, weights.length)) return undefined;
  const stream = createStream(seed, `samples/${index}`);
  return new SharedChecks({
    context: () => replica.checkingContext,
    isTrusting: true,
    samplesPerSecond: protocol.samplesPerSecond ?? SAMPLES_PER_SECOND,
    nowMs: () => host.scheduler.nowUs / 1_000,
    random: () => stream.real(),
    after,
    attest(attestation) {
      for (const to of weights.keys()) if (to !== index) send(to, { type: "attestation", ...attestation });
    },
    onForgery: () => undefined,
  });
}
