/** HO39 A chain on which the SDK's wallets act with real notes and proofs, and what each observer can read of it.
 *
 *  A view has every transaction, result, event, table and balance after every block. Only the fields of CIPHERTEXT are not kept as they
 *  are. Each 32 bytes of those become the amount if the observer can find one, and otherwise the position at which they first occurred,
 *  so lengths and repetitions count too. A new field is plaintext until it is listed. */

import { equal } from "node:assert/strict";
import { sha256 } from "../../../../crypto/hashes.ts";
import { asciiBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { COIN, idOf, USD } from "../../margin/sim/fixture.ts";
import { balanceOf } from "../../margin/sim/invariants.ts";
import { restoreWallet } from "../client/wallet.ts";
import { combinePoints, splitCiphertext, subtractPoints } from "../crypto/commitments.ts";
import { findAmount } from "../crypto/discrete_log.ts";
import { openNote } from "../crypto/notes.ts";
import { fromLittleEndian } from "../crypto/scalars.ts";
import { combineShares } from "../crypto/shares.ts";
import { slotsOfAction } from "../sim/actions.ts";
import { HiddenFixture, NAMES, WITH_MIDPOINT } from "../sim/fixture.ts";
import { readOperation } from "../sim/test_oracle.ts";
import { eventsOf } from "../sim/views.ts";
import { state } from "../state/index.ts";
import { partsOf } from "../wire/lists.ts";

const POINTS = ["ciphertexts", "size", "cash", "sizePoint", "commitments", "points"];
const CIPHERTEXT = [...POINTS, "note", "firstNote", "proof", "signature", "shares", "sizeBlinding", "cashBlinding", "transaction"];
/** The histories keep their lots within this. */
const SMALL = { min: -4_000n, max: 4_000n };
export const COUNTERPARTY = "dave";

const viewKeyOf = (name) => sha256(asciiBytes(`view key of ${name}`));

export class ObservedChain {
  /** Other tests verify proofs. An observer sees the same bytes either way. */
  fixture = new HiddenFixture({ state: { ...state, verifyProof: () => true }, parameters: WITH_MIDPOINT, isFollowed: false });
  /** The offers that the counterparty has made or received. */
  offers = [];
  #blocks = [];
  #pool;

  constructor(pool) {
    this.#pool = pool;
    const { ledger, tables } = this.fixture;
    const execute = ledger.execute.bind(ledger);
    ledger.execute = (block) => {
      const result = execute(block);
      const transactions = block.transactions.slice();
      this.#blocks.push({
        operations: transactions.flatMap(({ bytes }) => readOperation(bytes) ?? []),
        lengths: transactions.map(({ bytes }) => bytes.length),
        work: ledger.query("work").hooks,
        codes: result.receipts.map(({ code, operationCodes }) => [code, ...operationCodes]),
        events: eventsOf(result),
        tables: Object.entries(tables).map(([name, table]) => [name, table.list({ limit: 1_000 }).entries]),
        balances: ["venue", ...NAMES].map((name) => [USD, COIN].map((asset) => balanceOf(ledger, { account: idOf(name), asset }))),
      });
      return result;
    };
  }

  get pool() {
    return this.fixture.pool(this.#pool);
  }

  walletOf(name) {
    const { pool, key, members } = this.pool;
    const keys = { scope: { chainId: this.fixture.ledger.chainId, pool, key: fromHex(key) }, owner: idOf(name), viewKey: viewKeyOf(name) };
    return restoreWallet(
      keys,
      members.find(({ owner }) => owner === keys.owner),
    );
  }

  /** One block, in which each of these wallets sends what `act` makes for it. */
  all(names, act) {
    const codes = this.fixture.run(names.map((name) => [name, slotsOfAction(act(this.walletOf(name), name))]));
    for (const code of codes) equal(code, "ok");
  }

  /** Each observer's view so far, as lines. Two of the four validators are more than a third, and three are the threshold. */
  views() {
    const blocks = this.#blocks.map(({ lengths: _, ...block }) => block);
    const inputs = blocks.flatMap(({ operations }) => operations.map(({ input }) => input));
    const notesFor = (name) =>
      inputs
        .flatMap(({ note, firstNote }) => [note ?? [], firstNote ?? []].flat())
        .map((note) => openNote({ viewKey: viewKeyOf(name), pool: this.#pool }, note))
        .map((note) => note && [note.held.size.amount, note.held.cash.amount, note.lots]);
    const ciphertexts = inputs.flatMap(({ ciphertexts, size }) => partsOf(ciphertexts ?? size ?? new Uint8Array(0), 96));
    const decryptedBy = (count) => ciphertexts.map((each) => decrypt(each, this.fixture.secretShares.slice(0, count)));
    const own = { notes: notesFor(COUNTERPARTY), offers: this.offers.map(({ lots, value }) => [lots, value]) };
    const common = linesOf(blocks);
    const viewWith = (secrets) => [...common, ...linesOf(secrets)];
    return {
      public: common,
      counterparty: viewWith(own),
      operator: viewWith({ lengths: this.#blocks.map(({ lengths }) => lengths) }),
      venue: viewWith({ notes: notesFor("venue") }),
      third: viewWith({ decrypted: decryptedBy(2) }),
      threshold: viewWith({ decrypted: decryptedBy(3) }),
    };
  }
}

/** By observer, the names of the fields in which two views differ. */
export function differences(left, right) {
  const fieldsOf = (lines, others) => lines.filter((line, index) => line !== others[index]).map((line) => line.split(" ")[0]);
  const entries = Object.keys(left).map((name) => [
    name,
    [...new Set([...fieldsOf(left[name], right[name]), ...fieldsOf(right[name], left[name])])].sort(),
  ]);
  return Object.fromEntries(entries);
}

function decrypt(ciphertext, secretShares) {
  const { commitment, point } = splitCiphertext(ciphertext);
  const given = secretShares.map((share, validator) => ({
    validator,
    shares: [combinePoints([{ point, factor: fromLittleEndian(share) }])],
  }));
  return findAmount(subtractPoints(commitment, combineShares(given)[0]), SMALL);
}

function linesOf(root) {
  const [lines, seen] = [[], new Map()];
  function read(field, part) {
    const hex = toHex(part);
    if (!seen.has(hex)) seen.set(hex, (POINTS.includes(field) ? findAmount(part, SMALL) : undefined) ?? `#${seen.size}`);
    return seen.get(hex);
  }
  function visit(field, value) {
    const isBytes = value instanceof Uint8Array;
    if (CIPHERTEXT.includes(field) && (isBytes || typeof value === "string")) {
      const bytes = isBytes ? value : fromHex(value);
      lines.push(`${field} ${bytes.length} ${partsOf(bytes, 32).map((part) => read(field, part))}`);
    } else if (isBytes || typeof value !== "object" || value === null) lines.push(`${field} ${isBytes ? toHex(value) : value}`);
    else for (const [name, each] of Object.entries(value)) visit(Array.isArray(value) ? field : name, each);
  }
  visit("", root);
  return lines;
}
