/** The `info` log of a running node: periodic summaries, connection updates, slashings, and why nothing becomes final. */

import { messageOf } from "../../command/failure.ts";
import type { FinalizedBlock } from "../../engine/replica/interface.ts";
import type { NetworkEvent } from "../../p2p/interface.ts";
import type { SlashRecord } from "../../types/members/member_table.ts";
import { blockTimeMessage } from "../rpc/diagnostics/clock_message.ts";
import type { Logger } from "./logger.ts";

export interface ActivityLog {
  onFinalized(blocks: readonly FinalizedBlock[]): void;
  onNetworkEvent(event: NetworkEvent): void;
  /** Old data could not be read for a peer. The store is damaged, and the operator would not learn of it otherwise. */
  onUnreadable(error: unknown): void;
  stop(): void;
}

export interface ActivityLogOptions {
  readonly log: Logger;
  readonly intervalMs: number;
  /** Monotonic. */
  readonly elapsedMs: () => number;
  /** Read once for each summary line. */
  readonly state: () => {
    readonly height: number;
    readonly view: number;
    readonly peers: number;
    readonly isCatchingUp: boolean;
    readonly whyNotFinal: string | null;
    readonly whyNotLinked: string | undefined;
    /** Z20: why this validator's prepare votes reach no quorum. */
    readonly whySilent?: string | undefined;
    readonly hasStoppedSigning: boolean;
    readonly blockTimeAheadMs: number;
    readonly p50Ms: number | undefined;
    readonly p99Ms: number | undefined;
  };
  /** Messages that describe the sealing key and the validator set. */
  readonly standing: () => readonly string[];
  /** E22: the slash records in the state. */
  readonly slashRecords: () => readonly SlashRecord[];
}

/** Each kind of warning is logged once in this interval, because its cause lasts and must not fill the log. */
const WARNING_REPEAT_MS = 60_000;

const OTHER_GENESIS_HINT = "its genesis is not ours; compare the chain ids that --check prints";

const REFUSAL_HINTS: Partial<Record<NonNullable<NetworkEvent["refusal"]>, string>> = {
  wrongChain: OTHER_GENESIS_HINT,
  wrongValidatorSet: OTHER_GENESIS_HINT,
  twoNodesOneKey: "another process runs with the same key",
};

function withAdvice(detail: string, refusal: NetworkEvent["refusal"]): string {
  const advice = refusal && REFUSAL_HINTS[refusal];
  return advice === undefined ? detail : `${detail}: ${advice}`;
}

function slashMessage({ member, ed25519PublicKey, epoch, view, fine }: SlashRecord): string {
  const who = `member ${member.slice(0, 8)} (key ${ed25519PublicKey.slice(0, 8)})`;
  const what = `contradicting signatures in view ${view} of epoch ${epoch}, and ${fine === 0n ? "pays no fine" : `is fined ${fine}`}`;
  return `${who} is slashed for ${what}. It is removed as soon as the set can do without it; after "jailMs" its owner may apply again with new keys`;
}

