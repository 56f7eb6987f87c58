/** The queries of custody. Each reads a bounded number of rows. */

import type { Handlers } from "../../../../ledger/modules/interface.ts";
import type { CustodyState, custody, SignedRecord } from "../api.ts";
import { addressBytesOf, NOBODY, OPEN_LISTED_MAX, OPEN_SCANNED_MAX } from "../wire/terms.ts";
import { ballotOf } from "./ballots.ts";
import { booksOf, type CustodyContext, needsRepair, positionOf } from "./context.ts";
import { signedVoidOf } from "./voids.ts";
import { signatureAt, withSignatures } from "./withdrawals.ts";
import { withheldSumOf } from "./withholding.ts";

const PAGE_ROWS = 128;

export function queriesOf(context: CustodyContext): Handlers<typeof custody>["queries"] {
  const { tables } = context;
  return {
    status: () => overviewOf(context),
    overview: () => overviewOf(context),
    voiding({ from }) {
      const { round } = booksOf(context);
      const { entries } = tables.voids.list({ limit: OPEN_LISTED_MAX + 1, from: { id: from } });
      const voids = entries.slice(0, OPEN_LISTED_MAX).map(({ key }) => signedVoidOf(context, key.id, round));
      return { round, voids, next: entries[OPEN_LISTED_MAX]?.key.id ?? null };
    },
    withholdings({ from }) {
      const { entries } = tables.withheld.list({ limit: OPEN_LISTED_MAX + 1, from: { entry: from } });
      const deposits = entries.slice(0, OPEN_LISTED_MAX).map(({ key, value }) => ({ ...key, ...value }));
      return { deposits, next: entries[OPEN_LISTED_MAX]?.key.entry ?? null };
    },
    withdrawal({ id }) {
      const record = tables.withdrawals.get({ id });
      const { round } = booksOf(context);
      return record && { round, ...withSignatures(context, { id, ...record }, round) };
    },
    open({ from, unsignedBy }) {
      const { round } = booksOf(context);
      const position = positionOf(context, unsignedBy);
      if (unsignedBy !== NOBODY && position < 0) return undefined;
      const withdrawals: SignedRecord[] = [];
      let [scanned, cursor]: [number, string | undefined] = [0, undefined];
      do {
        const page = tables.withdrawals.list({ limit: PAGE_ROWS, from: { id: from }, cursor });
        for (const { key, value } of page.entries) {
          if (withdrawals.length === OPEN_LISTED_MAX || scanned++ === OPEN_SCANNED_MAX) return { round, withdrawals, next: key.id };
          const isSigned = position >= 0 && signatureAt(context, { number: value.number, position }, round) !== undefined;
          if (!isSigned) withdrawals.push(withSignatures(context, { ...key, ...value }, round));
        }
        cursor = page.cursor;
      } while (cursor !== undefined);
      return { round, withdrawals, next: null };
    },
  };
}

function overviewOf(context: CustodyContext): CustodyState {
  const { tables, parameters, bank, block, api } = context;
  const { repair: _, repairCount: __, repairHash: ___, ...terms } = parameters;
  const books = booksOf(context);
  const witnesses = context.witnesses.map(({ account, address }) => {
    const { quote, quotedAtMs } = ballotOf(context, account);
    return { account, address: addressBytesOf(address), reported: tables.votes.get({ witness: account })?.highest ?? 0, quote, quotedAtMs };
  });
  return {
    timeMs: block.timeMs,
    ...terms,
    feeAccount: context.issuing.successorOf(parameters.feeAccount),
    ...books,
    witnesses,
    supply: bank.supplyOf(parameters.asset),
    openCount: tables.withdrawals.count,
    heldCount: tables.held.count,
    withheld: withheldSumOf(context),
    isUnderRepair: needsRepair(context, books),
    feeAsset: bank.feeAsset,
    version: api.version,
  };
}
