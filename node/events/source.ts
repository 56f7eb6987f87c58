/** Turns each executed height into events: its receipts, the events of modules, its certificate, then the block. They are made once from
 *  the store and shared by all followers. */

import type { TransactionReceipt } from "../../types/application.ts";
import { blockHeaderCodec } from "../../types/blocks/block.ts";
import { toHex } from "../../types/bytes.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { AccountId, Height } from "../../types/ids.ts";
import type { EventPosition, FastChoice } from "../../types/rpc/values.ts";
import { type Certificate, certificateCodec } from "../../types/votes/vote.ts";
import { accountsOf, payeesOf } from "../history/contents.ts";
import { declarationsOf } from "../modules/declarations.ts";
import { type HostedModule, type TopicEvent, triggersOf, untilLoad } from "../modules/interface.ts";
import type { TriggerEvent } from "../orders/interface.ts";
import type { NodeCore, StoredBlock } from "../rpc/core.ts";
import { summaryJson } from "../rpc/routes/chain.ts";
import { createReadAhead } from "./read_ahead.ts";

export const CHAIN_EVENT_TYPES: readonly string[] = ["block", "receipt", "finality"];

export interface ChainEvent {
  readonly type: string;
  readonly height: Height;
  /** The text of a JSON object. */
  readonly json: string;
  /** Reconnecting with this id resumes after the event. */
  readonly id?: string;
}

export interface EventFilter extends FastChoice {
  readonly types: readonly string[];
  /** Keeps the receipts of transactions that the account sent or that name it, and the events of modules that concern it. Undefined: keeps all. */
  readonly account: AccountId | undefined;
  /** Keeps the events of modules whose fields have these values. */
  readonly filters: readonly (readonly [field: string, value: unknown])[];
  /** Within its height, keeps only the events after this module event. */
  readonly after: EventPosition | undefined;
}

export interface EventSource {
  /** Undefined: not executed here yet, being fetched, no longer held, or its `finality` event waits for a commit certificate (FF14). */
  eventsAt(height: Height, filter: EventFilter): readonly ChainEvent[] | undefined;
}

interface HeightEvents {
  readonly receipts: readonly ChainEvent[];
  /** Undefined: no certificate of the wanted kind is stored yet. */
  readonly finality: (choice: FastChoice) => readonly ChainEvent[] | undefined;
  readonly block: ChainEvent;
  /** Receipts by the accounts that they concern. Made on first use. */
  readonly byAccount: () => ReadonlyMap<AccountId, readonly ChainEvent[]>;
  /** Made on first use. */
  readonly ofModule: (type: string) => readonly ModuleEvent[];
}

type ModuleEvent = ChainEvent & TopicEvent;

/** The number of heights whose events are cached for followers of the newest blocks. */
const HEIGHTS_MAX = 64;
const NONE: readonly ChainEvent[] = [];

/** `onArrival`: a height that was being fetched has its events now. */
export function createEventSource(core: NodeCore, modules: readonly HostedModule[], onArrival: () => void): EventSource {
  const moduleTypes = untilLoad(modules, () => modules.flatMap(({ node }) => node.topics?.types ?? []));
  const triggersAt = triggersOf(modules).at;
  const heights = createBoundedMap<Height, HeightEvents>(HEIGHTS_MAX);
  const blockAt = createReadAhead(core, { isKnown: (height) => heights.get(height) !== undefined, onArrival });

  function made(height: Height): HeightEvents | undefined {
    const known = heights.get(height);
    if (known !== undefined) return known;
    const stored = height > core.replica.executedHeight ? undefined : blockAt(height);
    if (stored?.operation === undefined) return undefined;
    const events = eventsOf(core, modules, { ...stored, operation: stored.operation });
    heights.set(height, events);
    return events;
  }

  return {
    eventsAt(height, filter) {
      const events = made(height);
      if (events === undefined) return undefined;
      const { types, account } = filter;
      const finality = types.includes("finality") ? events.finality(filter) : NONE;
      const triggers = types.includes("trigger") ? triggersAt(height, account) : [];
      if (finality === undefined || triggers === undefined) return undefined;
      const isAfter = filter.after?.height === height;
      const receipts =
        isAfter || !types.includes("receipt") ? NONE : account === undefined ? events.receipts : (events.byAccount().get(account) ?? NONE);
      const ofModules = moduleTypes()
        .filter((type) => types.includes(type))
        .flatMap((type) => events.ofModule(type).filter((event) => isWanted(event, filter)))
        .concat(triggers.map((trigger) => triggerEventOf(height, trigger)).filter((event) => isWanted(event, filter)));
      return [
        ...receipts,
        ...ofModules.sort((left, right) => left.index - right.index),
        ...finality,
        ...(types.includes("block") ? [events.block] : NONE),
      ];
    },
  };
}

