/** EVM addresses as people write them, with the checksum of EIP-55. */

import { checksummed } from "../../../../crypto/evm_address.ts";
import { InputError } from "../../../../types/assets/units.ts";
import type { EvmAddress } from "../wire/terms.ts";

export { checksummed };

/** Returns the address in lower case. Throws InputError, also for the zero address and for mixed case with a wrong checksum. */
export function parseAddress(given: unknown, name: string): EvmAddress {
  const [, digits] = (typeof given === "string" && /^\s*0x([0-9a-f]{40})\s*$/i.exec(given)) || [];
  if (digits === undefined) throw new InputError(`${name} must be an EVM address: "0x" and 40 hex digits`);
  const address: EvmAddress = `0x${digits.toLowerCase()}`;
  if (/^0+$/.test(digits)) throw new InputError(`${name} must not be the zero address`);
  const isMixed = digits !== digits.toLowerCase() && digits !== digits.toUpperCase();
  if (isMixed && checksummed(address) !== `0x${digits}`)
    throw new InputError(`${name} has a wrong checksum, so it is probably mistyped; copy it again`);
  return address;
}
