/** ZK6: what an operator computes for a batch: the new balances, the places, and the values to prove. It checks nothing, so a transfer
 *  batch that overdraws or pays an account outside the batch gives values that the circuit refuses. */

import type { AccountRecord } from "../api.ts";
import { commitsBalances } from "../versions.ts";
import type { SignedTerms } from "../wire/batch.ts";
import { SHAPES } from "../wire/shapes.ts";
import { blindingOf, commitmentOf, maskBalance, type TransferBatchSecrets, totalOf, unmaskBalance } from "./accounts.ts";
import type { CircuitValues } from "./circuit.ts";
import { inputsOf, type RollupScope, type StatedPlace, secretsOf } from "./statement.ts";

/** An account that a batch names. */
export interface Member {
  readonly id: number;
  readonly account: Pick<AccountRecord, "tag" | "value" | "salt" | "waiting">;
  readonly key: bigint;
  /** Random, and not zero. */
  readonly newSalt: bigint;
  readonly sheet?: (SignedTerms & TransferBatchSecrets) | undefined;
}

export interface BuiltBatch extends CircuitValues {
  readonly places: readonly StatedPlace[];
}

/** It absorbs all waiting deposits. */
export function buildBatch(scope: RollupScope, given: readonly Member[]): BuiltBatch {
  const members = given.toSorted((left, right) => left.id - right.id);
  const transfers = members.flatMap(({ sheet }) => sheet?.transfers ?? []);
  const places = members.map(({ id, account, key, newSalt: salt, sheet }): StatedPlace => {
    const spent = sheet === undefined ? 0n : totalOf(sheet.transfers) + sheet.withdrawal;
    const balance = unmaskBalance(key, account) + account.waiting - spent + totalOf(transfers.filter(({ payee }) => payee === id));
    const commitment = commitsBalances(scope.version) ? commitmentOf({ balance, blinding: blindingOf({ key, salt }) }) : undefined;
    return { id, account, value: maskBalance(balance, { key, salt }), salt, commitment, absorbed: account.waiting, sheet };
  });
  return { places, inputs: inputsOf(scope, places), secrets: secretsOf(SHAPES[scope.shape], members) };
}