export function createActivityLog({ log, intervalMs, elapsedMs, state, standing, slashRecords }: ActivityLogOptions): ActivityLog {
  let blocks = 0;
  let transactions = 0;
  let lastHeight = state().height;
  let wasCatchingUp = false;
  let said: readonly string[] = [];
  const isWarningDue = createWarningLimit(elapsedMs);
  const warnOfLasting = createLastingWarnings(log, isWarningDue);

  function summarize(): void {
    const { height, view, peers, isCatchingUp, whyNotFinal, hasStoppedSigning, p50Ms, p99Ms, ...lasting } = state();
    const seconds = intervalMs / 1_000;
    const rates = { blocksPerSecond: blocks / seconds, transactionsPerSecond: transactions / seconds };
    if (hasStoppedSigning) log.error({ height, view }, whyNotFinal ?? "this validator has stopped signing");
    if (height === lastHeight && whyNotFinal !== null) log.warn({ height, view, peers, whyNotFinal }, "nothing became final");
    else log.info({ height, view, peers, ...rates, p50Ms, p99Ms }, "final");
    if (isCatchingUp !== wasCatchingUp) log.info({ height }, isCatchingUp ? "catching up" : "caught up");
    // The error above already says why a validator that has stopped signing is silent.
    warnOfLasting(hasStoppedSigning ? { ...lasting, whySilent: undefined } : lasting);
    wasCatchingUp = isCatchingUp;
    lastHeight = height;
    blocks = 0;
    transactions = 0;
  }

  /** Logs each message once, when it becomes true. */
  function sayHowThingsStand(): void {
    const before = said;
    said = standing();
    for (const message of said) if (!before.includes(message)) log.info(message);
  }

  const timer = setInterval(summarize, intervalMs);

  return {
    onFinalized(finalized) {
      blocks += finalized.length;
      // Blocks replayed at startup are not reported here, so each slashing is logged once.
      for (const slashRecord of slashRecords()) {
        const { height } = slashRecord;
        if (finalized.some(({ header }) => header.height === height)) log.warn({ height }, slashMessage(slashRecord));
      }
      sayHowThingsStand();
      for (const { header } of finalized) transactions += header.transactionCount;
    },
    onNetworkEvent({ code, detail, peer, refusal }) {
      switch (code) {
        case "listenFailed":
        case "noPeers":
        case "peerBanned":
        case "peerUnreachable":
          log.warn({ code, peer }, detail);
          return;
        case "listening":
        case "peerUp":
        case "peerDown":
        case "builderUp":
        case "builderDown":
          log.info({ code, peer }, detail);
          return;
        case "peerRefused":
          if (isWarningDue(detail)) log.warn({ code, peer }, withAdvice(detail, refusal));
          else log.debug({ code, peer }, detail);
          return;
        case "frameDropped":
        case "dialFailed":
          log.debug({ code, peer }, detail);
          return;
      }
    },
    onUnreadable(error) {
      if (isWarningDue("unreadable")) log.error({ reason: messageOf(error) }, "cannot serve a peer");
    },
    stop() {
      clearInterval(timer);
    },
  };
}

/** Returns whether a warning of this kind is due. The kinds are codes and the network's messages, of which there are about a dozen. */
function createWarningLimit(elapsedMs: () => number): (kind: string) => boolean {
  const warnedMs = new Map<string, number>();
  return (kind) => {
    const atMs = elapsedMs();
    const lastMs = warnedMs.get(kind);
    if (lastMs !== undefined && atMs - lastMs < WARNING_REPEAT_MS) return false;
    warnedMs.set(kind, atMs);
    return true;
  };
}

type Lasting = Pick<ReturnType<ActivityLogOptions["state"]>, "whyNotLinked" | "whySilent" | "blockTimeAheadMs">;

/** Call the result with each summary. Links and votes take a moment after a start, so they warn from the second summary in a row on. */
function createLastingWarnings(log: Logger, isDue: (kind: string) => boolean): (lasting: Lasting) => void {
  let before: Lasting | undefined;
  return (lasting) => {
    const { whyNotLinked, whySilent, blockTimeAheadMs } = lasting;
    if (whyNotLinked !== undefined && before?.whyNotLinked !== undefined && isDue("notLinked"))
      log.warn({ code: "notLinked" }, whyNotLinked);
    if (whySilent !== undefined && before?.whySilent !== undefined && isDue("notVoting"))
      log.warn({ code: "notVoting" }, `this validator's votes reach no quorum: ${whySilent}`);
    const ahead = blockTimeMessage(blockTimeAheadMs);
    if (ahead !== undefined && isDue("blockTimeAhead")) log.warn({ code: "blockTimeAhead", blockTimeAheadMs }, ahead);
    before = lasting;
  };
}
