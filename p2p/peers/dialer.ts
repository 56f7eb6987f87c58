/** Keeps links to all configured validators. It dials a missing one at once, then retries for ever with back-off and jitter.
 *
 *  Of two validators the lower index dials, and the higher one waits a little each time, to avoid simultaneous dials. An attempt tries a
 *  peer's addresses in turn, each with its own deadline, starting with the one that worked last. */

import type { ValidatorIndex } from "../../types/ids.ts";
import { describeError } from "../errors.ts";
import type { PeerAddresses, UnreachablePeer } from "../interface.ts";
import type { NetworkLimits } from "../limits.ts";
import { type NetworkOptions, nameByNumber } from "../options.ts";

export type DialResult = { readonly ok: true } | { readonly ok: false; readonly detail: string; readonly isHopeless: boolean };

export interface Dialer {
  start(): void;
  /** The link with a validator is gone: dial soon. */
  onLost(validator: ValidatorIndex): void;
  onLinked(validator: ValidatorIndex): void;
  /** Replaces the set of peers to dial. */
  setPeers(peers: readonly PeerAddresses[]): void;
  /** Unlinked peers whose dials failed, by validator. */
  readonly unreachable: readonly UnreachablePeer[];
  stop(): void;
}

interface Target {
  readonly peer: PeerAddresses;
  /** The address that worked last. */
  goodAddress: string | undefined;
  /** Since when, and why, all dials have failed. */
  failure: { readonly sinceMs: number; reason: string } | undefined;
  attempts: number;
  timer: ReturnType<typeof setTimeout> | undefined;
  isDialing: boolean;
  reportedMs: number | undefined;
  complainedMs: number | undefined;
}

/** Failed dials of one peer are reported when they start and then this often. */
const REPORT_MS = 10_000;
/** RS10: a node that has taken over signs nothing that counts until it is linked, so at first it does not back off. */
const HURRIED_RETRY_MS = 100;

