/** Chains as a release's ledger executed them, without consensus: replays one, and lists the operations, results and events in it. */

import { createBlstBackend } from "../../../crypto/bls_blst.ts";
import { verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { chainIdOf, sha256 } from "../../../crypto/hashes.ts";
import { createLedger, type Ledger } from "../../../ledger/ledger.ts";
import type { ModuleState } from "../../../ledger/modules/interface.ts";
import { STATES } from "../../../test/support/modules.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction } from "../../../types/application.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../../types/bytes.ts";
import { genesisCodec } from "../../../types/genesis.ts";
import { MARKET_OPERATION_KINDS } from "../../../types/markets/market_operation.ts";
import { operationRunsOf } from "../../../types/modules/long_operation.ts";
import { localErrorOf } from "../../../types/modules/result_codes.ts";
import { KERNEL_ID } from "../../../types/modules/upgrade_plan.ts";
import { decodeContent } from "../../../types/sealing/envelope.ts";
import { OPERATION_KINDS, type Operation, signedTransactionCodec } from "../../../types/transactions/transaction.ts";
import { decodeMarketEvents } from "../../types/markets/market_event.ts";

export interface RecordedBlock extends Pick<ExecutableBlock, "rules" | "built" | "keySharing" | "epoch"> {
  readonly afterMs: number;
  /** In hex. A sealed one may be its clear part instead, since the ledger gets its content in `opened`. */
  readonly transactions?: readonly (string | ParsedTransaction)[];
  readonly opened?: ExecutableBlock["opened"];
  readonly bundle?: readonly (readonly string[])[];
}

export interface RecordedChain {
  /** Its encoding, in hex. */
  readonly genesis: string;
  /** The verdicts on proofs, and on signatures of accounts and validators that had no keys, by the hash of what was verified. */
  readonly verdicts: Readonly<Record<string, boolean>>;
  readonly blocks: readonly RecordedBlock[];
  /** `digestOf` each block's result. */
  readonly digests: readonly string[];
  readonly root: string;
}

/** JSON in which `{ "$bytes": hex }` and `{ "$bigint": digits }` stand for such values. */
export const parseChain = (text: string): RecordedChain => revived(JSON.parse(text));

function revived(value) {
  if (typeof value !== "object" || value === null) return value;
  if ("$bytes" in value) return fromHex(value.$bytes);
  if ("$bigint" in value) return BigInt(value.$bigint);
  for (const key of Object.keys(value)) value[key] = revived(value[key]);
  return value;
}

const bls = createBlstBackend();

/** `applications` are the versions of the application that the chain names, if it has one. */
export function openLedger({ genesis: encoded, verdicts }: RecordedChain, applications: readonly ModuleState[] = []): Ledger {
  const genesis = genesisCodec.decode(fromHex(encoded)).value;
  function verifyProof(job: Uint8Array): boolean {
    const outcome = verdicts[toHex(sha256(job))];
    if (outcome === undefined) throw new Error("the release verified no such proof");
    return outcome;
  }
  const modules = STATES.map((state) => (["validity", "hidden"].includes(state.api.name) ? { ...state, verifyProof } : state));
  const recordedOr =
    (verify) =>
    (...given: Uint8Array[]): boolean =>
      verdicts[toHex(sha256(concatBytes(given)))] ?? verify(...given);
  const backends = {
    bls: { ...bls, verify: recordedOr(bls.verify), verifyPossession: recordedOr(bls.verifyPossession) },
    verifyEd25519: recordedOr(verifyEd25519),
  };
  return createLedger({ genesis, chainId: chainIdOf(genesis), modules: [...modules, ...applications], backends });
}

export function* replay(chain: RecordedChain, ledger: Ledger): Generator<{ block: ExecutableBlock; result: ExecutionResult }> {
  const parse = (each) => (typeof each === "string" ? ledger.parse(fromHex(each)).transaction : each);
  let { timeMs } = genesisCodec.decode(fromHex(chain.genesis)).value;
  for (const { afterMs, transactions = [], opened = [], bundle, ...rest } of chain.blocks) {
    timeMs += afterMs;
    const parsed = { transactions: transactions.map(parse), bundle: bundle?.map((group) => group.map(parse)) };
    const block = { ...rest, ...parsed, opened, timeMs, height: ledger.height + 1 };
    yield { block, result: ledger.execute(block) };
  }
}

/** Describes the first block whose result differs. Adds what the chain contains to `held`. */
export function findDifference(
  chain: RecordedChain,
  held: Record<string, string[]>,
  applications: readonly ModuleState[] = [],
): string | undefined {
  const ledger = openLedger(chain, applications);
  for (const { block, result } of replay(chain, ledger)) {
    const contents = contentsOf(ledger, block, result);
    for (const [heading, name] of contents) if (!held[heading]?.includes(name)) held[heading] = [...(held[heading] ?? []), name];
    if (digestOf(result) === chain.digests[block.height - 1]) continue;
    const lines = [...new Set(contents.map((pair) => pair.join(": "))), ...(result.moduleFailures ?? []).map(({ message }) => message)];
    return `block ${block.height} has another root, receipt or event. It now gives: ${lines.join("; ")}`;
  }
  return ledger.root === chain.root ? undefined : "the last root differs";
}

/** Covers the state root, and what no root covers: the codes of receipts, and the events that indexes are built from. */
export function digestOf({ stateRoot, receipts, bundle = [], events, moduleEvents = [] }: ExecutionResult): string {
  const all = [...receipts, ...bundle.flatMap((group) => (group.isIncluded ? group.receipts : [group.failed]))];
  const codes = all.map(({ code, operationCodes }) => [code, ...operationCodes]);
  const emitted = moduleEvents.map(({ module, event, payload }) => [module, event, toHex(payload)]);
  return toHex(sha256(asciiBytes(JSON.stringify([stateRoot, codes, emitted, events ? toHex(events.bytes) : ""])))).slice(0, 6);
}

const APIS = STATES.map(({ api }) => api);
const KIND_NAMES = new Map([
  ...Object.entries(OPERATION_KINDS).map(([name, kind]) => [kind, `ledger.${name}`] as const),
  ...Object.entries(MARKET_OPERATION_KINDS).map(([name, kind]) => [kind, `markets.${name}`] as const),
]);

/** Pairs such as ["margin.withdraw", "ok"], ["events of margin", "liquidated"] and ["lanes", "sealed"]. */
export function contentsOf(ledger: Ledger, block: ExecutableBlock, result: ExecutionResult): (readonly [string, string])[] {
  const ofTransaction = (lane: string, slots: readonly Operation[], { code, operationCodes }) => [
    ["lanes", lane] as const,
    ["transactions", ledger.describeCode(code)] as const,
    ...(operationCodes.length === 0 ? [] : operationRunsOf(slots)).flatMap(({ first, long }) => {
      const name = long === undefined ? KIND_NAMES.get(slots[first].kind) : nameOfLong(long);
      const local = long && localErrorOf(operationCodes[first], long.module, APIS);
      return name === undefined ? [] : [[name, local?.name ?? ledger.describeCode(operationCodes[first])] as const];
    }),
  ];
  const slotsOf = ({ bytes }: ParsedTransaction) => signedTransactionCodec.decode(bytes).value?.payload.operations ?? [];
  const contentOf = (opened) => (opened.ok && decodeContent(opened.message)?.operations) || [];
  return [
    ...[...block.transactions].flatMap((each, at) =>
      at < block.opened.length
        ? ofTransaction("sealed", contentOf(block.opened[at]), result.receipts.at(at))
        : ofTransaction("open", slotsOf(each), result.receipts.at(at)),
    ),
    ...(result.bundle ?? []).flatMap((group, at) =>
      group.isIncluded
        ? group.receipts.flatMap((receipt, position) => ofTransaction("bundle", slotsOf(block.bundle[at][position]), receipt))
        : [["lanes", "failedBundle"] as const],
    ),
    ...(result.moduleEvents ?? []).flatMap(({ module, event }) => {
      const api = APIS.findLast(({ id }) => id === module);
      return api === undefined ? [] : [[`events of ${api.name}`, Object.keys(api.events)[event]] as const];
    }),
    ...((result.events && decodeMarketEvents(result.events.bytes)) ?? []).map(
      ({ type, why }) => ["events of markets", why === undefined ? type : `${type}.${why}`] as const,
    ),
  ];
}

function nameOfLong({ module, operation }): string | undefined {
  if (module === KERNEL_ID) return "ledger.plan";
  const api = APIS.findLast(({ id }) => id === module);
  const name = api && Object.keys(api.operations)[operation];
  return name && `${api.name}.${name}`;
}
