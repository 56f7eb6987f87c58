/** A second implementation of X64, X86 and X501, written from SPEC.md. It reads all announcements for each step, and keeps sets of keys. */

import { decoded, implement } from "../../../../ledger/modules/interface.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Announced } from "../../../types/venue/announcement.ts";
import { venue } from "../api.ts";
import { type Context, isEntrusted, termOperations } from "./terms_model.ts";

type Signers = Pick<Context["parameters"], "keys" | "threshold" | "guardian">;

const WEEK_MS = 604_800_000;
/** assetAdmit, marketSet and marketOpen. */
const [MARKET_SET, VENUE_KINDS] = [44, [43, 44, 45]];
const CANCELS_ONLY = 2;

const idsIn = (keys: Uint8Array): readonly string[] => toHex(keys).match(/.{1,64}/g) ?? [];

function isValid({ keys, threshold, guardian }: Signers): boolean {
  const ids = idsIn(keys);
  const isDistinct = ids.every((id, at) => id.length === 64 && ids.indexOf(id) === at);
  return isDistinct && ![...ids, guardian].includes("0".repeat(64)) && threshold > 0 && threshold <= ids.length;
}

const marketOf = ({ module, operation, payload }: Announced): number =>
  module === 1 && operation === MARKET_SET ? new DataView(payload.slice().buffer).getUint32(4, true) : 0;

function helpersOf({ tables, emit, markets, operations, sender, block, parameters, bank }: Context) {
  const all = () => tables.announcements.list({ limit: 1_000 }).entries.map(({ key, value }) => ({ ...key, ...value }));
  type Entry = ReturnType<typeof all>[number];
  const signers = () => tables.signers.get({}) ?? { ...parameters, announced: 0 };
  const end = ({ announcement }: Entry, why: "struck" | "withdrawn" | "expired" | "signersChanged" | "overtaken"): void => {
    tables.announcements.delete({ announcement });
    emit.dropped({ announcement, why });
  };
  const position = (): number => idsIn(signers().keys).indexOf(sender.id);
  const isHalted = (market: number): boolean => markets.market(market)?.state === "cancelsOnly";
  return {
    isHalted,
    all,
    signers,
    end,
    position,
    find: (number: number) => all().find(({ announcement }) => announcement === number),
    isGuardian: () => signers().guardian === sender.id,
    isApproved: (id: string) =>
      id === bank.account || (parameters.delayMs === 0 && signers().threshold === 1 && idsIn(signers().keys).includes(id)),
    replace({ keys, threshold, guardian }: Signers): void {
      for (const entry of all()) end(entry, "signersChanged");
      tables.signers.put({}, { keys, threshold, guardian, announced: signers().announced });
      emit.signersSet({ keys, threshold, guardian });
    },
    approve({ announcement, ...entry }: Entry): void {
      const approvals = entry.approvals + 2 ** position();
      const count = idsIn(signers().keys).filter((_, at) => Math.floor(approvals / 2 ** at) % 2 === 1).length;
      const reached = count === signers().threshold ? { isApproved: true, dueMs: block.timeMs + parameters.delayMs } : undefined;
      tables.announcements.put({ announcement }, { ...entry, approvals, ...reached });
      emit.approved({ announcement, by: sender.id, dueMs: reached?.dueMs ?? 0 });
    },
    run({ announcement, module, operation, payload }: Entry): void {
      tables.announcements.delete({ announcement });
      const market = marketOf({ module, operation, payload });
      const wasHalted = isHalted(market);
      const code =
        module === 1 ? markets.executeAsVenue(new Uint32Array(payload.slice().buffer)) : operations.execute({ module, operation, payload });
      if (isHalted(market) && !wasHalted) tables.halts.put({ market }, { since: 0 });
      if (!isHalted(market)) tables.halts.delete({ market });
      emit.enacted({ announcement, module, operation, code });
    },
  };
}

type Helpers = ReturnType<typeof helpersOf>;