export function createDialer(options: {
  readonly limits: NetworkLimits;
  readonly self: ValidatorIndex | undefined;
  readonly peers: readonly PeerAddresses[];
  readonly hurriesForMs?: NetworkOptions["hurriesForMs"];
  readonly nameOf?: NetworkOptions["nameOf"];
  readonly randomBytes: (length: number) => Uint8Array;
  readonly nowMs: () => number;
  readonly isLinked: (validator: ValidatorIndex) => boolean;
  /** Connects and runs the handshake. Never rejects for a peer's fault; a rejection counts as a failed dial. */
  readonly dial: (address: string, validator: ValidatorIndex) => Promise<DialResult>;
  /** `peerUnreachable` is reported after `unreachableMs`, and again every `unreachableRepeatMs`. */
  readonly report: (code: "dialFailed" | "peerUnreachable", detail: string) => void;
}): Dialer {
  const { limits, self, nameOf = nameByNumber } = options;
  const targets = new Map<ValidatorIndex, Target>();
  let isStopped = true;
  const hurriesUntilMs = options.nowMs() + (options.hurriesForMs ?? Number.NEGATIVE_INFINITY);
  const isHurried = (): boolean => options.nowMs() < hurriesUntilMs;
  setPeers(options.peers);

  function setPeers(peers: readonly PeerAddresses[]): void {
    const before = new Map(targets);
    targets.clear();
    for (const peer of peers) {
      if (peer.validator === self) continue;
      const known = before.get(peer.validator);
      const isSame = known !== undefined && known.peer.addresses.join() === peer.addresses.join();
      if (isSame) before.delete(peer.validator);
      const target = isSame ? known : targetOf(peer);
      targets.set(peer.validator, target);
      if (!isSame) schedule(target, yieldMs(target));
    }
    for (const { timer } of before.values()) clearTimeout(timer);
  }

  /** Between 75 and 125 % of `ms`. */
  function jittered(ms: number): number {
    const [byte] = options.randomBytes(1);
    return ms * (0.75 + (byte ?? 128) / 512);
  }

  function yieldMs(target: Target): number {
    return self !== undefined && target.peer.validator < self && !isHurried() ? limits.dialYieldMs : 0;
  }

  function schedule(target: Target, afterMs: number): void {
    clearTimeout(target.timer);
    if (isStopped || targets.get(target.peer.validator) !== target) return;
    target.timer = setTimeout(() => {
      void attempt(target);
    }, afterMs);
  }

  async function dialOne(target: Target, address: string): Promise<DialResult> {
    try {
      return await options.dial(address, target.peer.validator);
    } catch (error) {
      return { ok: false, detail: describeError(error), isHopeless: false };
    }
  }

  /** Returns undefined if a link exists or is no longer needed. */
  async function dialAll(target: Target): Promise<{ readonly reason: string; readonly isHopeless: boolean } | undefined> {
    const { peer, goodAddress } = target;
    const addresses = [...peer.addresses].sort((left, right) => Number(right === goodAddress) - Number(left === goodAddress));
    const reasons: string[] = [];
    let isHopeless = true;
    for (const address of addresses) {
      const result = await dialOne(target, address);
      if (result.ok) target.goodAddress = address;
      if (result.ok || isStopped || options.isLinked(peer.validator)) return undefined;
      reasons.push(`${address}: ${result.detail}`);
      isHopeless &&= result.isHopeless;
    }
    return {
      reason: addresses.length === 0 ? "no address of it is known here, and it has not dialed this node" : reasons.join("; "),
      isHopeless,
    };
  }

  /** Never rejects: any failure schedules another attempt. */
  async function attempt(target: Target): Promise<void> {
    if (isStopped || target.isDialing || options.isLinked(target.peer.validator)) return;
    target.isDialing = true;
    const failed = await dialAll(target);
    target.isDialing = false;
    if (failed === undefined) {
      // The node at that address may have connected under another identity.
      if (!options.isLinked(target.peer.validator)) schedule(target, limits.dialRetryMsMax);
      return;
    }
    report(target, failed.reason);
    if (isHurried() && !failed.isHopeless) return schedule(target, HURRIED_RETRY_MS);
    const backoffMs = failed.isHopeless ? limits.dialRetryMsMax : limits.dialRetryMsMin * 2 ** target.attempts;
    target.attempts = Math.min(target.attempts + 1, 30);
    schedule(target, jittered(Math.min(limits.dialRetryMsMax, backoffMs)));
  }

  function report(target: Target, reason: string): void {
    const nowMs = options.nowMs();
    target.failure = { sinceMs: target.failure?.sinceMs ?? nowMs, reason };
    const peer = unreachableOf(target.peer, target.failure, nowMs);
    if (isDue(target.reportedMs, REPORT_MS)) {
      target.reportedMs = nowMs;
      options.report("dialFailed", `${nameOf(peer.validator)}: ${reason}`);
    }
    if (peer.forMs >= limits.unreachableMs && isDue(target.complainedMs, limits.unreachableRepeatMs)) {
      target.complainedMs = nowMs;
      options.report("peerUnreachable", `no connection with ${nameOf(peer.validator)} for ${Math.round(peer.forMs / 1_000)} s: ${reason}`);
    }
  }

  const isDue = (lastMs: number | undefined, everyMs: number): boolean => lastMs === undefined || options.nowMs() - lastMs >= everyMs;

  return {
    start() {
      isStopped = false;
      for (const target of targets.values()) schedule(target, yieldMs(target));
    },
    onLost(validator) {
      const target = targets.get(validator);
      if (target === undefined) return;
      target.attempts = 0;
      if (!target.isDialing) schedule(target, yieldMs(target) + jittered(limits.dialRetryMsMin));
    },
    onLinked(validator) {
      const target = targets.get(validator);
      if (target === undefined) return;
      target.attempts = 0;
      target.failure = undefined;
      target.reportedMs = undefined;
      target.complainedMs = undefined;
      clearTimeout(target.timer);
    },
    setPeers,
    get unreachable() {
      const nowMs = options.nowMs();
      return [...targets.values()].flatMap(({ peer, failure }) => (failure === undefined ? [] : [unreachableOf(peer, failure, nowMs)]));
    },
    stop() {
      isStopped = true;
      for (const target of targets.values()) clearTimeout(target.timer);
    },
  };
}

const targetOf = (peer: PeerAddresses): Target => ({
  peer,
  goodAddress: undefined,
  failure: undefined,
  attempts: 0,
  timer: undefined,
  isDialing: false,
  reportedMs: undefined,
  complainedMs: undefined,
});

function unreachableOf(
  { validator }: PeerAddresses,
  { sinceMs, reason }: { readonly sinceMs: number; readonly reason: string },
  nowMs: number,
): UnreachablePeer {
  return { validator, forMs: Math.round(nowMs - sinceMs), reason };
}
