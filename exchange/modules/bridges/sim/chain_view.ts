/** What an honest node of one cluster would tell a client: final headers with their certificates, epoch boundaries, and the state with its
 *  proofs. Headers come from what honest validators saved, and the state from the auditor's ledger (DM8). */

import type { TraceEvent } from "../../../../chaos/trace/events.ts";
import type { Fixture } from "../../../../chaos/workload/fixture.ts";
import type { TestOracleContext } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule, FrozenModules } from "../../../../ledger/modules/interface.ts";
import type { ExecutableBlock } from "../../../../types/application.ts";
import { type BlockHeader, isClosing } from "../../../../types/blocks/block_header.ts";
import type { BoundaryProof } from "../../../../types/blocks/boundary.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { ValidatorSet } from "../../../../types/votes/validator_set.ts";
import type { Certificate } from "../../../../types/votes/vote.ts";
import { type BridgeRecord, bridges } from "../api.ts";
import { collectRelayProofs, proofsBytesMaxOf } from "../crypto/relay_proofs.ts";
import type { Evidence, Finality } from "../wire/evidence.ts";
import { LINKED_HEADERS_MAX } from "../wire/terms.ts";
import { BRIDGE } from "./cast.ts";

/** The states of so many heights can be proven. */
const STATES_KEPT = 64;

export class ChainView {
  readonly fixture: Fixture;
  readonly ledger: Ledger;
  readonly openLedger: TestOracleContext["openLedger"];
  /** All that the ledger has executed, from height 1 on. */
  readonly blocks: ExecutableBlock[] = [];
  /** By the epoch that they end. */
  readonly boundaries = new Map<number, BoundaryProof>();
  readonly #headers = new Map<string, BlockHeader>();
  readonly #final = new Map<number, { readonly blockHash: string; readonly certificate: Certificate }>();
  readonly #states = new Map<number, FrozenModules | undefined>();

  constructor(fixture: Fixture, { ledger, openLedger }: TestOracleContext) {
    this.fixture = fixture;
    this.ledger = ledger;
    this.openLedger = openLedger;
  }

  /** Undefined until the module is active. */
  get module(): ActiveModule | undefined {
    return activeIn(this.ledger, bridges.name);
  }

  /** Undefined until this end is open. */
  get record(): BridgeRecord | undefined {
    return this.module?.tables.bridges?.get({ bridge: BRIDGE }) as BridgeRecord | undefined;
  }

  get timeMs(): number {
    return this.blocks.at(-1)?.timeMs ?? 0;
  }

  /** Credits less debits. Undefined: the account is not open. */
  balanceOf(account: AccountId, asset: number): bigint | undefined {
    return balanceIn(this.ledger, account, asset);
  }

  observe(event: TraceEvent): void {
    if (event.type !== "saved" || !this.fixture.checked.honest.has(event.validator)) return;
    const { blocks, finality, boundaries = [] } = event.durable;
    for (const { blockHash, block } of blocks) this.#headers.set(blockHash, block.header);
    for (const entry of finality) if (!this.#final.has(entry.height)) this.#final.set(entry.height, entry);
    for (const boundary of boundaries) {
      // One with a tail block is kept, since it is the rarer case.
      if (this.boundaries.get(boundary.closing.epoch)?.tail === undefined) this.boundaries.set(boundary.closing.epoch, boundary);
    }
  }

  noteExecuted(block: ExecutableBlock): void {
    this.blocks.push(block);
    this.#states.set(block.height, this.ledger.query("frozenState").modules);
    this.#states.delete(block.height - STATES_KEPT);
  }

  setOf(epoch: number): ValidatorSet | undefined {
    return epoch === 0 ? this.fixture.validators.set : this.boundaries.get(epoch - 1)?.nextSet;
  }

  /** Undefined until the height is final. */
  hashAt(height: number): string | undefined {
    return this.#final.get(height)?.blockHash;
  }

  /** The header with the descendants up to a certified one. Undefined if one of them is not known, or they are too many. */
  finalityAt(height: number): Finality | undefined {
    const headers: BlockHeader[] = [];
    for (let at = height; headers.length < LINKED_HEADERS_MAX - 1; at++) {
      const entry = this.#final.get(at);
      const header = entry && this.#headers.get(entry.blockHash);
      const set = header && this.setOf(header.epoch);
      if (entry === undefined || header === undefined || set === undefined) return undefined;
      const closing = isClosing(header) ? this.closingOf(header.epoch) : undefined;
      if (closing !== undefined) return { ...closing, headers: [...headers, ...closing.headers] };
      headers.push(header);
      // FF14: a bridge takes no FC.
      const { kind, blockHash } = entry.certificate.ballot;
      if (kind === "commit" && blockHash === entry.blockHash) return { set, headers, certificate: entry.certificate };
    }
    return undefined;
  }

  /** What `advance` takes. Undefined until the epoch has ended. */
  closingOf(epoch: number): Finality | undefined {
    const [boundary, set] = [this.boundaries.get(epoch), this.setOf(epoch)];
    if (boundary === undefined || set === undefined) return undefined;
    const { closing, tail, certificate } = boundary;
    return { set, headers: tail === undefined ? [closing] : [closing, tail], certificate };
  }

  /** Of the highest block that the ledger has executed and whose finality can be shown. */
  newest(): Finality | undefined {
    for (let height = this.ledger.height; height > Math.max(0, this.ledger.height - STATES_KEPT); height--) {
      const finality = this.finalityAt(height);
      if (finality !== undefined) return finality;
    }
    return undefined;
  }

  /** Undefined if the header's state is no longer kept, or has no bridge. */
  relayOf(finality: Finality, packets: PacketRange): Evidence | undefined {
    const state = this.#states.get(headerOf(finality).executedHeight);
    return state && relayFrom({ ledger: this.ledger, state }, { chainId: this.fixture.chainId, finalities: [finality] }, packets);
  }

  /** This end's record in the state that the header names. */
  recordUnder(finality: Finality): BridgeRecord | undefined {
    const state = this.#states.get(headerOf(finality).executedHeight);
    return state?.prove(bridges.name, "bridges", { bridge: BRIDGE })?.value as BridgeRecord | undefined;
  }
}

export interface PacketRange {
  readonly from: number;
  readonly countMax?: number | undefined;
}

/** Adds the proofs of `state`, which is a present or earlier state of the ledger. */
export function relayFrom(
  { ledger, state }: { readonly ledger: Ledger; readonly state: FrozenModules },
  shown: Evidence,
  packets: PacketRange,
): Evidence | undefined {
  const tables = activeIn(ledger, bridges.name)?.tables;
  const request = { bridge: BRIDGE, ...packets, bytesMax: proofsBytesMaxOf(shown) };
  const proofs = tables && collectRelayProofs({ prove: state.prove, tables }, request);
  return proofs && { ...shown, proofs };
}

export const headerOf = ({ headers }: Finality): BlockHeader => headers[0] as BlockHeader;

export const activeIn = (ledger: Ledger, name: string): ActiveModule | undefined =>
  ledger.modules.active.find(({ api }) => api.name === name);

function balanceIn(ledger: Ledger, account: AccountId, asset: number): bigint | undefined {
  const { record } = ledger.query("account", { account, asset });
  return record && record.creditsPosted - record.debitsPosted;
}
