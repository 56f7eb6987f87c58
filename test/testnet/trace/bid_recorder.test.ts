/** What a builder tells of its bids, on a network and a suite that only stand there. */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import type { Machine, ReplaceableParts } from "../../../node/machine/machine.ts";
import { readEffectCount } from "../../../testnet/faults/effect_counts.ts";
import { withBidTrace } from "../../../testnet/trace/bid_recorder.ts";
import { createTraceReader } from "../../../testnet/trace/trace_reader.ts";
import { encodeBundle } from "../../../types/blocks/bid.ts";
import { ValidatorIndex } from "../../../types/ids.ts";
import type { Message } from "../../../types/message.ts";
import { ALL_SAMPLES } from "../../chaos/report/sample_events.ts";

t.test("TN11: withBidTrace: every bid as it leaves, with what was sealed into its bundle", async (t) => {
  const own = await mkdtemp(join(tmpdir(), "bids-"));
  const directory = join(own, "facts");
  t.teardown(() => rm(own, { recursive: true, force: true }));
  const sample = ALL_SAMPLES.find((event) => event.type === "bidMade");
  if (sample === undefined) throw new Error("there is one");
  const sent: Message[] = [];
  const openNetwork = async () => ({ send: (_: number, message: Message) => void sent.push(message) });
  const parts = withBidTrace({ openNetwork } as unknown as Partial<ReplaceableParts>, { directory, node: 4 });

  const ciphertext = new Uint8Array([7, 7]);
  const suite = { seal: () => ciphertext };
  const machine = parts.wrapMachine?.({ identity: { sealing: { suite } } } as unknown as Machine);
  const groups = [[new Uint8Array([1]), new Uint8Array([2])]];
  machine?.identity.sealing?.suite.seal({ message: encodeBundle({ groups }) } as never);

  const network = await parts.openNetwork?.({} as never);
  const bidWith = (bundle: Uint8Array): Message => ({ type: "bid", ...sample.offered, bid: { ...sample.offered.bid, bundle } });
  const bids = [ciphertext, new Uint8Array(0), new Uint8Array([9])].map(bidWith);
  for (const bid of bids) network?.send(ValidatorIndex.of(2), bid);
  t.same(sent, bids, "nothing is changed");
  t.equal(readEffectCount(own, "bids"), 3);

  const reported = [...createTraceReader([directory], { removesFiles: false }).read(Number.POSITIVE_INFINITY)];
  t.match(reported, [
    { type: "bidMade", validator: 4, leader: 2, inside: { type: "groups", groups } },
    { inside: { type: "none" } },
    { inside: { type: "unreadable" } },
  ]);
});
