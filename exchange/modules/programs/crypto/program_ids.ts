/** VM6: the ids of code and of programs. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";

/** SHA-256 of the WebAssembly as it was uploaded. */
export const codeHashOf = (code: Uint8Array): string => toHex(sha256(code));

/** The id of the accounts of the program with this valid name. It is a hash, so nobody can sign for it. */
export const programIdOf = (name: string): AccountId => toHex(sha256(asciiBytes(`sealstone/program/1/${name}`)));
