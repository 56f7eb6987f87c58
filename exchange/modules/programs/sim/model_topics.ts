/** The model of VM10 and VM11: what a program may ask of the markets, the oracles and margin, and which of their operations it may run. */

import { Buffer } from "node:buffer";
import type { HostingAccess } from "../../../../ledger/modules/hosting.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { markets } from "../../../../types/markets/declaration.ts";
import { AGENT_RIGHTS } from "../../../../types/markets/market_operation.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import type { Changes } from "../../../../types/revisions.ts";
import { OPERATION_KINDS, operationToSsz, operationType } from "../../../../types/transactions/transaction.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { margin } from "../../margin/api.ts";
import { equityOf, initialOf, type MarginService, maintenanceOf } from "../../margin/state/service.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import { oracles } from "../../oracles/api.ts";
import type { OracleService } from "../../oracles/state/service.ts";

interface Question {
  readonly topic: number;
  readonly program: string;
  readonly input: Uint8Array;
  readonly charge: (fuel: number) => void;
}

/** By topic, from 2 on. */
const INPUT_BYTES = [2, 4, 6, 4, 6];
/** Margin's first eight operations are those of an account's owner. */
const MARGIN_OPERATIONS = 8;

/** Undefined: programs may not run it. */
export function openedSlotsOf(kind: number, input: Uint8Array, changes: Changes): Uint8Array | undefined {
  const [first = 0, module, operation] = [input[0], Math.floor(kind / 256), kind % 256];
  if (kind === 0) return input.length === 64 && (first === OPERATION_KINDS.openAccount || (first >= 32 && first <= 42)) ? input : undefined;
  // `settlement.collect`, and `shards.transfer` to the hub.
  const isReturning = changes.keylessFundsReturn && (kind === 256 * 10 + 3 || (kind === 256 * 18 && input[5] === 0));
  if (!isReturning && (module !== margin.id || operation >= MARGIN_OPERATIONS)) return undefined;
  const slots = encodeLongOperation({ module, operation, payload: input });
  return concatBytes(slots.map((slot) => operationType.serialize(operationToSsz(slot))));
}

export function answerOf(hosting: HostingAccess, question: Question): Uint8Array | undefined {
  const { topic, input } = question;
  const isAsked = topic === 1 || INPUT_BYTES[topic - 2] === input.length;
  const row = isAsked ? (topic === 1 ? priceOf(hosting, input) : rowOf(hosting, question)) : undefined;
  const bounded = row?.map((value) => Math.trunc(Math.min(Math.max(value, 1 - 2 ** 53), 2 ** 53 - 1)));
  return bounded && new Uint8Array(BigInt64Array.from(bounded, BigInt).buffer);
}

function priceOf(hosting: HostingAccess, symbol: Uint8Array): readonly number[] | undefined {
  const service = hosting.serviceOf(oracles) as OracleService | undefined;
  const feed = service?.feedOf(Buffer.from(symbol).toString()) ?? 0;
  const decimals = service?.feed(feed)?.decimals;
  if (service === undefined || decimals === undefined) return undefined;
  return [service.price(feed), decimals, service.isValid(feed) ? 1 : 0, service.validMs(feed)];
}

function rowOf(hosting: HostingAccess, { topic, program, input, charge }: Question): readonly number[] | undefined {
  const [bytes, books] = [Buffer.from(input), hosting.serviceOf(markets) as MarketsService | undefined];
  const number = bytes.length < 4 ? 0 : bytes.readUInt32LE(bytes.length - 4);
  const decimals = topic === 5 ? hosting.decimalsOf(number) : undefined;
  if (decimals !== undefined) return [decimals, books?.asset(number)?.grainDigits ?? -1];
  if (topic === 5 || books === undefined) return undefined;
  if (topic === 3) {
    const found = number > 0 && books.shards.shardOf(number) === 0 ? books.market(number) : undefined;
    return found && [found.base, found.quote, found.lot, found.tickValue, books.best(number, false), books.best(number, true)];
  }
  const owner = new Uint32Array(Uint8Array.from(Buffer.from(program, "hex")).buffer);
  const slot = books.authorize(owner, bytes.readUInt16LE(0), ALL_MARKETS, AGENT_RIGHTS.cancel);
  if (topic === 4) return slot > 0 ? [books.free(slot, number), books.openOrderCount(slot)] : undefined;
  const store = (hosting.serviceOf(margin) as MarginService | undefined)?.store;
  store?.sync();
  const account = store?.accounts[slot];
  if (account === undefined) return undefined;
  if (topic === 6) {
    const position = account.positions.find(({ contract }) => contract.market === number);
    return position && [position.size, position.cost, position.contract.price.mark];
  }
  charge(1_000 * account.positions.length);
  return [account.pool.asset, account.cash, equityOf(account), initialOf(account), maintenanceOf(account)];
}