/** OL15: like a receipt it has no id, so a follower that reconnects gets those after its last market event again. */
const triggerEventOf = (height: Height, { owner, rank, fields }: TriggerEvent): ModuleEvent => ({
  type: "trigger",
  height,
  json: JSON.stringify(fields),
  index: rank,
  fields,
  accounts: [owner],
});

function isWanted({ height, index, fields, accounts }: ModuleEvent, { account, filters, after }: EventFilter): boolean {
  if (after?.height === height && index <= after.index) return false;
  return filters.every(([field, value]) => fields[field] === value) && (account === undefined || accounts.includes(account));
}

function finalityOf(core: NodeCore, { blockHash, block, finality }: StoredBlock): HeightEvents["finality"] {
  const { height } = block.header;
  const header = toHex(blockHeaderCodec.encode(block.header));
  const eventsWith = (certificate: Certificate | undefined): readonly ChainEvent[] | undefined => {
    if (certificate === undefined) return undefined;
    const json = JSON.stringify({ height, blockHash, header, certificate: toHex(certificateCodec.encode(certificate)) });
    return [{ type: "finality", height, json }];
  };
  const own = eventsWith(finality.certificate);
  let committed = finality.certificate.ballot.kind === "commit" ? own : undefined;
  return ({ fast }) => {
    if (fast === 1) return own;
    committed ??= eventsWith(core.commitCertificates.find(height));
    return committed;
  };
}

/** Adds `isPaid` to a receipt, since its code does not tell a payee whose operation has failed. Payees share the two versions. */
function viewsOf(receipt: ChainEvent): (isPaid: boolean | undefined) => ChainEvent {
  const views: ChainEvent[] = [];
  return (isPaid) => {
    if (isPaid === undefined) return receipt;
    views[Number(isPaid)] ??= { ...receipt, json: `${receipt.json.slice(0, -1)},"isPaid":${isPaid}}` };
    return views[Number(isPaid)] as ChainEvent;
  };
}

type ExecutedBlock = StoredBlock & { readonly operation: NonNullable<StoredBlock["operation"]> };

function eventsOf(core: NodeCore, modules: readonly HostedModule[], stored: ExecutedBlock): HeightEvents {
  const { block, operation, blockHash } = stored;
  const { height } = block.header;
  const contents = core.contents?.(stored);
  const event = (type: string, value: object): ChainEvent => ({ type, height, json: JSON.stringify(value) });
  const receiptEvent = (receipt: TransactionReceipt, index: number): ChainEvent => {
    const content = contents?.(index);
    const sender = content?.account ?? content?.sender ?? null;
    return event("receipt", { height, blockHash, index, sender, ...receipt, codeName: core.describeCode(receipt.code) });
  };
  const receipts = [...operation.receipts, ...operation.bundleReceipts].map(receiptEvent);
  let byAccount: Map<AccountId, ChainEvent[]> | undefined;
  const ofModules = new Map<string, readonly ModuleEvent[]>();
  const moduleEvents = (type: string): readonly ModuleEvent[] => {
    const owner = modules.find(({ node }) => node.topics?.types.includes(type));
    const found = owner?.node.topics?.eventsAt(owner.service, height, type) ?? [];
    return found.map((each) => ({ ...each, ...event(type, each.fields), id: `${height}.${each.index}` }));
  };
  return {
    receipts,
    finality: finalityOf(core, stored),
    block: event("block", summaryJson(stored, core)),
    ofModule(type) {
      const made = ofModules.get(type) ?? moduleEvents(type);
      ofModules.set(type, made);
      return made;
    },
    byAccount() {
      if (byAccount !== undefined) return byAccount;
      byAccount = new Map();
      for (const [index, { operationCodes }] of [...operation.receipts, ...operation.bundleReceipts].entries()) {
        const content = contents?.(index);
        if (content === undefined) continue;
        const payees = payeesOf(content, operationCodes);
        const shownTo = viewsOf(receipts[index] as ChainEvent);
        for (const account of accountsOf(content, declarationsOf(core.declared))) {
          const receipt = shownTo(payees.get(account));
          const known = byAccount.get(account);
          if (known === undefined) byAccount.set(account, [receipt]);
          else known.push(receipt);
        }
      }
      return byAccount;
    },
  };
}
