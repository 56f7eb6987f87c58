/** A testnet's faults act above the network, so the network itself must not carry a message around them by gossip. */

import t from "tap";
import { Epoch, ValidatorIndex, View } from "../../types/ids.ts";
import { timeoutPayload } from "../../types/votes/vote.ts";
import { addressesOf, areLinked, startNode, stopAll, type TestNode, until, validatorsOf } from "./support.ts";

const hasTransaction = ({ messages }: TestNode, mark: number): boolean =>
  messages.some(({ message }) => message.type === "transactions" && message.transactions.some(([first]) => first === mark));

t.test("gossip: what comes from a peer that a testnet has cut off is not passed on", async (t) => {
  const validators = validatorsOf(2);
  let isCut = false;
  let count = 0;
  const first = await startNode({ validators, self: ValidatorIndex.of(0), isCutOff: () => isCut });
  const peers = [addressesOf(first, 0)];
  const second = await startNode({ validators, self: ValidatorIndex.of(1), peers });
  const observer = await startNode({ validators, self: undefined, listen: [], peers });
  t.teardown(() => stopAll([observer, first, second]));
  await until("all connected", () => areLinked([first, second]) && observer.network.peers.length === 1);
  const certificateOf = (view: number) =>
    ({
      type: "certificate",
      certificate: { ballot: timeoutPayload(Epoch.ZERO, View.of(view)), signers: new Uint8Array(16), signature: new Uint8Array(96) },
    }) as const;
  const hasCertificate = ({ messages }: TestNode, view: number): boolean =>
    messages.some(({ message }) => message.type === "certificate" && message.certificate.ballot.view === view);
  /** The validator and the full node hear each other only through the first validator. */
  async function exchange(mark: number, isThere: () => boolean): Promise<void> {
    await until(`the messages marked ${mark}`, () => {
      observer.network.publishTransactions([Uint8Array.of(mark, count++)]);
      second.network.broadcast(certificateOf(mark));
      return isThere();
    });
  }
  await exchange(1, () => hasTransaction(second, 1) && hasCertificate(observer, 1));
  isCut = true;
  await exchange(2, () => hasTransaction(first, 2) && hasCertificate(first, 2));
  // Connections keep their order, so everything marked 2 has arrived once something marked 3 has.
  await exchange(3, () => hasTransaction(first, 3) && hasCertificate(first, 3));
  isCut = false;
  await exchange(4, () => hasTransaction(second, 4) && hasCertificate(observer, 4));
  t.same([hasTransaction(second, 2), hasCertificate(observer, 2)], [false, false]);
});
