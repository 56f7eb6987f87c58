/** What a node knows of blobs from its executed state. */

import type { ModulesReader } from "../../../../ledger/modules/interface.ts";
import type { ChainId } from "../../../../types/ids.ts";
import type { ValidatorSet } from "../../../../types/votes/validator_set.ts";
import type { BlobRecord } from "../api.ts";
import { blobs } from "../api.ts";
import type { Announcement } from "../wire/announcement.ts";
import { delayMsOf, type HaltTables } from "../wire/delay.ts";

export type Blob = BlobRecord & Announcement;

export interface BlobChain {
  readonly chainId: ChainId;
  /** Of the last block that this process has executed; 0 before the first. */
  timeMs(): number;
  /** The number of the oldest blob with a record, or else that of the next blob. */
  oldest(): number;
  /** The number of the newest blob. */
  announced(): number;
  /** With the times as halts have delayed them (DA14). Undefined if it is not announced yet, or its time is over. */
  blobOf(number: number): Blob | undefined;
  setOf(epoch: number): ValidatorSet | undefined;
}

export function blobReaderOf(ledger: { readonly modules: ModulesReader }): Pick<BlobChain, "oldest" | "announced" | "blobOf"> {
  const tables = () => ledger.modules.active.find(({ api }) => api.id === blobs.id && api.name === blobs.name)?.tables;
  const announced = (): number => (tables()?.counters?.get({ id: 0 })?.announced as number | undefined) ?? 0;
  return {
    oldest: () => (tables()?.records?.list({ limit: 1 }).entries[0]?.key.number as number | undefined) ?? announced() + 1,
    announced,
    blobOf(number) {
      const own = tables();
      const record = own?.records?.get({ number }) as BlobRecord | undefined;
      if (record === undefined) return undefined;
      const delayMs = own?.halts === undefined ? 0 : delayMsOf(own as unknown as HaltTables, number);
      return { ...record, number, certifyByMs: record.certifyByMs + delayMs, keptUntilMs: record.keptUntilMs + delayMs };
    },
  };
}

/** DA3: no block can certify it any more. */
export const hasLapsed = (blob: Blob, chain: BlobChain): boolean => !blob.isCertified && chain.timeMs() >= blob.certifyByMs;
