/** BR8, BR49, BR72: compares each header that an end has accepted with its peer's chain, and freezes the end if they conflict. BR73: what
 *  cannot be compared is never taken for true. */

import "./codecs.ts";

import { nodeLacks } from "../../../../../client/http.ts";
import { ClientError, orThrow } from "../../../../../client/modules/errors.ts";
import { hashHeader } from "../../../../../crypto/hashes.ts";
import { blockHeaderCodec } from "../../../../../types/blocks/block.ts";
import { GAS_KIND } from "../../../../../types/fees/work.ts";
import type { TransactionHash } from "../../../../../types/ids.ts";
import { decodeLongOperation } from "../../../../../types/modules/long_operation.ts";
import { CHANGES } from "../../../../../types/revisions.ts";
import { statusRoute } from "../../../../../types/rpc/status.ts";
import { select } from "../../../../../types/schema/index.ts";
import { signedTransactionCodec } from "../../../../../types/transactions/transaction.ts";
import { bridges as api, type BridgeRecord } from "../../api.ts";
import { type FinalHeader, finalHeaderOf } from "../../crypto/finality.ts";
import { evidenceBytesOf, evidenceCodec, type Finality } from "../../wire/evidence.ts";
import { EVIDENCE_BYTES_MAX, HEADER_AHEAD_MS_MAX } from "../../wire/terms.ts";
import { type End, ignoreClientError, READ, refusal, validatorsAt } from "../end.ts";
import { type Direction, RELAYING } from "./events.ts";
import { certifiedAt, PeerChain } from "./peer_chain.ts";

interface Accepted extends FinalHeader {
  /** Undefined: only the end's tables name the header. */
  readonly transaction?: TransactionHash | undefined;
}

/** undecided: the peer has not reached the header's height or its time yet. */
type ValidationResult = "clear" | "undecided" | "frozen";

/** The events of the target's blocks above this height and from this time on. */
interface Since {
  readonly height: number;
  readonly timeMs: number;
}

/** Returns true if all that the end has accepted since then is on the peer's chain. With `sinceMs` 0 it also looks again at what it has
 *  cleared. `timeMs` is the end's block time. Throws ClientError for what it cannot tell or prove, after it has looked at all the rest. */
export type CheckHeaders = (end: BridgeRecord, times: { readonly sinceMs: number; readonly timeMs: number }) => Promise<boolean>;

/** Most rounds find a few events, and each has a header and a certificate. */
const PAGE_COUNTS = { first: 10, later: 100 } as const;
/** BR73: from this age on, a header that the peer's node has not reached is reported. */
const UNDECIDED_MS_MAX = 60_000;
const STATUS = select(statusRoute.response, ["finalHeight", "oldestHeight", "revision?"]);
const PAUSE_HINT = "It has no claim paid meanwhile. Unless another relayer can tell, have the guardian pause the bridge.";

export function createHeaderCheck(direction: Direction): CheckHeaders {
  /** The events of the target's blocks up to this one are done with. */
  let checkedHeight = 0;
  return async (end, { sinceMs, timeMs }) => {
    const round = new Round(direction, end, timeMs);
    // The checkpoint has the peer's time, which may be ahead.
    const since = { height: sinceMs === 0 ? 0 : checkedHeight, timeMs: Math.max(sinceMs, end.checkpointMs - HEADER_AHEAD_MS_MAX) };
    const newest = await round.checkEvents(since).catch((error: unknown) => round.fail(error));
    if (round.isClear && newest !== undefined) checkedHeight = newest;
    await round.checkTables().catch((error: unknown) => round.fail(error));
    return round.conclude();
  };
}

class Round {
  readonly #direction: Direction;
  readonly #end: BridgeRecord;
  readonly #timeMs: number;
  #verdict: ValidationResult = "clear";
  #failure: ClientError | undefined;
  #peer: PeerChain | undefined;

  constructor(direction: Direction, end: BridgeRecord, timeMs: number) {
    this.#direction = direction;
    this.#timeMs = timeMs;
    this.#end = end;
  }

