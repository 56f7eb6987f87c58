/** What an account holds is believed when a certified header leads to its record. Real BLS; the ledger makes the proofs, and its own verifier is the
 *  second opinion on every changed one. */

import * as fc from "fast-check";
import t from "tap";
import { type AccountProofFlaw, verifyAccount } from "../../client/account_proof.ts";
import { accountStatusOf, type CertifiedAccount } from "../../client/answers.ts";
import { validatorsOf } from "../../client/genesis.ts";
import { chainIdOf, sha256 } from "../../crypto/hashes.ts";
import { createLedger } from "../../ledger/ledger.ts";
import { verifyAccountProof } from "../../ledger/proofs/account_proof.ts";
import { blockHeaderCodec } from "../../types/blocks/block.ts";
import { asciiBytes, toHex } from "../../types/bytes.ts";
import { type AccountId, Height, type StateRoot } from "../../types/ids.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { STATES } from "../support/modules.ts";
import { holds } from "../support/property.ts";
import { certify, FEE_ASSET, genesisWith, header } from "./fake_node.ts";

const idOf = (name: string): AccountId => toHex<AccountId>(sha256(asciiBytes(name)));
const names = Array.from({ length: 700 }, (_, index) => idOf(`holder ${index}`));
const genesis = genesisWith(names);
const chainId = chainIdOf(genesis);
const trust = { chainId, validators: validatorsOf(genesis) };
const ledger = createLedger({ genesis, modules: STATES, chainId });
const named = header({ executedRoot: ledger.root });
const certificate = certificateCodec.encode(certify(genesis, named, { signers: [0, 1, 2] }));

function certified(query: { readonly account: AccountId; readonly asset: number }, change: Partial<CertifiedAccount> = {}) {
  const { proof } = ledger.query("accountProof", query);
  return { ...query, certified: { proof, header: blockHeaderCodec.encode(named), certificate, ...change } };
}

const open = { account: names[3] as AccountId, asset: FEE_ASSET };
const closed = { account: idOf("nobody"), asset: FEE_ASSET };

t.test("CL6: verifyAccount: what an open account has, and that another one is not open", async (t) => {
  t.match(verifyAccount(certified(open), trust), { ok: true, available: 10_000n, header: { height: 12, executedHeight: 11 } });
  for (const absent of [closed, { ...open, asset: 0 }, { account: "00".repeat(32) as AccountId, asset: 0 }]) {
    t.match(verifyAccount(certified(absent), trust), { ok: true, available: undefined });
  }
  t.match(verifyAccount(certified({ account: "ff".repeat(32) as AccountId, asset: 2 ** 32 - 1 }), trust), {
    ok: true,
    available: undefined,
  });
});

t.test("CL6: verifyAccount: each way of showing something else has its reason", async (t) => {
  const other = header({ executedRoot: "11".repeat(32) as StateRoot });
  const rows: readonly (readonly [AccountProofFlaw, Parameters<typeof verifyAccount>[0]])[] = [
    ["notCertified", { ...open, certified: undefined }],
    ["malformedHeader", certified(open, { header: new Uint8Array(3) })],
    ["malformedCertificate", certified(open, { certificate: new Uint8Array(3) })],
    ["otherBlock", certified(open, { header: blockHeaderCodec.encode(header({ height: Height.of(13) })) })],
    ["noQuorum", certified(open, { certificate: certificateCodec.encode(certify(genesis, named, { signers: [0, 1] })) })],
    ["malformedProof", certified(open, { proof: new Uint8Array(3) })],
    [
      "wrongRoot",
      certified(open, {
        header: blockHeaderCodec.encode(other),
        certificate: certificateCodec.encode(certify(genesis, other, { signers: [0, 1, 2] })),
      }),
    ],
    ["notAdjacent", { ...certified(open), account: idOf("nobody") }],
  ];
  for (const [reason, shown] of rows) {
    const verdict = verifyAccount(shown, trust);
    // Which side of the record the asked account lies on decides between two reasons.
    t.ok(!verdict.ok && (verdict.reason === reason || (reason === "notAdjacent" && verdict.reason === "wrongKey")), reason);
  }
});

t.test("CL6: verifyAccount: agrees with the ledger's verifier on proofs of any account, whole and changed", async (t) => {
  const bls = { verifyAggregate: () => true };
  const queries = fc.record({
    account: fc.constantFrom(...names.slice(0, 20), closed.account, idOf("x"), "ff".repeat(32) as AccountId),
    asset: fc.constantFrom(FEE_ASSET, 0, 9),
  });
  const change = fc.option(fc.record({ at: fc.nat(), by: fc.integer({ min: 1, max: 255 }) }), { nil: undefined });
  const property = fc.property(queries, queries, change, (asked, shown, changed) => {
    const { proof } = ledger.query("accountProof", shown);
    const bytes = proof.slice();
    if (changed !== undefined) bytes[changed.at % bytes.length] = (bytes[changed.at % bytes.length] as number) ^ changed.by;
    const ours = verifyAccount({ ...certified(asked, { proof: bytes }), ...asked }, { ...trust, bls });
    const theirs = verifyAccountProof({ root: ledger.root, ...asked, proof: bytes });
    if (!ours.ok || !theirs.ok) return ours.ok === theirs.ok;
    return ours.available === theirs.record?.available;
  });
  await holds(t, property, 300);
});

t.test("accountStatusOf: the certified part is there only whole", async (t) => {
  const answer = { account: open.account, asset: FEE_ASSET, record: { available: "5" }, proof: "01", header: "02", certificate: "03" };
  const bytes = (value: number) => Uint8Array.of(value);
  t.same(accountStatusOf(answer)?.certified, { proof: bytes(1), header: bytes(2), certificate: bytes(3) });
  for (const name of ["proof", "header", "certificate"]) {
    const status = accountStatusOf({ ...answer, [name]: null });
    t.equal(status?.certified, undefined);
    t.equal(status?.available, 5n);
  }
});
