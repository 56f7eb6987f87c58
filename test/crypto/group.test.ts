/** Transactions that are signed for a group: a signature fits the very group, in its order, and nothing else. */

import * as fc from "fast-check";
import t from "tap";
import { groupChecksOf, groupHashOf } from "../../crypto/group.ts";
import { sha256 } from "../../crypto/hashes.ts";
import type { SignatureCheck } from "../../types/application.ts";
import { bytesEqual, concatBytes, fromHex } from "../../types/bytes.ts";
import { TAGS, transactionSigningBytes } from "../../types/votes/signing.ts";
import { holds } from "../support/property.ts";

const checkOf = (payload: Uint8Array): SignatureCheck => ({
  publicKey: new Uint8Array(32),
  signature: new Uint8Array(64),
  message: transactionSigningBytes(payload),
});
const payloads = fc.array(fc.uint8Array({ minLength: 1, maxLength: 40 }), { minLength: 1, maxLength: 5 });

t.test("B10: groupHashOf: SHA-256 over the tag and the payloads' own hashes, in their order", async (t) => {
  const [one, two] = [Uint8Array.of(1, 2), Uint8Array.of(3)];
  t.same(fromHex(groupHashOf([one, two])), sha256(concatBytes([TAGS.group, sha256(one), sha256(two)])));
  const property = fc.property(payloads, payloads, (left, right) => {
    const isSame = left.length === right.length && left.every((each, index) => bytesEqual(each, right[index] as Uint8Array));
    return (groupHashOf(left) === groupHashOf(right)) === isSame;
  });
  await holds(t, property, 300);
});

t.test("B10: groupChecksOf: each member signs tag, group and its own payload", async (t) => {
  const members = [Uint8Array.of(1, 7), Uint8Array.of(1, 8, 9)];
  const checks = groupChecksOf(members.map(checkOf));
  t.same(
    checks.map(({ message }) => message),
    members.map((payload) => concatBytes([TAGS.groupTransaction, fromHex(groupHashOf(members)), payload])),
  );
  const alone = members.map((payload) => groupChecksOf([checkOf(payload)])[0]?.message);
  t.ok(alone.every((message, index) => !bytesEqual(message as Uint8Array, checks[index]?.message as Uint8Array)));
});
