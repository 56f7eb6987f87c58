/** The extra actors of a scenario with sealed transactions: a client that keeps sealing, optionally a builder with a searcher, and the
 *  outcomes that they expect. The scenario ends only when everything sealed before the last epoch is executed. */

import { DEFAULT_BUILDER, DEFAULT_SEALING } from "../../chaos/scenario/defaults.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { type Actor, FEE_ASSET } from "../../chaos/workload/genesis.ts";
import { signTogether } from "../../chaos/workload/searchers.ts";
import { builderRegister, transfer } from "../../client/operations.ts";
import { hashTransaction, sha256 } from "../../crypto/hashes.ts";
import type { Opportunity } from "../../types/blocks/building.ts";
import { asciiBytes, toHex } from "../../types/bytes.ts";
import { type AccountId, Height, type TransactionHash } from "../../types/ids.ts";
import { bindsGroups } from "../../types/protocol_rules.ts";
import { buildEnvelope, encodeContent } from "../../types/sealing/envelope.ts";
import type { KeyId } from "../../types/sealing/sealing.ts";
import { buildTransaction, type Operation } from "../../types/transactions/transaction.ts";
import { type BuilderDesk, createBuilderDesk } from "../cluster/builder_desk.ts";
import { createFastEd25519 } from "../cluster/fast_signatures.ts";
import { attackWithFormerShares } from "./former_holders.ts";
import type { EpochScenario, ScenarioSealing, Stage } from "./scenario.ts";
import { checkSealing } from "./sealed_checks.ts";

export interface SealedPlay {
  onBuildable(opportunity: Opportunity): void;
  /** What is still missing, in a sentence. */
  owed(): string | undefined;
}

export function sealedPlanOf({ sealing }: EpochScenario): Pick<Scenario, "sealing" | "builders"> {
  if (sealing === undefined) return {};
  return { sealing: { ...DEFAULT_SEALING, keygenWindowMs: 300 }, ...(sealing.hasBuilder === true ? { builders: [DEFAULT_BUILDER] } : {}) };
}

/** Accounts that must be funded at genesis. */
export const sealedAccountsOf = ({ sealing }: EpochScenario): readonly AccountId[] =>
  sealing === undefined ? [] : ROLES.map((role) => actorOf(role, createFastEd25519()).account);

export function withCheats(fixture: Fixture, { sealing }: EpochScenario): Fixture {
  return {
    ...fixture,
    createKeygen(self) {
      const isFirst = (): boolean => keygen.live === undefined;
      const keygen = fixture.createKeygen(
        self,
        self === undefined ? undefined : sealing?.cheatOf?.(self, { suite: fixture.suite, isFirst }),
      );
      return keygen;
    },
  };
}

export function startSealedPlay(stage: Stage, epochScenario: EpochScenario): SealedPlay | undefined {
  const { sealing } = epochScenario;
  if (sealing === undefined) return undefined;
  attackWithFormerShares(stage);
  checkSealing(stage, sealing);
  const owedSealed = sendSealed(stage, epochScenario, sealing);
  const builder = sealing.hasBuilder === true ? startBuilder(stage, epochScenario) : undefined;
  return { onBuildable: (opportunity) => builder?.onBuildable(opportunity), owed: () => owedSealed() ?? builder?.owed() };
}

const ROLES = ["sealer", "searcher", "builder"] as const;
const SEALED_MS = 50;
const RESEND_MS = 1_000;
const BUNDLE_MS = 60;
const EXPIRES_AFTER = 900;

const secretOf = (role: (typeof ROLES)[number]): Uint8Array => sha256(asciiBytes(`sealstone/simulator/story/${role}`));

function actorOf(role: (typeof ROLES)[number], ed25519: Fixture["ed25519"]): Actor {
  const secretKey = secretOf(role);
  return { account: toHex<AccountId>(ed25519.publicKeyOf(secretKey)), sign: (message) => ed25519.sign(secretKey, message), nonce: 0 };
}

function every({ after }: Stage, ms: number, act: () => void): void {
  const again = (): void => {
    act();
    after(ms, again);
  };
  after(ms, again);
}

function submit({ cluster }: Stage, bytes: Uint8Array): void {
  for (const node of cluster.nodes) if (node.state === "up") node.submit(bytes, 0);
}

/** The replica with the highest executed height. */
const foremostOf = ({ cluster }: Stage) =>
  cluster.nodes.flatMap(({ replica }) => replica ?? []).sort((left, right) => right.status.executedHeight - left.status.executedHeight)[0];

const blocksOf = (event: TraceEvent) => (event.type === "finalized" ? event.blocks : []);