  get isClear(): boolean {
    return this.#verdict === "clear" && this.#failure === undefined;
  }

  /** One header that fails must not hide the others. A failure that has cost a fee is kept, since the pause depends on that (BR50). */
  fail(error: unknown): undefined {
    if (!(error instanceof ClientError)) throw error;
    if (this.#failure === undefined || error.type === "executed") this.#failure = error;
  }

  conclude(): boolean {
    if (this.#failure !== undefined && this.#verdict !== "frozen") throw this.#failure;
    return this.isClear;
  }

  /** Newest first. Returns the height that the node had. */
  async checkEvents(since: Since): Promise<number | undefined> {
    const { target, signal } = this.#direction;
    let [before, newest]: [string | undefined, number | undefined] = [undefined, undefined];
    while (this.#verdict !== "frozen") {
      const count = before === undefined ? PAGE_COUNTS.first : PAGE_COUNTS.later;
      const read = await target.raw.events.accepted({ where: { bridge: target.bridge }, before, count }, { minHeight: 0, signal });
      if (nodeLacks(read)) throw noHistory();
      const { value, height } = orThrow(read, READ);
      newest ??= height;
      const events = value.events.filter((event) => event.height > since.height && event.timeMs >= since.timeMs);
      for (const { transaction, fields } of events) {
        const header = blockHeaderCodec.decode(fields.header);
        if (header.ok) await this.#check({ ...finalHeaderOf(header.value), transaction });
      }
      if (events.length < value.events.length) break;
      before = value.next;
      if (before !== undefined) continue;
      if (!(await this.#reachesBack(value.fromHeight, since))) throw noHistory();
      break;
    }
    return newest;
  }

  /** The highest header and the closing blocks may be older than the events, and a node without history has only them. */
  async checkTables(): Promise<void> {
    const [{ target, signal, knownHeaders }, end] = [this.#direction, this.#end];
    const { height, headerEpoch, headerMs, headerHash, isClosing } = end;
    if (height > 0) await this.#check({ epoch: headerEpoch, height, timeMs: headerMs, hash: headerHash, isClosing });
    // A true header of an epoch shows that the sets before it were true.
    const trueEpoch = knownHeaders.has(headerHash) ? headerEpoch : end.checkpointEpoch;
    for (let epoch = end.epoch - 1; epoch >= trueEpoch; epoch--) {
      const row = orThrow(await target.raw.replaced.get({ bridge: target.bridge, epoch }, { signal }), READ).value;
      if (row === undefined) return;
      await this.#check({ epoch, height: row.height, timeMs: row.headerMs, hash: row.headerHash, isClosing: true });
    }
  }

  /** Whether a history that begins at this height has all events since then. */
  async #reachesBack(fromHeight: number, since: Since): Promise<boolean> {
    if (fromHeight <= since.height + 1) return true;
    const { target, signal } = this.#direction;
    const first = await certifiedAt({ client: target.client, isFast: true, signal }, fromHeight);
    return typeof first === "object" && first.header.timeMs <= since.timeMs;
  }

  async #check(accepted: Accepted): Promise<void> {
    // A header from before the checkpoint was accepted before a thaw.
    if (this.#verdict === "frozen" || accepted.timeMs < this.#end.checkpointMs || this.#direction.knownHeaders.has(accepted.hash)) return;
    const result = await this.#compare(accepted).catch((error: unknown) => this.fail(error));
    if (result !== undefined && result !== "clear") this.#verdict = result;
  }

  async #compare(accepted: Accepted): Promise<ValidationResult> {
    const { source, signal, knownHeaders } = this.#direction;
    this.#peer ??= await openPeerChain(this.#direction);
    const own = await this.#peer.blockAt(accepted.height);
    if (typeof own === "object" && hashHeader(own.header) === accepted.hash) {
      knownHeaders.set(accepted.hash, true);
      return "clear";
    }
    const trust = await validatorsAt(source.client, accepted.epoch, signal);
    // A false set has come by a false closing block, which is the one to report.
    const isTrueSet = trust !== undefined && trust.validators.hash === (await this.#setHashOf(accepted.epoch));
    const witness = isTrueSet ? await this.#peer.witnessAgainst(accepted, { trust, sinceMs: this.#end.checkpointMs }) : undefined;
    if (witness !== undefined) return freeze(this.#direction, accepted, witness);
    if (own === undefined && this.#timeMs - accepted.timeMs < UNDECIDED_MS_MAX) return "undecided";
    const what = `This end has accepted a header for the peer's height ${accepted.height}`;
    if (own === undefined) throw refusal("headerUnchecked", `${what}, which the peer's node has not reached. ${PAUSE_HINT}`);
    if (own === "pruned") throw refusal("headerUnchecked", `${what}, which the peer's node has pruned. Use an archive. ${PAUSE_HINT}`);
    throw refusal("forkUnproven", `${what} that is not the peer's, and the relayer finds no proof of it. ${PAUSE_HINT}`);
  }

  async #setHashOf(epoch: number): Promise<string | undefined> {
    const { target, signal } = this.#direction;
    if (epoch === this.#end.epoch) return this.#end.setHash;
    return orThrow(await target.raw.replaced.get({ bridge: target.bridge, epoch }, { signal }), READ).value?.setHash;
  }
}

const noHistory = (): ClientError =>
  refusal("headerUnchecked", `This end's node lacks the events of the hold. Use one with \`rpc.history\`. ${PAUSE_HINT}`);

async function openPeerChain({ source, target, signal }: Direction): Promise<PeerChain> {
  const statusOf = ({ client }: End) => client.read((rpc) => rpc.call(statusRoute, {}, { read: STATUS.read, signal }), { signal });
  const [heights, { revision = 0 }] = await Promise.all([statusOf(source), statusOf(target)]);
  return new PeerChain({ client: source.client, isFast: revision >= CHANGES.recentBridgeHeaders.revision, signal }, heights);
}

async function freeze(direction: Direction, accepted: Accepted, witness: Finality): Promise<"frozen"> {
  const { source, target, signal, report } = direction;
  const { chainId } = await source.client.chain();
  const both = { chainId, finalities: [witness, ...(await finalitiesOf(direction, accepted))] };
  // One header is enough against the highest accepted one, or against a closing block.
  const evidence = evidenceCodec.encode(evidenceBytesOf(both) <= EVIDENCE_BYTES_MAX ? both : { chainId, finalities: [witness] });
  const fork = target.raw.operations.fork({ bridge: target.bridge, evidence });
  const { height } = await target.client.send([fork], { ...RELAYING, urgent: true, signal }).catch((error: unknown) => {
    if (!(error instanceof ClientError)) throw error;
    // BR76. The type stays, since the relayer's pause depends on it (BR50).
    const advice = `The proof of a forged header has not got through (${error.reason}). Have the guardian pause the bridge.`;
    throw new ClientError(advice, { type: error.type, reason: "forkUnproven", advice, cause: error });
  });
  report({ type: "fork", height, peerHeight: accepted.height });
  return "frozen";
}

/** The evidence with which the header was accepted. Its event lacks the descendants that may link it to its certificate. */
async function finalitiesOf({ target, signal }: Direction, { transaction }: Accepted): Promise<readonly Finality[]> {
  if (transaction === undefined) return [];
  const bytes = await target.client.read((rpc) => rpc.transactionBytes(transaction, { signal }), { signal }).catch(ignoreClientError);
  const signed = bytes && signedTransactionCodec.decode(bytes);
  // GW3: a gas slot may follow the operation.
  const slots = signed?.ok === true ? signed.value.payload.operations.filter(({ kind }) => kind !== GAS_KIND) : [];
  const payload = decodeLongOperation(slots)?.payload;
  const input = payload && api.operations.relay.decode(payload, 0);
  const evidence = input && evidenceCodec.decode(input.evidence);
  return evidence?.ok === true ? evidence.value.finalities.slice(0, 1) : [];
}
