/** A relayer that tries to get a packet paid twice, paid and refunded, or accepted from a retired set, and to freeze a sound bridge. Some of
 *  what it sends is true but old or out of order, and the model decides what that must do. */

import type { Stream } from "../../../../chaos/trace/streams.ts";
import { TimestampMs } from "../../../../types/ids.ts";
import type { BridgeRecord } from "../api.ts";
import type { Evidence, Finality, RelayProofs } from "../wire/evidence.ts";
import { decodePacket, encodePacket, PACKET_RESULTS } from "../wire/packet.ts";
import { headerOf } from "./chain_view.ts";
import { certify, forgeRelay } from "./forger.ts";
import { claimOf, relayOf, type Step, showing } from "./intents.ts";
import type { Pair } from "./side.ts";

/** What it has in hand: a true relay that it could send now, and earlier ones. */
interface Means extends Pair {
  readonly stream: Stream;
  readonly target: BridgeRecord;
  readonly finality: Finality;
  readonly evidence: Evidence & { readonly proofs: RelayProofs };
  readonly earlier: readonly Evidence[];
}

const lie = (operation: "relay" | "advance" | "fork", evidence: Evidence, what: string): Step =>
  showing(operation, evidence, { type: "lie", what });

const withProofs = ({ evidence }: Means, change: Partial<RelayProofs>, what: string): Step =>
  lie("relay", { ...evidence, proofs: { ...evidence.proofs, ...change } }, what);

const withFinality = ({ evidence }: Means, finality: Finality, what: string): Step =>
  lie("relay", { ...evidence, finalities: [finality] }, what);

function from({ there, finality }: Means, first: number): Step | undefined {
  const evidence = there.view.relayOf(finality, { from: Math.max(0, first) });
  return evidence && relayOf(evidence);
}

const TRICKS: readonly ((means: Means) => Step | undefined)[] = [
  ({ stream, earlier }) => relayOf(stream.pick(earlier)),
  (means) => from(means, means.target.received - means.stream.between(1, 8)),
  (means) => from(means, means.target.received + 1),
  ({ stream, target }) => claimOf(stream.between(0, target.nextClaim)),
  (means) => {
    const [bytes, ...rest] = means.evidence.proofs.packets;
    const packet = bytes && decodePacket(bytes);
    return (
      packet && withProofs(means, { packets: [encodePacket({ ...packet, to: means.here.cast.thief.account }), ...rest] }, "another payee")
    );
  },
  (means) => {
    const { packets } = means.evidence.proofs;
    return packets[0] && withProofs(means, { packets: [packets[0], ...packets] }, "a packet twice");
  },
  (means) => {
    const { results } = means.evidence.proofs;
    if (!results.includes(PACKET_RESULTS.indexOf("delivered"))) return undefined;
    return withProofs(means, { results: results.map(() => PACKET_RESULTS.indexOf("expired")) }, "failures for deliveries");
  },
  (means) => {
    const header = headerOf(means.finality);
    const headers = [{ ...header, timeMs: TimestampMs.of(header.timeMs + 1) }];
    return withFinality(means, { ...means.finality, headers }, "a header that its certificate is not over");
  },
  (means) => {
    const { set } = means.finality;
    const minority = certify(means.there.view.fixture, { set, header: headerOf(means.finality), signers: 1 });
    const total = set.validators.reduce((sum, { weight }) => sum + weight, 0);
    return 3 * (set.validators[0]?.weight ?? 0) > 2 * total ? undefined : withFinality(means, minority, "a certificate of one validator");
  },
  ({ here, there }) => {
    const own = here.view.newest();
    const evidence = own && here.view.relayOf(own, { from: 0 });
    return evidence && lie("relay", { ...evidence, chainId: there.view.fixture.chainId }, "the receiver's own packets");
  },
  ({ evidence: { chainId }, finality }) =>
    headerOf(finality).end === undefined
      ? lie("advance", { chainId, finalities: [finality] }, "an ordinary header as a boundary")
      : undefined,
  ({ stream, evidence: { chainId }, finality, earlier }) =>
    lie("fork", { chainId, finalities: [finality, ...stream.pick(earlier).finalities] }, "two final headers of one chain as a fork"),
];

/** Returns a function that gives its next transaction, or none. */
export function createLiar(pair: Pair, stream: Stream): () => readonly Step[] {
  const { here, there } = pair;
  const earlier: Evidence[] = [];
  /** What it sends first: the tricks for which a boundary gives the chance. */
  const urgent: Step[] = [];
  let [ended, retired] = [0, 0];

  function noteBoundaries(target: BridgeRecord): void {
    const { chainId } = there.view.fixture;
    for (
      let closing = there.view.closingOf(ended);
      closing !== undefined && ended <= target.epoch;
      closing = there.view.closingOf(++ended)
    ) {
      const tail = { ...closing, headers: closing.headers.slice(1) };
      if (tail.headers.length > 0) urgent.push(lie("fork", { chainId, finalities: [tail, closing] }, "a tail block as a fork"));
    }
    if (retired === target.epoch) return;
    retired = target.epoch;
    const stale = earlier.findLast(({ finalities }) => finalities[0]?.set.epoch === retired - 1);
    const forged = forgeRelay(pair, retired - 1);
    urgent.push(...(stale === undefined ? [] : [relayOf(stale)]), ...(forged === undefined ? [] : [forged]));
  }

  return () => {
    const [target, finality] = [here.view.record, there.view.newest()];
    if (!here.isBusy || target === undefined || finality === undefined) return [];
    noteBoundaries(target);
    if (urgent.length > 0) return urgent.splice(0, 1);
    const evidence = there.view.relayOf(finality, { from: target.received }) as Means["evidence"] | undefined;
    if (evidence === undefined) return [];
    earlier.push(evidence);
    const step = stream.pick(TRICKS)({ ...pair, stream, target, finality, evidence, earlier });
    return step === undefined ? [] : [step];
  };
}
