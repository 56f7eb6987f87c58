/** Tests E44 by an attack. Former validators keep all their key shares and collude with f Byzantine validators of the current set. With
 *  each earlier sharing they try to decrypt a message sealed to the current key. Written without the product's count of holders. */

import { ValidatorIndex } from "../../types/ids.ts";
import type { SealingBackend, SealingKey } from "../../types/sealing/sealing.ts";
import type { Stage } from "./scenario.ts";
import { demand } from "./slashing.ts";

interface KeptSharing {
  readonly key: SealingKey;
  readonly activationHeight: number;
  /** By node. */
  readonly shares: Map<number, Uint8Array>;
  /** Nodes whose share was revealed. */
  readonly revealed: Set<number>;
}

export function attackWithFormerShares(stage: Stage): void {
  const { fixture } = stage.cluster;
  const fromHeight = fixture.scenario.members?.parameters.epochRules2FromHeight ?? Number.POSITIVE_INFINITY;
  const sharings = new Map<number, KeptSharing>();
  const sets = new Map<number, readonly number[]>();
  stage.onEvent((event) => {
    for (const { nextSet } of event.type === "saved" ? (event.durable.boundaries ?? []) : []) {
      const nodes = nextSet.validators.map(({ ed25519PublicKey }) => fixture.storeKeys.indexOf(ed25519PublicKey));
      sets.set(nextSet.epoch, nodes);
    }
    if (event.type !== "keyLive" || event.secretShare === undefined) return;
    const { key, activationHeight, validator } = event;
    const epoch = event.handed?.epoch ?? 0;
    const isNew = !sharings.has(epoch);
    const sharing = sharings.get(epoch) ?? { key, activationHeight, shares: new Map(), revealed: new Set() };
    sharings.set(epoch, sharing);
    sharing.shares.set(validator, event.secretShare);
    if (event.isSharePublic) sharing.revealed.add(validator);
    if (isNew && epoch > 0 && activationHeight > fromHeight) stage.after(0, () => attack(epoch, key));
  });

  function attack(epoch: number, key: SealingKey): void {
    const present = sets.get(epoch);
    if (present === undefined) return stage.after(1, () => attack(epoch, key));
    const isOpened = [...sharings].some(([earlier, sharing]) => earlier < epoch && opens(fixture.suite, { sharing, key, present }));
    demand(stage, "E44: former holders and f of the present validators open nothing that is sealed to the present key.", !isOpened);
  }
}

function opens(
  suite: SealingBackend,
  { sharing, key, present }: { readonly sharing: KeptSharing; readonly key: SealingKey; readonly present: readonly number[] },
): boolean {
  const holders = [...sharing.shares.keys()];
  const known = holders.filter((node) => !present.includes(node) || sharing.revealed.has(node));
  const byzantine = holders.filter((node) => !known.includes(node)).slice(0, Math.floor((present.length - 1) / 3));
  const given = { publicKey: key.publicKey, label: Uint8Array.of(1) };
  const sealed = suite.seal({ ...given, message: Uint8Array.of(7), randomness: new Uint8Array(64).fill(9) });
  const shares = [...known, ...byzantine].map((node) => {
    const secret = sharing.shares.get(node) as Uint8Array;
    const index = sharing.key.shareKeys.findIndex((shareKey) => shareKey.join() === suite.publicKeyOf(secret).join());
    return { validator: ValidatorIndex.of(index), share: suite.shareOf(secret, sealed) };
  });
  const seed = shares.length === 0 ? undefined : suite.combine({ ...given, sealed, shares });
  return seed !== undefined && suite.isSeedOf({ ...given, sealed, seed });
}
