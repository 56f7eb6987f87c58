/** The newest signed addresses of each genesis validator, and which of them this node dials. It has no clock and no network.
 *  PX1 only a validator's own signature counts. PX2 a replayed record changes nothing. PX3 known addresses are never displaced. PX4 dials
 *  are bounded. */

import { fromHex } from "../../types/bytes.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import { addressSigningBytes } from "../../types/signer/link_proofs.ts";
import type { PeerAddresses } from "../interface.ts";
import type { NetworkOptions } from "../options.ts";
import { type AddressRecord, publishableOf, scopeOf } from "./address_record.ts";

export interface AddressBook {
  readonly records: ReadonlyMap<ValidatorIndex, AddressRecord>;
  /** Signs this validator's own record. `timeMs` is the wall clock, so that the record replaces those of earlier starts. */
  publish(addresses: readonly string[], timeMs: number): void;
  /** Keeps the records that are newer than its own. Returns false at the first one that its validator has not signed. */
  add(records: readonly AddressRecord[]): boolean;
  /** Lets changed records take effect. Returns whether `complete` may now give another result. */
  refresh(nowMs: number): boolean;
  /** The peers of the configuration and the chain, with learned addresses for the validators that have none. */
  complete(known: readonly PeerAddresses[]): readonly PeerAddresses[];
}

export interface AddressBookOptions
  extends Pick<
    NetworkOptions,
    "chainId" | "validators" | "numbers" | "self" | "signHandshake" | "signRemotely" | "verifyEd25519" | "limits"
  > {
  /** Whether other validators may be on this machine. */
  readonly takesLoopback: boolean;
}

export function createAddressBook(options: AddressBookOptions): AddressBook {
  const { chainId, self, signHandshake, signRemotely, limits } = options;
  const { validators } = options.validators.set;
  const records = new Map<ValidatorIndex, AddressRecord>();
  const dialed = new Map<ValidatorIndex, { readonly addresses: readonly string[]; readonly sinceMs: number }>();
  /** Our record that a remote signer has refused. `refresh` asks again. */
  let refused: Omit<AddressRecord, "signature"> | undefined;

  function sign(addresses: readonly string[], sequence: number): void {
    if (self === undefined || self >= validators.length) return;
    const claim = { validator: self, sequence: Math.min(sequence, Number.MAX_SAFE_INTEGER), addresses };
    if (signHandshake !== undefined) records.set(self, { ...claim, signature: signHandshake(addressSigningBytes(chainId, claim)) });
    refused = undefined;
    void signRemotely?.({ kind: "addresses", sequence: claim.sequence, addresses }).then((signature) => {
      if (claim.sequence < (records.get(self)?.sequence ?? 0)) return;
      if (signature === undefined) refused = claim;
      else records.set(self, { ...claim, signature });
    });
  }

  function addOne(record: AddressRecord): boolean {
    const held = records.get(record.validator);
    if (held !== undefined && record.sequence <= held.sequence) return true;
    const key = validators[record.validator]?.ed25519PublicKey;
    if (key === undefined || !options.verifyEd25519(fromHex(key), addressSigningBytes(chainId, record), record.signature)) return false;
    // An earlier start of this validator had a later clock. Its outdated record would win unless we sign a higher sequence.
    if (record.validator === self && held !== undefined && !isSame(held, record)) sign(held.addresses, record.sequence + 1);
    else records.set(record.validator, record);
    return true;
  }

  const isDialable = (address: string): boolean =>
    scopeOf(address) === "network" || (options.takesLoopback && scopeOf(address) === "loopback");

  return {
    records,
    publish: (addresses, timeMs) => sign(publishableOf(addresses), Math.max(0, Math.floor(timeMs))),
    add: (given) => given.every(addOne),
    refresh(nowMs) {
      if (refused !== undefined) sign(refused.addresses, refused.sequence);
      let hasChanged = false;
      for (const record of records.values()) {
        const before = dialed.get(record.validator);
        // New addresses restart the dialer's back-off, so a Byzantine validator must not change them at will.
        if (record.validator === self || (before !== undefined && nowMs - before.sinceMs < limits.addressChangeMs)) continue;
        if (before !== undefined && isSame(before, record)) continue;
        dialed.set(record.validator, { addresses: record.addresses, sinceMs: nowMs });
        hasChanged = true;
      }
      return hasChanged;
    },
    complete(known) {
      const learned = [...dialed].flatMap(([validator, { addresses }]) => {
        const entries = known.filter((peer) => peer.validator === validator);
        // Where the set changes, `known` has an entry for every validator that is still in it.
        const hasLeft = options.numbers !== undefined && entries.length === 0;
        if (hasLeft || entries.some((peer) => peer.addresses.length > 0) || !addresses.some(isDialable)) return [];
        return [{ validator, addresses: addresses.filter(isDialable) }];
      });
      return [...known.filter(({ validator }) => !learned.some((peer) => peer.validator === validator)), ...learned];
    },
  };
}

type WithAddresses = Pick<AddressRecord, "addresses">;

const isSame = (left: WithAddresses, right: WithAddresses): boolean => left.addresses.join(" ") === right.addresses.join(" ");
