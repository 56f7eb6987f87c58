/** TN44, RS19: every validator's active node dies for good, after blocks that no standby has seen. Only the signers have those. */

import { CommandFailure } from "../../../../command/failure.ts";
import { assert } from "../../../../types/assert.ts";
import type { SignerNodeRow } from "../../../signers/rows.ts";
import { createAgreementCheck, describeDivergence } from "../../../verdict/observed_agreement.ts";
import type { Stage } from "../scenario.ts";
import { until } from "../until.ts";
import { blocksFrom } from "./takeover.ts";
import { createWitness } from "./witness.ts";

/** More than the commit votes that a node repeats, so the standbys have to make the lost CCs again one by one. */
const UNSEEN_BLOCKS = 8;
const BLOCKS_AFTER = 4;

/** `meanwhile` runs while the standbys are down. */
export async function loseSite(stage: Stage, meanwhile?: () => Promise<void>): Promise<void> {
  await stage.goOn();
  await until("every validator has an active node and a ready standby", async () => {
    const areReady = (await pairsOf(stage)).map(async ([active, standby]) => {
      if (active?.role !== "active" || standby?.role !== "standby") return false;
      return (await fetch(`${standby.rpc}/v1/sealing`)).ok && (await fetch(`${standby.rpc}/ready`)).ok;
    });
    return (await Promise.all(areReady)).every(Boolean);
  });
  const [own = [], ...others] = (await pairsOf(stage)).map((nodes) => nodes.map(({ config }) => config));
  const witness = createWitness({ own, others: others.flat() });
  await actOnAll(stage, "kill standby");
  const { finalHeight: seenHeight } = await stage.status();
  await meanwhile?.();
  await until("the active nodes go on", async () => (await stage.status()).finalHeight >= seenHeight + UNSEEN_BLOCKS);
  const agreement = createAgreementCheck(2);
  agreement.beginAfter(seenHeight);
  agreement.add(0, await blocksFrom(await activeUrlOf(stage), seenHeight + 1));
  await actOnAll(stage, "kill active");
  await actOnAll(stage, "restart standby");
  const goal = (await stage.status()).finalHeight + BLOCKS_AFTER;
  await until(`the standbys make height ${goal} final without the active nodes`, async () =>
    (await pairsOf(stage)).every(([active]) => (active?.finalHeight ?? 0) >= goal),
  );
  await stage.goOn();
  agreement.add(1, await blocksFrom(await activeUrlOf(stage), seenHeight + 1));
  const [first] = agreement.divergences;
  if (first !== undefined) throw new CommandFailure("safety", `with the nodes of validator 0 as 0 and 1: ${describeDivergence(first)}`);
  stage.check({ name: "signedOnce", count: 1, unit: "attempts", incomplete: witness.requireNoEvidence(), isRequired: true });
}

/** The node that a validator's index names comes first. */
const pairsOf = async (stage: Stage): Promise<readonly (readonly SignerNodeRow[])[]> =>
  (await stage.status()).signers?.map(({ nodes }) => nodes) ?? [];

export async function activeUrlOf(stage: Stage): Promise<string> {
  const url = (await pairsOf(stage))[0]?.[0]?.rpc;
  assert(typeof url === "string", "the active node of validator 0 runs");
  return url;
}

function actOnAll(stage: Stage, line: string): Promise<unknown> {
  const validators = [...stage.files.validators.keys()];
  const commands = validators.map((validator) => ({ type: "named", words: `${line}${validator}`.split(" ") }));
  return stage.act(`${line}${validators.join(",")}`, validators, ...commands);
}
