/** A witness. CU3: it reports the contract's log as its EVM node has finalized it. CU7: it signs the withdrawals that it can prove at its
 *  Sealstone node. */

import { pause } from "../../../../../command/pause.ts";
import { type ContractReader, decimalsOf, type EvmProvider, type LogPage, readContract } from "../../client/contract.ts";
import { EvmError, NEEDS_VERSION_2 } from "../../client/evm_error.ts";
import { logHashesOf } from "../../crypto/hashes.ts";
import type { Readings } from "../../node/service_metrics.ts";
import { lacksSecondContract } from "../../versions.ts";
import { REPORT_ENTRIES_MAX } from "../../wire/terms.ts";
import { verifyTask } from "./false_entries.ts";
import { type QuotingOptions, quoteTask } from "./fee_quote.ts";
import { type Locate, locator, type Service } from "./service.ts";
import { addressOfSigner } from "./signer.ts";
import { signTask } from "./signing.ts";
import { type VoidingOptions, voidingTasks } from "./voiding.ts";

const QUORUM = { everyMs: 100, looks: 20 } as const;

export interface WitnessServiceOptions extends VoidingOptions, QuotingOptions {
  /** An independent provider. An entry is then reported only if both have finalized it. */
  readonly secondEvm?: EvmProvider | undefined;
}

/** A witness, for `runService`. */
export function createWitness(options: WitnessServiceOptions): Service {
  const { evm, log } = options;
  const locate = locator(options);
  const providers = options.secondEvm === undefined ? [evm] : [evm, options.secondEvm];
  const readings: Readings = { witness_providers: providers.length };
  const asSigner = signerLocator(options, locate);
  const tasks = {
    report: reportTask(options, { locate, providers, readings }),
    sign: signTask(options, providers, asSigner),
    ...voidingTasks(options, asSigner),
    verify: verifyTask(options, providers, locate),
    quote: quoteTask(options, locate),
  };
  return { tasks, readings, failing: new Map(), log };
}

interface Reporting {
  readonly locate: Locate;
  readonly providers: readonly EvmProvider[];
  readonly readings: Readings;
}

function reportTask({ custody, evm, log }: WitnessServiceOptions, { locate, providers, readings }: Reporting) {
  let decimals: number | undefined;
  return async (signal: AbortSignal): Promise<void> => {
    const { terms, reader } = await locate(signal);
    const readers = providers.map((each) => readContract(each, terms));
    // A wrong answer is not kept, since it may be one provider's passing fault.
    if (decimals !== terms.decimals) decimals = await decimalsOf(evm, (await reader.summary()).token);
    if (decimals !== terms.decimals)
      throw new EvmError(
        "badInput",
        `The token has ${decimals} decimals and ${terms.symbol} has ${terms.decimals}, so nothing is reported.`,
      );
    // A full report is followed by the next one as soon as a quorum has joined it.
    for (let [reportedAfter, looks] = [-1, 0]; looks < QUORUM.looks;) {
      const { count, logHash, version } = await custody.status({ signal });
      readings.witness_applied_entries = count;
      if (count <= reportedAfter) {
        looks++;
        await pause(QUORUM.everyMs, signal);
        continue;
      }
      const page = await agreedPage(readers, count);
      readings.witness_finalized_entries = page.count;
      readings.witness_finalized_timestamp_seconds = page.timeMs / 1_000;
      // The other witnesses' nodes are ahead of ours.
      if (page.logHash === undefined) return;
      if (page.logHash !== logHash)
        throw new EvmError(
          "otherLog",
          `The contract and the module have different logs at entry ${count}. Run \`sealstone custody status\`.`,
        );
      const { entries } = page;
      if (entries.length === 0) return;
      if (logHashesOf(logHash, entries).at(-1) !== entries.at(-1)?.logHash)
        throw new EvmError("unanswered", "The EVM node sent entries that do not match their hashes.");
      if (lacksSecondContract(version) && entries.some(({ address }) => address !== undefined))
        throw new EvmError("badInput", NEEDS_VERSION_2);
      const outcome = await custody.report({ count, logHash, entries }, { signal });
      if (outcome !== "known") log(`reported the entries ${count + 1} to ${count + entries.length}`);
      if (entries.length < REPORT_ENTRIES_MAX) return;
      [reportedAfter, looks] = [count, 0];
    }
  };
}

/** As `locate`, but it throws unless the chain lists this witness with its key. */
function signerLocator({ signer, account }: WitnessServiceOptions, locate: Locate): Locate {
  return async (signal) => {
    const located = await locate(signal);
    const listed = located.status.witnesses.find((each) => each.account === account)?.address;
    if (listed === undefined) throw new EvmError("badInput", `The account ${account} is no witness. An upgrade plan sets the list.`);
    // Only the first signature is free, so it is not wasted on a wrong key.
    if (listed !== addressOfSigner(signer))
      throw new EvmError("badInput", `The chain lists this witness with the address ${listed}, but its EVM key has ${signer.address}.`);
    return located;
  };
}

/** CU82: the finalized entries after `count` that every provider shows. One that lags only shortens the page. */
async function agreedPage(readers: readonly ContractReader[], count: number): Promise<LogPage> {
  // CU39: there is no fallback to a later block, whatever the node says about this one.
  const pages = await Promise.all(readers.map((reader) => reader.entries({ after: count, max: REPORT_ENTRIES_MAX, at: "finalized" })));
  const shortest = pages.reduce((left, right) => (right.count < left.count ? right : left));
  const endOf = ({ logHash, entries }: LogPage) => [logHash, ...entries.map((each) => each.logHash)][shortest.entries.length];
  if (shortest.logHash !== undefined && pages.some((page) => page.logHash !== shortest.logHash || endOf(page) !== endOf(shortest)))
    throw new EvmError("otherLog", "The two EVM providers have finalized different logs. Run `sealstone custody status` with each.");
  return { ...shortest, timeMs: Math.min(...pages.map(({ timeMs }) => timeMs)) };
}
