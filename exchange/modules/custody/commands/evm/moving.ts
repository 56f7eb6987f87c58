/** The owner's next step in a move to a successor, as the two contracts show it (CU65 to CU67). */

import { type ContractSummary, type EvmProvider, PAGE_MAX, readContract } from "../../client/contract.ts";
import { EvmError, REFUSALS } from "../../client/evm_error.ts";
import { hasPhases } from "../../versions.ts";
import { isMoveTo, moveIdOf } from "../../wire/log.ts";
import type { EvmAddress } from "../../wire/terms.ts";
import type { Deployment, SignedWithdrawal } from "../../wire/typed_data.ts";
import { ownerCalls } from "./calls.ts";

export interface OwnerStep {
  /** What the owner's multisig sends now, in this order. */
  readonly calls: readonly { readonly to: string; readonly data: string }[];
  readonly next: string;
}

export interface Move extends Deployment {
  readonly successor: EvmAddress;
  /** CU67: the keys that sign the first contract's last payment. */
  readonly movers?: readonly string[] | undefined;
}

/** As a daily limit it lets all funds out, and as a minimum it lets no deposit in. */
export const UNLIMITED = 2n ** 128n - 1n;
/** CU34: a proposal expires so long after its delay. */
const WINDOW_MS = 7 * 86_400_000;
const PLAN = "When the module has applied the move's entry, submit a plan that names the new contract.";
const AFTER_DELAY = "Run this command again after the delay, and within seven days of its end.";

/** Throws EvmError. */
export async function nextMoveStep(evm: EvmProvider, move: Move): Promise<OwnerStep> {
  const { old, successor } = await readBoth(evm, move);
  const isTakenOver = successor.phase !== "unopened";
  const { calls, next } = isTakenOver ? { calls: [], next: `The successor has taken over. ${PLAN}` } : await stepOf(evm, move, old);
  // CU115: the successor would open with neither the pause nor the hold.
  const pauses = !isTakenOver && !successor.isPaused && (old.isPaused || old.heldUntilMs !== undefined);
  if (!pauses && !successor.isPaused) return { calls, next };
  const notBefore = old.heldUntilMs === undefined ? "" : `, and not before ${new Date(old.heldUntilMs).toISOString()}`;
  return {
    calls: pauses ? [{ to: move.successor, data: ownerCalls.pause() }, ...calls] : calls,
    next: `${next} The successor stays paused until you send it \`owner resume\`. Do so once it lists no stolen key${notBefore}.`,
  };
}

async function stepOf(evm: EvmProvider, move: Move, old: ContractSummary): Promise<OwnerStep> {
  const { contract, successor } = move;
  const entry = await findMoveEntry(evm, move, old);
  if (entry !== undefined) {
    const pause = !hasPhases(old.version) && !old.isPaused ? [{ to: contract, data: ownerCalls.pause() }] : [];
    return { calls: [...pause, { to: successor, data: ownerCalls.takeOver(entry) }], next: PLAN };
  }
  if (!hasPhases(old.version)) return firstContractStep(evm, move, old);
  if (old.phase !== "open" && old.phase !== "moving") throw new EvmError("paused", REFUSALS.IsClosed);
  const { exitAtMs = 0 } = old;
  if (old.successor !== successor || old.timeMs > exitAtMs + WINDOW_MS)
    return { calls: [{ to: contract, data: ownerCalls.proposeMove(successor) }], next: AFTER_DELAY };
  if (old.timeMs < exitAtMs) return waitUntil(exitAtMs);
  return { calls: [{ to: contract, data: ownerCalls.move() }], next: "Then run this command again." };
}

/** CU67: the payment that moves the first contract's funds. Its default amount is the whole balance. Throws EvmError. */
export async function movePaymentOf(evm: EvmProvider, move: Move, amount?: bigint): Promise<SignedWithdrawal> {
  const { old } = await readBoth(evm, move);
  if (hasPhases(old.version) || old.depositMin !== UNLIMITED)
    throw new EvmError(
      "badInput",
      "Only a first contract whose deposits are closed moves by a payment. Run `sealstone custody owner move`.",
    );
  return { id: moveIdOf(move.successor), to: move.successor, amount: amount ?? old.balance, count: old.count, logHash: old.logHash };
}

async function readBoth(evm: EvmProvider, move: Move) {
  const old = await readContract(evm, move).summary();
  const successor = await readContract(evm, { evmChainId: move.evmChainId, contract: move.successor }).summary();
  if (successor.predecessor !== move.contract) throw new EvmError("badInput", `${REFUSALS.BadSuccessor} Deploy it with --predecessor.`);
  return { old, successor };
}

async function findMoveEntry(evm: EvmProvider, move: Move, old: ContractSummary): Promise<number | undefined> {
  if (hasPhases(old.version)) return old.phase === "moved" && old.successor === move.successor ? old.count : undefined;
  const reader = readContract(evm, move);
  if ((await reader.withdrawalStage(moveIdOf(move.successor))).stage !== "paid") return undefined;
  const after = Math.max(0, old.count - PAGE_MAX);
  const { entries } = await reader.entries({ after, max: PAGE_MAX, at: "latest" });
  const at = entries.findIndex((entry) => isMoveTo(entry, move.successor));
  // Stolen keys may have used the id, and left the funds where they were.
  if (at >= 0 && old.depositMin === UNLIMITED && (entries[at]?.amount ?? 0n) >= old.balance) return after + at + 1;
  throw new EvmError("badInput", "A payment has used up the id of this move, and has not moved the funds. Deploy another successor.");
}

async function firstContractStep(evm: EvmProvider, move: Move, old: ContractSummary): Promise<OwnerStep> {
  const { contract: to, movers } = move;
  if (old.depositMin === UNLIMITED) {
    const next = "The movers run `sealstone custody move sign`, and anybody `sealstone custody move send`. Then run this command again.";
    return { calls: old.isPaused ? [{ to, data: ownerCalls.resume() }] : [], next };
  }
  const { proposed, witnesses } = await readContract(evm, move).roles();
  const hasOtherMovers = movers !== undefined && movers.toSorted().join() !== proposed.witnesses.join();
  if (old.changeAtMs === undefined || proposed.depositMin !== UNLIMITED || hasOtherMovers) {
    if (movers === undefined) throw new EvmError("badInput", "The first contract moves by a payment. Name its signers with --movers.");
    if (movers.some((each) => witnesses.includes(each)))
      throw new EvmError("badInput", "A mover needs a new key, since witnesses go on signing withdrawals.");
    return {
      calls: [{ to, data: ownerCalls.propose({ witnesses: movers, dailyLimit: UNLIMITED, depositMin: UNLIMITED }) }],
      next: AFTER_DELAY,
    };
  }
  if (old.timeMs < old.changeAtMs) return waitUntil(old.changeAtMs);
  return { calls: [{ to, data: ownerCalls.enact() }], next: "That ends deposits and withdrawals. Then run this command again." };
}

const waitUntil = (timeMs: number): OwnerStep => ({ calls: [], next: `Run this command again after ${new Date(timeMs).toISOString()}.` });