function sendSealed(stage: Stage, epochScenario: EpochScenario, { everyMs = SEALED_MS, isResending }: ScenarioSealing): SealedPlay["owed"] {
  const { chainId, suite, ed25519, scenario } = stage.cluster.fixture;
  const sealer = actorOf("sealer", ed25519);
  const stream = createStream(scenario.seed, "sealer");
  const content = encodeContent({ operations: [transfer({ to: stage.accountOf(0), asset: FEE_ASSET, amount: 1n })] });
  const waiting = new Map<TransactionHash, { readonly bytes: Uint8Array; readonly keyId: KeyId }>();
  let laneEpoch = -1;
  every(stage, everyMs, () => {
    const foremost = foremostOf(stage);
    if (foremost?.sealingKey === undefined) return;
    const { keyId, publicKey } = foremost.sealingKey.key;
    const expiryHeight = Height.plus(foremost.status.executedHeight, EXPIRES_AFTER);
    const fields = { chainId, keyId, sender: sealer.account, nonce: sealer.nonce++, gasLimit: 1, fee: 10, expiryHeight };
    const bytes = buildEnvelope({ fields, content, suite, publicKey, randomness: stream.bytes(64), sign: sealer.sign, sha256 });
    // The checkers decide whether the key may change at all.
    for (const [hash, sent] of waiting) if (sent.keyId !== keyId) waiting.delete(hash);
    submit(stage, bytes);
    if (foremost.status.epoch < epochScenario.epochs) waiting.set(hashTransaction(bytes), { bytes, keyId });
  });
  every(stage, RESEND_MS, () => {
    if (isResending === true) for (const { bytes } of waiting.values()) submit(stage, bytes);
  });
  stage.onEvent((event) => {
    for (const { header, receipts } of blocksOf(event)) {
      const opened = receipts.slice(0, header.sealedCount).filter(({ code }) => code === 0);
      for (const { hash } of opened) waiting.delete(hash);
      if (opened.length > 0) laneEpoch = Math.max(laneEpoch, header.epoch);
    }
  });
  return () => {
    if (laneEpoch < epochScenario.epochs) return "Nothing sealed was executed in the last epoch.";
    return waiting.size === 0 ? undefined : `${waiting.size} sealed transactions of earlier epochs were never executed.`;
  };
}

/** Every validator of the last epoch must be paid for a block, and a bundle must be executed in that epoch. */
function startBuilder(stage: Stage, epochScenario: EpochScenario): SealedPlay {
  const { cluster } = stage;
  const { fixture } = cluster;
  const [builder, searcher] = [actorOf("builder", fixture.ed25519), actorOf("searcher", fixture.ed25519)];
  const plan = DEFAULT_BUILDER;
  const desk: BuilderDesk = createBuilderDesk({
    cluster: () => cluster,
    fixture,
    index: epochScenario.nodes,
    plan,
    secretKey: secretOf("builder"),
  });
  const signed = (actor: Actor, operation: Operation): Uint8Array => {
    const terms = {
      chainId: fixture.chainId,
      sender: actor.account,
      nonce: actor.nonce++,
      expiryHeight: Height.of(1_000_000),
      feeMax: 100n,
    };
    return buildTransaction({ payload: { ...terms, operations: [operation] }, sign: actor.sign });
  };
  let unpaid: Set<string | undefined> | undefined;
  let hasBundle = false;
  stage.onEvent((event) => {
    desk.observe(event);
    const last =
      event.type === "saved" ? event.durable.boundaries?.find(({ nextSet }) => nextSet.epoch === epochScenario.epochs) : undefined;
    if (last !== undefined) unpaid ??= new Set(last.nextSet.validators.map(({ seat }) => seat?.member));
    for (const { header, built, bundle } of blocksOf(event)) {
      if (header.epoch < epochScenario.epochs || built === undefined) continue;
      if (built.value > 0n) unpaid?.delete(built.proposer);
      hasBundle ||= bundle?.some(({ result }) => result !== "unfit" && result.isIncluded) === true;
    }
  });
  cluster.startValidator(epochScenario.nodes);
  const register = (): void => {
    if (!cluster.nodes.some(({ application }) => application?.takesBids)) return stage.after(BUNDLE_MS, register);
    submit(stage, signed(builder, builderRegister({ feeRecipient: builder.account, bond: BigInt(plan.bond) })));
  };
  register();
  every(stage, BUNDLE_MS, () => {
    const height = foremostOf(stage)?.status.executedHeight ?? 0;
    const transactions = [signed(searcher, transfer({ to: builder.account, asset: FEE_ASSET, amount: 100n }))];
    // A builder counts a transfer as a tip only if it is signed for its group.
    if (bindsGroups(fixture.genesis.parameters.rules)) signTogether(transactions, searcher);
    desk.submit({ searcher: 0, transactions, heights: [height + 1, height + 30], tip: 100n });
  });
  return {
    onBuildable: desk.onBuildable,
    owed: () =>
      hasBundle && unpaid?.size === 0 ? undefined : "The builder has not paid all validators of the last epoch, or brought no bundle.",
  };
}
