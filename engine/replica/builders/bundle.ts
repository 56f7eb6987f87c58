/** Turns a decrypted bundle into what the application executes: decodes it, parses its transactions and verifies their signatures, which
 *  was impossible before decryption. The result depends only on the block and its decryption results, so every node gets the same.
 *
 *  B10 From rules 2 on a transaction may be signed for the group that it is in. It is then invalid anywhere else. */

import { groupChecksOf } from "../../../crypto/group.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { type ParsedTransaction, type SignatureCheck, TRANSACTION_KINDS } from "../../../types/application.ts";
import type { VerifyEd25519 } from "../../../types/backends.ts";
import { decodeBundle } from "../../../types/blocks/bid.ts";
import type { Height, TransactionHash } from "../../../types/ids.ts";
import { bindsGroups, type ProtocolRules } from "../../../types/protocol_rules.ts";
import type { OpenResult } from "../../../types/sealing/sealing.ts";
import type { ParseTransaction } from "../blocks/bodies.ts";

export interface OpenedBundle {
  /** The bundle was FAILED, or no encoding of groups: it counts against its builder (B8). */
  readonly hasFailed: boolean;
  readonly groups: readonly OpenedGroup[];
}

export interface OpenedGroup {
  readonly hashes: readonly TransactionHash[];
  /** Undefined: one of them is not an open transaction of this chain, well signed and in time. */
  readonly transactions: readonly ParsedTransaction[] | undefined;
}

const NO_GROUPS = { groups: [] } as const;

export function readBundle(
  opened: OpenResult,
  tools: {
    readonly parse: ParseTransaction;
    readonly verifyEd25519: VerifyEd25519;
    readonly height: Height;
    readonly rules: ProtocolRules;
  },
): OpenedBundle {
  // SL6: the validators lost the key, whatever the builder did.
  if (!opened.ok && opened.reason === "returned") return { hasFailed: false, ...NO_GROUPS };
  const content = opened.ok ? decodeBundle(opened.message) : undefined;
  if (content === undefined) return { hasFailed: true, ...NO_GROUPS };
  const reading = { ...tools, last: { wasSignedAlone: false } };
  return { hasFailed: false, groups: content.groups.map((group) => readGroup(group, reading)) };
}

/** `last` says how the bundle's previous transaction was signed. That form is tried first, which saves checks and changes no result. */
type Reading = Parameters<typeof readBundle>[1] & { readonly last: { wasSignedAlone: boolean } };

function readGroup(group: readonly Uint8Array[], tools: Reading): OpenedGroup {
  const hashes = group.map(hashTransaction);
  const transactions: ParsedTransaction[] = [];
  const checks: SignatureCheck[] = [];
  for (const bytes of group) {
    const parsed = tools.parse(bytes);
    const isFit = parsed.ok && isOpen(parsed.transaction) && parsed.transaction.expiryHeight >= tools.height;
    if (!isFit || parsed.signature === undefined) return { hashes, transactions: undefined };
    transactions.push(parsed.transaction);
    checks.push(parsed.signature);
  }
  return { hashes, transactions: areSigned(checks, tools) ? transactions : undefined };
}

function areSigned(checks: readonly SignatureCheck[], { verifyEd25519, rules, last }: Reading): boolean {
  const isValid = ({ publicKey, message, signature }: SignatureCheck): boolean => verifyEd25519(publicKey, message, signature);
  if (!bindsGroups(rules)) return checks.every(isValid);
  const inGroup = groupChecksOf(checks);
  return checks.every((alone, index) => {
    const isValidAsLast = (): boolean => isValid(last.wasSignedAlone ? alone : (inGroup[index] as SignatureCheck));
    if (isValidAsLast()) return true;
    last.wasSignedAlone = !last.wasSignedAlone;
    return isValidAsLast();
  });
}

const isOpen = ({ bytes }: ParsedTransaction): boolean => bytes[0] === TRANSACTION_KINDS.open;
