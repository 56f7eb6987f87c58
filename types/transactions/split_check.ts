/** SP10: a signature check whose message is a fixed prefix and a view of the transaction. The workers' ring takes the two parts as they
 *  are, so the message is joined only for a check on the main thread. */

import type { SignatureCheck } from "../application.ts";
import { concatBytes } from "../bytes.ts";

export class SplitCheck implements SignatureCheck {
  readonly publicKey: Uint8Array;
  readonly signature: Uint8Array;
  readonly prefix: Uint8Array;
  readonly rest: Uint8Array;

  constructor({ publicKey, signature, prefix, rest }: Omit<SplitCheck, "message">) {
    this.publicKey = publicKey;
    this.signature = signature;
    this.prefix = prefix;
    this.rest = rest;
  }

  get message(): Uint8Array {
    return concatBytes([this.prefix, this.rest]);
  }
}
