/** E12: numbers of links over several epochs, and a network that is opened anew behind the backs of those who use it. */

import t from "tap";
import { openRenewable } from "../../../node/network/renewable_network.ts";
import { createNumberBook } from "../../../node/network/validator_numbers.ts";
import type { Network } from "../../../p2p/interface.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { Epoch } from "../../../types/ids.ts";
import type { ValidatorSet, ValidatorSetContext } from "../../../types/votes/validator_set.ts";

const keyOf = (name: string): string => name.charCodeAt(0).toString(16).repeat(32);
const setOf = (epoch: number, names: string): ValidatorSet => ({
  epoch: Epoch.of(epoch),
  validators: [...names].map((name) => ({
    blsPublicKey: new Uint8Array(48),
    blsPossession: new Uint8Array(96),
    sealingPublicKey: new Uint8Array(32),
    ed25519PublicKey: keyOf(name),
    weight: 1,
  })),
});
const contextOf = (set: ValidatorSet): ValidatorSetContext => ({ set }) as ValidatorSetContext;

t.test("E12: numbers stay while a key is active and one epoch longer, and are then given to others", async (t) => {
  const sets = [setOf(0, "abcd"), setOf(1, "bcde"), setOf(2, "cdef"), setOf(3, "adfg")];
  const machine = { validators: contextOf(sets[0] as ValidatorSet), next: undefined as ValidatorSetContext | undefined };
  const boundaryOf = (epoch: Epoch): BoundaryProof | undefined => {
    const nextSet = sets[epoch + 1];
    return nextSet === undefined ? undefined : ({ nextSet } as BoundaryProof);
  };
  const book = createNumberBook({ genesis: sets[0] as ValidatorSet, machine, boundaryOf });
  const numbers = (names: string) => [...names].map((name) => book.numberOf(keyOf(name)));
  t.same(numbers("abcde"), [0, 1, 2, 3, undefined]);
  t.notOk(book.refresh(), "nothing has changed");
  machine.next = contextOf(sets[1] as ValidatorSet);
  t.ok(book.refresh());
  t.same(numbers("abcde"), [0, 1, 2, 3, 4], "a newcomer is known before its epoch begins");
  machine.validators = machine.next;
  machine.next = undefined;
  t.ok(book.refresh());
  t.same(numbers("abcde"), [0, 1, 2, 3, 4], "and who left is known still");
  machine.validators = contextOf(sets[3] as ValidatorSet);
  t.ok(book.refresh(), "over two epochs at once");
  t.same(numbers("abcdefg"), [0, undefined, 2, 3, 4, 5, 6]);
  t.equal(book.keyOf(book.numberOf(keyOf("g")) ?? (0 as never)), keyOf("g"));
  t.equal(book.end, 7);
});

t.test("RS11: renewals that pile up during a slow one open the network once more, and all their callers hear of it", async (t) => {
  const [slowOpen, isOpening] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let [opened, closed] = [0, 0];
  const network = await openRenewable(async () => {
    if (++opened === 2) {
      isOpening.resolve();
      await slowOpen.promise;
    }
    return { addresses: [], stop: async () => undefined } as unknown as Network;
  });
  const first = network.renew();
  await isOpening.promise;
  const later = Array.from({ length: 20 }, () => network.renew(() => void closed++));
  slowOpen.resolve();
  await Promise.all([first, ...later]);
  t.same({ opened, closed }, { opened: 3, closed: 20 });
});

t.test("openRenewable: the old network is stopped first, and calls reach the new one", async (t) => {
  const calls: string[] = [];
  let opened = 0;
  const open = async (): Promise<Network> => {
    const name = `network ${opened++}`;
    calls.push(`open ${name}`);
    return {
      self: name,
      peers: [],
      addresses: [],
      unreachable: [],
      broadcast: () => calls.push(`broadcast on ${name}`),
      stop: async () => void calls.push(`stop ${name}`),
    } as unknown as Network;
  };
  const network = await openRenewable(open);
  await network.renew();
  network.broadcast({ type: "signaturesRequest" });
  t.equal(network.self, "network 1");
  await network.stop();
  await network.renew();
  t.same(calls, ["open network 0", "stop network 0", "open network 1", "broadcast on network 1", "stop network 1"]);
});
