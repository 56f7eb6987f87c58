/** The simulator's strategies in a validator that has passed a boundary: "a" has left, "e" has come, and the Byzantine validator "c" has
 *  moved from index 2 to index 1. Links keep their numbers: 0 to 3 for "a" to "d", and 4 for "e". */

import t from "tap";
import type { StrategyName } from "../../../chaos/scenario/manifest.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import type { Machine } from "../../../node/machine/machine.ts";
import { createNumberBook } from "../../../node/network/validator_numbers.ts";
import type { Network } from "../../../p2p/interface.ts";
import type { NetworkOptions } from "../../../p2p/options.ts";
import { createMisbehaviour } from "../../../testnet/byzantine/misbehaviour.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { ValidatorIndex, View } from "../../../types/ids.ts";
import type { Message } from "../../../types/message.ts";
import { type SigningDomain, voteSigningBytes } from "../../../types/votes/signing.ts";
import type { ValidatorSet, ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import type { VotePayload } from "../../../types/votes/vote.ts";

const { suite: bls } = await loadBlsBackend();
const keys = { blsSecretKey: bls.deriveSecretKey(new Uint8Array(32).fill(1)), ed25519Seed: new Uint8Array(32).fill(2) };
const hex = (byte: string): string => byte.repeat(32);
const domainIn = (epoch: number) => ({ chainId: hex("11"), epoch, validatorSetHash: hex(`2${epoch}`) }) as SigningDomain;
const setOf = (epoch: number, names: string) =>
  ({ epoch, validators: [...names].map((name) => ({ ed25519PublicKey: name })) }) as unknown as ValidatorSet;
const [genesis, set] = [setOf(0, "abcd"), setOf(1, "bcde")];
const VOTE_PAYLOAD = { kind: "vote", epoch: 1, view: 9, height: 5, blockHash: hex("33") } as VotePayload;

async function startByzantine(strategy: StrategyName) {
  const sets = { validators: { set: genesis } as ValidatorSetContext, next: undefined };
  const links = createNumberBook({
    genesis,
    machine: sets,
    boundaryOf: (epoch) => (epoch === 0 ? ({ nextSet: set } as BoundaryProof) : undefined),
  });
  const counted = new Set<number>();
  const { wrapMachine, wrapNetwork } = createMisbehaviour({
    feed: {
      follow: (onFaults) => onFaults([{ id: 1, action: { type: "byzantine", validator: 2, strategy, chance: 1 } }]),
      countEffect: (id) => void counted.add(id),
    },
    conspire: () => Promise.reject(new Error("it is alone")),
    tell: () => undefined,
  });
  const { signer, replica } = wrapMachine({
    identity: { self: 2, keys, bls },
    domain: domainIn(0),
    validators: sets.validators,
    epochs: { links },
    store: {},
    signer: { signVote: (ballot: VotePayload) => ({ ballot }), enterEpoch: () => undefined },
    replica: { status: { epoch: 1, view: 9, leader: 0 }, step: () => ({ effects: [{ type: "enteredView", view: 9 }] }) },
  } as unknown as Machine);
  const sent: { readonly to: number; readonly message: Message }[] = [];
  const below = {
    peers: [0, 1, 3, 4].map((validator) => ({ peer: `peer ${validator}`, validator, isLinked: true })),
    isBlockedTo: () => false,
    send: (to: number, message: Message) => void sent.push({ to, message }),
  } as unknown as Network;
  await wrapNetwork(async () => below)({ self: 2, validators: sets.validators, numbers: links, handlers: {} } as unknown as NetworkOptions);
  sets.validators = { set } as ValidatorSetContext;
  links.refresh();
  signer?.enterEpoch({ domain: domainIn(1), self: ValidatorIndex.of(1) });
  const votes = () => sent.flatMap(({ to, message }) => (message.type === "vote" ? [{ to, ...message.vote }] : []));
  return { signer, replica, votes, counted };
}

t.test("E8: createMisbehaviour: a second vote is signed for the present epoch and validator index, and reaches the newcomer", async (t) => {
  const { signer, votes, counted } = await startByzantine("doubleVote");
  t.equal(counted.size, 0, "CF1: a strategy that has not acted has no effect");
  // It shows both vote payloads to all in most views, not in each.
  for (let view = 9; view < 17; view++) signer?.signVote({ ...VOTE_PAYLOAD, view: View.of(view) });
  t.same([...new Set(votes().map(({ to }) => to))], [0, 1, 3, 4]);
  t.same([...new Set(votes().map(({ validator }) => validator))], [1]);
  t.same([...counted], [1], "CF1: it counts under the id of its fault");
  const publicKey = bls.publicKeyOf(keys.blsSecretKey);
  t.ok(votes().every(({ ballot, signature }) => bls.verify(publicKey, voteSigningBytes(domainIn(1), ballot), signature)));
});

t.test("E12: createMisbehaviour: what a strategy sends to the other validators goes over the links of those who hold them", async (t) => {
  const { replica, votes } = await startByzantine("earlyTimeout");
  replica.step({ type: "start" }, {} as never);
  await new Promise((resolve) => setImmediate(resolve));
  t.same(
    votes().map(({ to }) => to),
    [1, 3, 4],
  );
});
