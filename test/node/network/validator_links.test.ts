/** A node after the validators have changed: "e" sits where "a" did, first among the seats and last among the links. */

import t from "tap";
import { membersOf } from "../../../modules/members/node.ts";
import type { NodeConfig } from "../../../node/config/config.ts";
import type { EpochsCore, NodeEpochs } from "../../../node/machine/epochs.ts";
import type { Machine } from "../../../node/machine/machine.ts";
import { reportLinks } from "../../../node/network/linked_validators.ts";
import { followValidators } from "../../../node/network/network.ts";
import type { RenewableNetwork } from "../../../node/network/renewable_network.ts";
import { currentValidators, nameOfLink, unreachableValidators, weightsOfLinks } from "../../../node/network/validator_links.ts";
import { createNumberBook } from "../../../node/network/validator_numbers.ts";
import type { PeerAddresses, PeerInfo } from "../../../p2p/interface.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import { Epoch, Height, ValidatorIndex } from "../../../types/ids.ts";
import { ANY_STORE } from "../../../types/members/members.ts";
import type { ValidatorSet, ValidatorSetContext } from "../../../types/votes/validator_set.ts";

const keyOf = (name: string): string => name.charCodeAt(0).toString(16).repeat(32);
const setOf = (epoch: number, names: string): ValidatorSet => ({
  epoch: Epoch.of(epoch),
  validators: [...names].map((name, place) => ({
    blsPublicKey: new Uint8Array(48),
    blsPossession: new Uint8Array(96),
    sealingPublicKey: new Uint8Array(32),
    ed25519PublicKey: keyOf(name),
    weight: place + 1,
  })),
});
const [genesis, set] = [setOf(0, "abcd"), setOf(1, "ebcd")];
const START_HEIGHT = 40;

function machineOf(name: string, next?: ValidatorSet) {
  const validators = { set } as ValidatorSetContext;
  const machine = { validators, next: next && ({ set: next } as ValidatorSetContext), state: { set, startHeight: START_HEIGHT } };
  const links = createNumberBook({
    genesis,
    machine,
    boundaryOf: (epoch) => (epoch === 0 ? ({ nextSet: set } as BoundaryProof) : undefined),
  });
  const members = { all: [{ id: keyOf("e"), address: "/dns/old" }] };
  const epochs = { machine, links, own: { ed25519PublicKey: keyOf(name), blsPublicKey: new Uint8Array(48), store: ANY_STORE } };
  return {
    members,
    machine: { identity: { genesis }, epochs, application: { query: () => members } } as unknown as Machine,
  };
}

t.test("E12: currentValidators, weightsOfLinks: a linked peer counts by its current validator index", async (t) => {
  const { machine } = machineOf("c");
  const peers = [0, 1, 4, undefined].map((validator) => ({ validator }) as PeerInfo);
  const present = currentValidators(machine, peers);
  t.same([present.self, ...present.peers.map(({ validator }) => validator)], [2, undefined, 1, 0, undefined]);
  t.equal(present.validators, set.validators);
  t.same(currentValidators(machine, [{ validator: 1, links: [0, 2, 4] }]).peers[0].links, [2, 0], "and so do the links that it reports");
  t.same(weightsOfLinks(machine), [0, 2, 3, 4, 1]);
});

t.test("E12: unreachableValidators: by validator index and key, not by the number of the link", async (t) => {
  const { epochs } = machineOf("c", setOf(2, "ebcdf")).machine;
  const peers = [4, 5].map((link) => ({ validator: ValidatorIndex.of(link), forMs: 7, reason: "refused" }));
  t.strictSame(unreachableValidators(epochs, peers), [
    { validator: 0, key: keyOf("e"), forMs: 7, reason: "refused" },
    { validator: null, key: keyOf("f"), forMs: 7, reason: "refused" },
  ]);
  t.strictSame(unreachableValidators(undefined, peers), peers);
});

t.test("E12: nameOfLink: the log names validator index and member, not the number of the link", async (t) => {
  const epochs = machineOf("c", setOf(2, "ebcdf")).machine.epochs as NodeEpochs;
  t.same(
    [4, 5, 0, 9].map((link) => nameOfLink(epochs, ValidatorIndex.of(link))),
    [
      "validator 0 (member 65656565)",
      "member 66666666 (key 66666666, inactive)",
      "member 61616161 (key 61616161, inactive)",
      "a former validator",
    ],
  );
});

t.test("E13: followValidators: a new address is dialed at once, though the set stays", async (t) => {
  const { machine, members } = machineOf("c");
  const dialed: (readonly PeerAddresses[])[] = [];
  const network = { renumber: (peers: readonly PeerAddresses[]) => void dialed.push(peers) } as unknown as RenewableNetwork;
  const follow = followValidators(
    { config: { peers: [] } as unknown as NodeConfig, machine },
    { network, onRenewed: () => undefined, onFailure: t.error },
  );
  follow?.();
  t.same(dialed, [], "nothing has changed");
  members.all = [{ id: keyOf("e"), address: "/dns/new" }];
  follow?.();
  const unknown = [1, 3].map((validator) => ({ validator, addresses: [] }));
  t.same(dialed, [[{ validator: 4, addresses: ["/dns/new"] }, ...unknown]], "a validator also lists the others without an address");
});

t.test("E2: followValidators: a candidate is dialed before the boundary, and a full node lists only known addresses", async (t) => {
  const { machine, members } = machineOf("z", setOf(2, "ebcdf"));
  const dialed: (readonly PeerAddresses[])[] = [];
  const network = { renumber: (peers: readonly PeerAddresses[]) => void dialed.push(peers) } as unknown as RenewableNetwork;
  const follow = followValidators(
    { config: { peers: [] } as unknown as NodeConfig, machine },
    { network, onRenewed: () => undefined, onFailure: t.error },
  );
  members.all = [{ id: keyOf("f"), address: "/dns/candidate" }];
  follow?.();
  t.same(dialed, [[{ validator: 5, addresses: ["/dns/candidate"] }]]);
});

t.test("E2: reportLinks: the replica gets the keys behind working links, those of the next set too", async (t) => {
  const { machine } = machineOf("c", setOf(2, "ebcdf"));
  const links = [
    [4, true],
    [1, false],
    [5, true],
    [undefined, true],
  ] as const;
  const peers = links.map(([validator, isLinked]) => ({ validator, isLinked }) as PeerInfo);
  const submitted: unknown[] = [];
  reportLinks({ machine, inputs: { submit: (input) => void submitted.push(input) } }, { peers });
  t.strictSame(submitted, [{ type: "validatorLinks", keys: [keyOf("e"), keyOf("f")] }]);
});

t.test("E9: membersOf: who has left may stop once the new set has made a block final", async (t) => {
  const rows = [
    { name: "a", height: START_HEIGHT, mayStop: false },
    { name: "a", height: START_HEIGHT + 1, mayStop: true },
    { name: "a", height: START_HEIGHT + 1, isCatchingUp: true, mayStop: false },
    { name: "a", height: START_HEIGHT + 1, next: setOf(2, "ebcda"), mayStop: false },
    { name: "b", height: START_HEIGHT + 1, next: setOf(2, "eacd"), mayStop: false },
  ];
  for (const { name, height, isCatchingUp = false, next, mayStop } of rows) {
    const core = { ...machineOf(name, next).machine.epochs, members: [], convictions: [] } as unknown as EpochsCore;
    t.equal(membersOf(core, { executedHeight: Height.of(height), isCatchingUp }).own?.mayStop, mayStop);
  }
});
