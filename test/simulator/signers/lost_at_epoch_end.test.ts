/** All active nodes of a sealed chain end an epoch and die, before any standby has decrypted its last blocks. */

import t from "tap";
import { expandLossSeed } from "../../../chaos/scenario/expand_loss.ts";
import { validatorOfNode } from "../../../chaos/scenario/signer_plan.ts";
import { runScenario } from "../../support/simulator.ts";

t.setTimeout(600_000);

const SCENARIO = expandLossSeed(294);
const CUT_OFF_US = 700_000;

/** The standbys see nothing from the key generation on, and only validators 0 and 1 get the CC of the closing block. No grant has a CC.
 *  Returns the violation, the epochs of the standbys' grants, and what they asked to have signed while they waited. */
function loseAll() {
  const epochs: number[] = [];
  const signed: string[] = [];
  function script({ hooks, nodes, pairs, scheduler }) {
    let isDead = false;
    let closingView: number | undefined;
    hooks.filter = ({ to, message }) => {
      if (isDead || scheduler.nowUs < CUT_OFF_US) return true;
      const validator = validatorOfNode(SCENARIO, to);
      if (!pairs.pairOf(validator).nodes.some(({ node, isActive }) => node === to && isActive)) return false;
      const header = message.proposal?.header;
      if (header?.end !== undefined) closingView ??= header.view;
      return closingView === undefined || validator < 2 || header?.view <= closingView || message.vote?.ballot.kind === "vote";
    };
    hooks.receive = (_, input) => {
      if (!isDead || input.type !== "leaseGranted") return input;
      epochs.push(input.grant.epoch);
      return { ...input, grant: { ...input.grant, proofs: input.grant.proofs.filter(({ type }) => type === "boundary") } };
    };
    hooks.intercept = (node, { type }) => /^sign/.test(type) && nodes[node].machineStatus.lease === "waiting" && signed.push(type) < 0;
    return (event) => {
      isDead ||= event.type === "stopped" && event.why === "wipe";
    };
  }
  return [runScenario(SCENARIO, { script }).violation, epochs.toSorted(), signed];
}

t.test(
  "RS19, RS22: holders that wait for the next epoch decrypt the last one, also with validators that have not seen it end",
  async (t) => {
    t.same(loseAll(), [undefined, [0, 0, 0, 1, 1], []]);
  },
);
