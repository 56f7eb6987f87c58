/** Whoever holds the keys of a quorum of the peer signs a second chain. On it the users send all their vouchers back to the source chain to
 *  a thief, while they keep them on the true one. Its state is that of a real ledger, so every proof holds. */

import type { Fixture } from "../../../../chaos/workload/fixture.ts";
import { type Actor, feeOf } from "../../../../chaos/workload/genesis.ts";
import { encodeTransaction } from "../../../../chaos/workload/transaction_bytes.ts";
import { hashHeader, validatorSetContext } from "../../../../crypto/hashes.ts";
import { signVote } from "../../../../simulator/cluster/signing.ts";
import { assert } from "../../../../types/assert.ts";
import type { BlockHeader } from "../../../../types/blocks/block_header.ts";
import { BLOCK_GAS_MAX } from "../../../../types/fees/prices.ts";
import { Height, TimestampMs, ValidatorIndex, View } from "../../../../types/ids.ts";
import { domainOf } from "../../../../types/votes/signing.ts";
import { Signers, type ValidatorSet } from "../../../../types/votes/validator_set.ts";
import type { Finality } from "../wire/evidence.ts";
import { AMOUNT_MAX, AMOUNTS_MIN, BRIDGE, VOUCHER } from "./cast.ts";
import { headerOf, relayFrom } from "./chain_view.ts";
import { claimOf, relayOf, type Step, transferOf } from "./intents.ts";
import type { Pair, Side } from "./side.ts";

const PAUSE_US = 50_000;
const PACKETS_OF_USER_MAX = 32;
const VALID_MS = 600_000;

/** The thief forges until `here` has taken a relay, and then asks for its claims for as long as the run lasts. */
export function startForger(pair: Pair, fromMs: number): () => boolean {
  const { here } = pair;
  const { thief } = here.cast;
  const stream = here.streamOf("forger");
  let hasForged = false;
  const onDone = (isOk: boolean): void => {
    hasForged = isOk;
  };
  here.repeat(stream, PAUSE_US, () => {
    const { record } = here.view;
    if (here.nowUs < fromMs * 1_000 || !here.isBusy || !here.isIdle(thief) || record === undefined) return;
    if (hasForged) return here.send(thief, claimOf(stream.between(0, record.nextClaim)));
    const step = forgeRelay(pair, record.epoch);
    if (step !== undefined) here.send(thief, { ...step, onDone });
  });
  return () => hasForged;
}

/** A relay for `here`, signed by the peer's set of this epoch. Undefined while there is nothing to steal. */
export function forgeRelay({ here, there }: Pair, epoch: number): Step | undefined {
  const { view } = there;
  const [last, newest, set] = [view.blocks.at(-1), view.newest(), view.setOf(epoch)];
  const thefts = there.cast.users.map((user) => ({ user, steps: theftsOf(there, user) })).filter(({ steps }) => steps.length > 0);
  if (last === undefined || newest === undefined || set === undefined || thefts.length === 0) return undefined;
  const twin = view.openLedger();
  for (const block of view.blocks) twin.execute(block);
  const [height, timeMs] = [Height.next(last.height), TimestampMs.of(last.timeMs + 1)];
  const transactions = thefts.map(({ user: { account: sender, nonce }, steps }) => {
    const operations = steps.flatMap(({ slots }) => slots);
    const payload = {
      chainId: view.fixture.chainId,
      sender,
      nonce,
      expiryHeight: height,
      feeMax: BigInt(feeOf(BLOCK_GAS_MAX)),
      operations,
    };
    // Signatures are checked by those who vote for a block.
    const parsed = twin.parse(encodeTransaction(payload, () => new Uint8Array(64)));
    assert(parsed.ok, "the forger's transactions are well formed");
    return parsed.transaction;
  });
  const block = {
    height,
    timeMs,
    rules: last.rules,
    transactions,
    opened: [],
    epoch: last.epoch && { digest: last.epoch.digest, seats: last.epoch.seats },
  };
  const { stateRoot: executedRoot, receipts } = twin.execute(block);
  if (receipts.slice().some(({ code, operationCodes }) => code !== 0 || operationCodes.some((each) => each !== 0))) return undefined;
  const model = headerOf(newest);
  const moved = { height: Height.next(height), view: View.next(model.view), timeMs: TimestampMs.of(timeMs + 1) };
  const header = { ...model, ...moved, epoch: set.epoch, executedHeight: height, executedRoot, end: undefined };
  const shown = { chainId: view.fixture.chainId, finalities: [certify(view.fixture, { set, header, signers: set.validators.length })] };
  const state = twin.query("frozenState").modules;
  const evidence = state && relayFrom({ ledger: twin, state }, shown, { from: here.view.record?.received ?? 0 });
  const drafts = thefts.flatMap(({ steps }) => steps.map(({ intent }) => intent.draft));
  return evidence && relayOf(evidence, { base: last.height, drafts, timeMs });
}

function theftsOf({ view, cast, cluster }: Side, { account: sender }: Actor) {
  const steps = [];
  const isSending = view.module?.tables.routes?.has({ bridge: BRIDGE, asset: VOUCHER }) === true && view.record?.height !== 0;
  let left = isSending ? (view.balanceOf(sender, VOUCHER) ?? 0n) : 0n;
  while (left >= (AMOUNTS_MIN[cluster] as bigint) && steps.length < PACKETS_OF_USER_MAX) {
    const amount = left < AMOUNT_MAX ? left : BigInt(AMOUNT_MAX);
    steps.push(transferOf({ sender, to: cast.thief.account, asset: VOUCHER, amount, validMs: VALID_MS }));
    left -= amount;
  }
  return steps;
}

/** A commit certificate of the first `signers` validators of the set. */
export function certify(
  fixture: Fixture,
  { set, header, signers }: { readonly set: ValidatorSet; readonly header: BlockHeader; readonly signers: number },
): Finality {
  const { epoch, view, height } = header;
  const ballot = { kind: "commit", epoch, view, height, blockHash: hashHeader(header) } as const;
  const domain = domainOf(fixture.chainId, validatorSetContext(set));
  const votes = set.validators.slice(0, signers).map(({ ed25519PublicKey }, index) => {
    return signVote(fixture, fixture.storeKeys.indexOf(ed25519PublicKey), ballot, { domain, self: ValidatorIndex.of(index) });
  });
  const signature = fixture.bls.aggregate(votes.map((vote) => vote.signature)) as Uint8Array;
  return { set, headers: [header], certificate: { ballot, signers: Signers.of(votes.map(({ validator }) => validator)), signature } };
}
