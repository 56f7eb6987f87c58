/** Only the protocol settings that genesis holds apply, `roundTripMs`, and the distances of state sync. The others are simulated. */

import { DEFAULT_PROTOCOL } from "../../../chaos/scenario/defaults.ts";
import type { Protocol } from "../../../chaos/scenario/manifest.ts";
import { resendMsFor } from "../../../consensus/distance.ts";
import { obstacleIf, type ScenarioPart } from "./part.ts";

const TIMING: readonly (keyof Protocol)[] = ["deltaMsMin", "deltaMsMax", "heartbeatMs"];

export const protocolPart: ScenarioPart = {
  obstacles({ protocol }) {
    // Real nodes take a snapshot at every common height, and simulated ones only if they are told to.
    const taken = protocol.snapshotBlocks === protocol.commonHeightsApart ? [...TIMING, "snapshotBlocks"] : TIMING;
    const changed = (Object.keys(DEFAULT_PROTOCOL) as (keyof Protocol)[]).filter(
      (name) => !taken.includes(name) && JSON.stringify(protocol[name]) !== JSON.stringify(DEFAULT_PROTOCOL[name]),
    );
    const optional = [
      "answerBytesMax",
      "newRulesFromHeight",
      "checkpointDepth",
      "proofDelayMs",
      "sharedChecks",
      "samplesPerSecond",
    ] as const;
    const ofRealNodes: Partial<Protocol> = { resendMs: resendMsFor(protocol) };
    const only = [...changed, ...optional].filter((name) => protocol[name] !== undefined && protocol[name] !== ofRealNodes[name]);
    return obstacleIf(only.length > 0, `protocol: ${only.join(", ")}: real nodes have their own; leave that out`);
  },
  chaos({ protocol: { commonHeightsApart, joiningLead, prunes }, expectStateSync: validators, phases }) {
    if ((commonHeightsApart ?? joiningLead) === undefined) return {};
    const expected = validators && { expected: { validators, farBlocksMs: phases.settleMsMax / 2 } };
    return { stateSync: { commonHeightsApart, joiningLead, ...(prunes && { prunes }), ...expected } };
  },
};
