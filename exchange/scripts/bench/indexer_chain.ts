/** A chain with spot and perpetuals in this process, for the benchmark and the tests of the indexer. */

import { bodyRootOf } from "../../../crypto/hashes.ts";
import type { Ledger } from "../../../ledger/ledger.ts";
import type { ReplayBlock } from "../../../storage/logs/replay_codec.ts";
import type { ExecutableBlock } from "../../../types/application.ts";
import { PLAIN_BLOCK } from "../../../types/blocks/block.ts";
import { type BlockHash, Epoch, ValidatorIndex, View, ZERO_HASH } from "../../../types/ids.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { type FixtureOptions, MarginFixture } from "../../modules/margin/sim/fixture.ts";

const NO_HASH = ZERO_HASH as BlockHash;

/** `onBlock` gets each executed block as a node would store it. */
export function recordedFixture(options: FixtureOptions, onBlock: (block: ReplayBlock) => void): MarginFixture {
  function record(ledger: Ledger): Ledger {
    const { execute } = ledger;
    return Object.assign(ledger, {
      execute(executable: ExecutableBlock) {
        const block = blockOf(executable, ledger);
        const result = execute(executable);
        onBlock({ block, operation: { height: ledger.height, blockHash: NO_HASH, stateRoot: ledger.root, openings: [] } });
        return result;
      },
    });
  }
  return new (class extends MarginFixture {
    override create(): Ledger {
      return record(super.create());
    }
  })({ revision: LATEST_REVISION, fees: { takerPpm: 450, makerPpm: 100 }, chain: { feePerTransaction: 10 }, ...options });
}

function blockOf({ height, timeMs, rules, transactions: parsed }: ExecutableBlock, before: Ledger): ReplayBlock["block"] {
  const transactions = parsed.map(({ bytes }) => bytes);
  const header = {
    ...PLAIN_BLOCK,
    rules,
    epoch: Epoch.ZERO,
    height,
    view: View.of(height),
    proposer: ValidatorIndex.of(0),
    parentHash: NO_HASH,
    parentView: View.of(before.height),
    timeMs,
    bodyRoot: bodyRootOf([]),
    transactionCount: transactions.length,
    bodyBytes: transactions.reduce((sum, { length }) => sum + length, 0),
    executedHeight: before.height,
    executedRoot: before.root,
  };
  return { header, transactions, lists: [], parentCertificate: undefined, timeoutCertificates: [], signature: new Uint8Array(64) };
}
