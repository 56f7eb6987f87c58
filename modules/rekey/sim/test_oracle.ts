/** DM8: follows each block with the model. No retired key may act, a present key acts as its account, and the tables equal the model. */

import { rowsOf, sourcedEventsOf } from "../../../chaos/modules/reading.ts";
import type { TestOracle, TestOracleContext } from "../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../ledger/ledger.ts";
import type { ParsedTransaction, TransactionReceipt } from "../../../types/application.ts";
import { bytesEqual, toHex } from "../../../types/bytes.ts";
import { type AccountId, Height } from "../../../types/ids.ts";
import { decodePayload } from "../../../types/modules/layout.ts";
import { decodeLongOperation } from "../../../types/modules/long_operation.ts";
import { FREE_NONCE_MIN } from "../../../types/sealing/key_holder.ts";
import { TRANSACTION_CODES as CODES } from "../../../types/transactions/result_codes.ts";
import { signedTransactionCodec } from "../../../types/transactions/transaction.ts";
import { TAGS } from "../../../types/votes/signing.ts";
import { rekey } from "../api.ts";
import { type Change, KeysModel } from "./model.ts";

const RESULTS = new Map([
  [0, "ok"],
  [rekey.errors.noConsent.code, "noConsent"],
  [rekey.errors.keyInUse.code, "keyInUse"],
]);

/** AK18: a consent is verified before AK3 refuses its key, and a dispute replays a call under the key of its time. */
const PAST_TAGS = [TAGS.keyChange, TAGS.rollupCall];

/** AK18: whichever module has asked, no message of the protocol may count under a key that was retired before the block. */
function findOldKey({ ledger, accepted }: TestOracleContext, model: KeysModel): string | undefined {
  if (!ledger.query("changesAt", Height.of(ledger.height - 1)).presentKeys) return undefined;
  for (const { publicKey, message } of accepted) {
    const tag = Object.entries(TAGS).find(([, each]) => !PAST_TAGS.includes(each) && bytesEqual(each, message.subarray(0, each.length)));
    const key = toHex<AccountId>(publicKey);
    if (tag !== undefined && model.accountOf(key) === undefined) return `AK11: the retired key ${key} has signed a valid ${tag[0]}`;
  }
  return undefined;
}

export function createTestOracle(context: TestOracleContext): TestOracle {
  const { ledger, verifyEd25519 } = context;
  const model = new KeysModel(ledger.chainId, verifyEd25519);

  function findError(transaction: ParsedTransaction, { code, operationCodes }: TransactionReceipt): string | undefined {
    const key = transaction.sender as AccountId;
    const account = model.accountOf(key);
    const hasRun = code === CODES.ok || code === CODES.operationsFailed;
    if (account === undefined) return hasRun ? `AK1: the retired key ${key} has acted` : undefined;
    // A sealed transaction is charged before the changes of its own lane.
    if (account !== key && code === CODES.unknownSender && transaction.sealed === undefined && ledger.query("feeBalance", account) > 0n)
      return `AK1: the key ${key} cannot send for ${account}`;
    if (!hasRun || transaction.nonce >= FREE_NONCE_MIN) return undefined;
    model.used.add(key);
    if (account !== key && ledger.query("isNonceFree", account, transaction.nonce)) return `AK1: ${key} has used no nonce of ${account}`;
    const change = changeIn(transaction);
    const result = RESULTS.get(operationCodes[0] ?? -1);
    const expected = change && result && model.resultOf(account, change);
    return expected === undefined || expected === result ? undefined : `AK2, AK3: a change of ${account} is ${result}, not ${expected}`;
  }

  return {
    follow({ transactions }, { receipts, moduleEvents }) {
      const theft = findOldKey(context, model);
      if (theft !== undefined) return theft;
      const events = sourcedEventsOf(rekey, moduleEvents);
      for (const [at, transaction] of Array.from(transactions).entries()) {
        const receipt = receipts.at(at) as TransactionReceipt;
        const error = findError(transaction, receipt);
        if (error !== undefined) return error;
        const owner = model.accountOf(transaction.sender as AccountId);
        for (const { account, key } of events.filter(
          (each) => each.transaction === transaction.hash && receipt.operationCodes.length > 0,
        )) {
          if (account !== owner) return `AK1: ${transaction.sender} has changed the key of ${account}`;
          model.change(account, key);
        }
      }
      return findDifference(ledger, model);
    },
  };
}

/** Of an open transaction that is one change. */
function changeIn({ bytes }: ParsedTransaction): Change | undefined {
  const decoded = signedTransactionCodec.decode(bytes);
  const long = decoded.ok ? decodeLongOperation(decoded.value.payload.operations) : undefined;
  return long?.module === rekey.id ? (decodePayload(rekey.operations.change, long.payload) as Change | undefined) : undefined;
}

function findDifference(ledger: Ledger, { histories }: KeysModel): string | undefined {
  const expected = [...histories].flatMap(([account, keys]) => [
    `${account} has ${keys.at(-1)}`,
    ...keys.map((key) => `${key} of ${account}, retired: ${key !== keys.at(-1)}`),
  ]);
  const stored = [
    ...rowsOf(ledger, rekey, "accounts").map(({ account, key }) => `${account} has ${key}`),
    ...rowsOf(ledger, rekey, "keys").map(({ key, account, isRetired }) => `${key} of ${account}, retired: ${isRetired}`),
  ];
  const row = expected.find((each) => !stored.includes(each)) ?? stored.find((each) => !expected.includes(each));
  return row && `AK1: the tables and the model differ in "${row}"`;
}