const handlers = implement(venue, (context: Context) => {
  const helpers = helpersOf(context);
  const { all, signers, end, find, isGuardian, isApproved, isHalted, replace, run } = helpers;
  const { sender, block, parameters, tables, markets } = context;
  const conditions: ((announced: Announced) => boolean)[] = [];
  return {
    work: { operation: 2 ** 20, beginBlock: 2 ** 24 },
    service: {
      isApproved: () => isApproved(sender.id),
      isKey: () => helpers.position() >= 0,
      isGuardian,
      deadlineTimeMs: () => markets.deadlineTimeMs(),
      stopEndOf: (untilMs: number) => markets.stopEndOf(untilMs),
      successorOf: (account: AccountId) => (tables.formerFeeAccounts.get({ account }) === undefined ? account : markets.parameters.venue),
      addWaitCondition: (condition: (typeof conditions)[number]) => conditions.push(condition),
      overtake(wouldUndo: (announced: Announced) => boolean): void {
        for (const entry of all().filter(wouldUndo)) end(entry, "overtaken");
      },
    },
    callbacks: {
      pins: {
        accountPin() {
          const { keys, guardian } = helpers.signers();
          return (account: string) => account === guardian || idsIn(keys).includes(account);
        },
      },
      governor: { isApproved: (words: Uint32Array, at: number) => isApproved(toHex(new Uint8Array(words.slice(at, at + 8).buffer))) },
    },
    activate() {
      if (!isValid(parameters)) throw new TypeError("these signers are refused");
      replace(parameters);
    },
    beginBlock() {
      let [count, waiting] = [0, 0];
      for (const entry of all()) {
        if (entry.dueMs > markets.deadlineTimeMs() || find(entry.announcement) === undefined) continue;
        const market = marketOf(entry);
        const halt = tables.halts.get({ market });
        const isRecent = [entry.dueMs, markets.resumesAtMs()].some((ms) => block.timeMs - ms < Math.min(parameters.delayMs, 3_600_000));
        const mayWait = context.changes.announcementsWaitForPrices && isRecent && count < 16;
        if (!entry.isApproved) end(entry, "expired");
        else if (isHalted(market) && (halt === undefined || entry.announcement < halt.since)) end(entry, "overtaken");
        else if (mayWait && (waiting > 0 || conditions.some((holds) => holds(entry)))) waiting++;
        else if (++count <= 16) run(entry);
      }
    },
    operations: {
      ...keyOperations(context, helpers),
      ...guardianOperations(context, helpers),
      ...termOperations(context, () => isApproved(sender.id)),
      setSigners: decoded(context, "setSigners", (next) => {
        if (!isApproved(sender.id)) return "notApproved";
        if (!isValid(next)) return "badSigners";
        replace(next);
        return "ok";
      }),
    },
    queries: {
      canTakeFees: ({ account }) => ({ isSo: markets.governing().canTakeFees(account) }),
      isEntrusted: ({ asset }) => ({ isSo: isEntrusted(context, asset) }),
      isMarketInUse: ({ market }) => markets.market(market) && { isSo: markets.governing().isInUse(market) },
      status: () => ({ ...signers(), delayMs: parameters.delayMs, timeMs: block.timeMs, announcements: all() }),
    },
  };
});

export const model = { ...handlers, changesIssuers: true };

function keyOperations(context: Context, { all, signers, position, find, approve, isHalted }: Helpers) {
  const { tables, emit, sender, block, operations } = context;
  return {
    announce: decoded(context, "announce", ({ module, operation, payload }) => {
      if (position() === -1) return "notKey";
      const isKnown =
        module === 1
          ? VENUE_KINDS.includes(operation) && payload.length === 64 && payload[0] === operation && payload[1] === 0
          : operations.isWellFormed({ module, operation, payload }) && (module !== 5 || operation >= 5);
      if (!isKnown) return "notAnnounceable";
      if (all().filter(({ announcer }) => announcer === position()).length === 64) return "tooManyAnnouncements";
      const announcement = signers().announced + 1;
      tables.signers.put({}, { ...signers(), announced: announcement });
      const market = marketOf({ module, operation, payload });
      if (isHalted(market) && !tables.halts.has({ market })) tables.halts.put({ market }, { since: announcement });
      if (!isHalted(market)) tables.halts.delete({ market });
      emit.announced({ announcement, by: sender.id, module, operation });
      approve({
        announcement,
        module,
        operation,
        payload,
        announcer: position(),
        approvals: 0,
        isApproved: false,
        dueMs: block.timeMs + WEEK_MS,
      });
      return "ok";
    }),
    approve: decoded(context, "approve", ({ announcement }) => {
      const entry = find(announcement);
      if (position() === -1) return "notKey";
      if (entry === undefined) return "announcementNotFound";
      if (entry.isApproved || Math.floor(entry.approvals / 2 ** position()) % 2 === 1) return "approvedAlready";
      approve(entry);
      return "ok";
    }),
  };
}

function guardianOperations(context: Context, { all, end, position, find, isGuardian, run }: Helpers) {
  const { markets, emit, tables } = context;
  return {
    strike: decoded(context, "strike", ({ announcement }) => {
      const entry = find(announcement);
      if (announcement !== 0 && entry === undefined) return "announcementNotFound";
      if (isGuardian()) for (const each of entry === undefined ? all() : [entry]) end(each, "struck");
      else if (entry?.isApproved === false && entry.announcer === position()) end(entry, "withdrawn");
      else return "notGuardian";
      return "ok";
    }),
    halt: decoded(context, "halt", ({ market }) => {
      if (!isGuardian()) return "notGuardian";
      if (markets.market(market) === undefined) return "marketNotFound";
      markets.setState(market, CANCELS_ONLY);
      tables.halts.delete({ market });
      emit.halted({ market });
      return "ok";
    }),
    reopen: decoded(context, "reopen", ({ announcement }) => {
      const entry = find(announcement);
      if (!isGuardian()) return "notGuardian";
      if (entry === undefined) return "announcementNotFound";
      if (!entry.isApproved) return "belowThreshold";
      const state = markets.market(marketOf(entry))?.state;
      if (state !== "noTakers" && state !== "cancelsOnly") return "notReopening";
      run(entry);
      return "ok";
    }),
  };
}
