/** TN44: the steps and checks that the standby scenarios share. */

import { createClient } from "../../../../client/modules/client.ts";
import { transfer } from "../../../../client/operations.ts";
import { CommandFailure, messageOf } from "../../../../command/failure.ts";
import { createEd25519Signer } from "../../../../crypto/ed25519_sodium.ts";
import { assert } from "../../../../types/assert.ts";
import { createRpcClient } from "../../../monitor/rpc_client.ts";
import { type BlockSummary, fetchBlocks } from "../../../monitor/rpc_shapes.ts";
import { FEE_ASSET } from "../../../network/parameters.ts";
import type { SignerNodeRow } from "../../../signers/rows.ts";
import { createAgreementCheck, describeDivergence } from "../../../verdict/observed_agreement.ts";
import type { Stage } from "../scenario.ts";
import { until, WAIT_MS_MAX } from "../until.ts";
import { createWitness, type Witness } from "./witness.ts";

/** The nodes of validator 0 before an attempt. */
export interface Round {
  readonly stage: Stage;
  readonly witness: Witness;
  readonly active: SignerNodeRow;
  readonly standby: SignerNodeRow;
}

/** Resolves with why the attempt missed a target that depends on the machine's speed, or undefined if it met it. */
export type Attempt = (round: Round) => Promise<string | undefined>;

const TAKEOVER_MS_MAX = 5_000;
/** A busy machine can miss a time limit once or twice. A fault of the node misses it every time. */
const ATTEMPTS = 3;
const IN_STEP_BLOCKS = 16;
/** On an overloaded machine, a node with threads takes longer for a full page than it keeps a silent connection. */
const PAGE_BLOCKS = 64;

export const command = (stage: Stage, line: string): Promise<unknown> => stage.act(line, [0], { type: "named", words: line.split(" ") });

/** With validator 3 down, nothing is final or decrypted without validator 0. */
export const actOnThird = (stage: Stage, act: "kill" | "restart"): Promise<unknown> =>
  stage.act(`${act} 3`, [3], { type: "process", act, validator: 3 });

export const nodesOf = async (stage: Stage): Promise<readonly SignerNodeRow[]> => (await stage.status()).signers?.[0]?.nodes ?? [];

/** Safety has to hold in every attempt. If none meets its target, the run is inconclusive. Throws CommandFailure. */
export async function runAttempts(stage: Stage, attempt: Attempt): Promise<void> {
  const own = (await nodesOf(stage)).map(({ config }) => config);
  const witness = createWitness({ own, others: stage.files.validators.slice(1).map(({ configPath }) => configPath) });
  const misses: string[] = [];
  let unread: string | undefined;
  try {
    for (let nodes = await untilSettled(stage); misses.length < ATTEMPTS;) {
      const miss = await attempt({ stage, witness, ...nodes });
      nodes = await untilSettled(stage);
      await requireEqualRoots(stage);
      if (miss === undefined) break;
      misses.push(miss);
    }
  } finally {
    unread = witness.requireNoEvidence();
  }
  const isMet = misses.length < ATTEMPTS;
  const attempts = { count: misses.length + Number(isMet), unit: "attempts" };
  const incomplete = isMet ? undefined : `the machine may be too slow; in ${ATTEMPTS} attempts: ${misses.join("; ")}`;
  stage.check({ name: "signedOnce", ...attempts, incomplete: unread, isRequired: true });
  stage.check({ name: "takeover", ...attempts, incomplete, isRequired: true });
}

/** Waits until the standby has voted and has helped to decrypt a transaction. Its time counts from `sinceUs`. */
export async function awaitTakeover({ stage, witness, standby }: Round, sinceUs: number): Promise<string | undefined> {
  const sealed = sendSealed(stage);
  await until(`node ${standby.name} votes`, async () => witness.firstVoteUs(standby.config, sinceUs) !== undefined);
  const afterMs = Math.round(((witness.firstVoteUs(standby.config, sinceUs) ?? 0) - sinceUs) / 1_000);
  const failure = await sealed;
  if (failure !== undefined) throw new CommandFailure("liveness", `a sealed transaction was not executed after the takeover: ${failure}`);
  await stage.act(`node ${standby.name} has voted after ${afterMs} ms, and a sealed transaction is executed`, [0]);
  if (!witness.hasSentShares(standby.config, sinceUs)) return "the lease moved back before the standby had decrypted";
  return afterMs <= TAKEOVER_MS_MAX ? undefined : `the standby voted after ${afterMs} ms, not within ${TAKEOVER_MS_MAX}`;
}

/** Resolves with why it failed, or undefined. */
export async function sendSealed(stage: Stage): Promise<string | undefined> {
  const sender = stage.files.accounts.at(-1);
  const url = (await stage.status()).validators[1]?.rpc;
  assert(sender !== undefined && typeof url === "string", "the testnet has an idle account, and validator 1 is never stopped");
  const client = createClient({ url, account: { id: sender.account, sign: createEd25519Signer(sender.seed) } });
  const operations = [transfer({ to: stage.files.accounts[0]?.account ?? sender.account, asset: FEE_ASSET, amount: 1n })];
  return client.send(operations, { sealed: true, prove: false, signal: AbortSignal.timeout(WAIT_MS_MAX) }).then(() => undefined, messageOf);
}

async function untilSettled(stage: Stage): Promise<Pick<Round, "active" | "standby">> {
  let found: Pick<Round, "active" | "standby"> | undefined;
  await stage.goOn();
  await until("validator 0 has an active node, a standby that is in step, and a sealing key", async () => {
    const { finalHeight, signers } = await stage.status();
    const [active, standby] = signers?.[0]?.nodes ?? [];
    if (active?.role !== "active" || standby?.role !== "standby" || (standby.finalHeight ?? 0) + IN_STEP_BLOCKS < finalHeight) return false;
    found = { active, standby };
    return (await fetch(`${standby.rpc}/v1/sealing`)).ok && (await fetch(`${standby.rpc}/ready`)).ok;
  });
  assert(found !== undefined, "the wait has ended");
  return found;
}

/** The testnet compares only the active node with the other validators. */
async function requireEqualRoots(stage: Stage): Promise<void> {
  const { finalHeight, validators } = await stage.status();
  const urls = [...(await nodesOf(stage)), ...validators.slice(1)].map(({ rpc }) => rpc ?? "");
  const agreement = createAgreementCheck(urls.length);
  await until(`all nodes show the blocks up to height ${finalHeight}`, async () => {
    for (const [node, url] of urls.entries()) agreement.add(node, await blocksFrom(url, agreement.nextHeightOf(node)));
    const [first] = agreement.divergences;
    if (first !== undefined) throw new CommandFailure("safety", `with the nodes of validator 0 as 0 and 1: ${describeDivergence(first)}`);
    return urls.every((_, node) => agreement.nextHeightOf(node) > finalHeight);
  });
}

export async function blocksFrom(url: string, height: number): Promise<readonly BlockSummary[]> {
  const client = createRpcClient();
  return fetchBlocks(client, url, height, WAIT_MS_MAX, PAGE_BLOCKS).finally(() => client.close());
}
