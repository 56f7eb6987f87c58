/** The handlers of the venue module (../SPEC.md). X64: keys approve an operation, which runs after a delay unless the guardian strikes it
 *  out. X86: the bounds that keep stolen keys from using anything up. */

import { decoded, implement, type ModuleState, type Priority } from "../../../../ledger/modules/interface.ts";
import type { Pins } from "../../../../ledger/modules/kernel_access.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { areSigners, isVenueSlot } from "../../../types/venue/announcement.ts";
import { ALL_ANNOUNCEMENTS, KEY_ANNOUNCEMENTS_MAX } from "../../../types/venue/venue.ts";
import type { Governor } from "../../markets/state/service.ts";
import { venue } from "../api.ts";
import { Announcements, marketSetBy } from "./announcements.ts";
import type { VenueService } from "./service.ts";
import { Signers } from "./signers.ts";
import { type Context, isEntrusted, termOperations } from "./terms.ts";

/** Enough to end all announcements, each of which has 9 records. */
const WORK_MAX = 16_384;

const handlers = implement(venue, (context: Context) => {
  const { sender, parameters, markets, tables } = context;
  const signers = new Signers(context);
  const announcements = new Announcements(context);
  const service: VenueService = {
    isApproved: () => signers.isApproved(sender.words, 0),
    isKey: () => signers.positionOf(sender.id) >= 0,
    isGuardian: () => signers.isGuardian(sender.id),
    deadlineTimeMs: () => markets.deadlineTimeMs(),
    stopEndOf: (untilMs: number) => markets.stopEndOf(untilMs),
    successorOf: (account) => (tables.formerFeeAccounts.has({ account }) ? markets.parameters.venue : account),
    addWaitCondition: (mustWait) => void announcements.waitConditions.push(mustWait),
    overtake(wouldUndo) {
      for (const found of announcements.all()) if (wouldUndo(found)) announcements.drop(found.announcement, "overtaken");
    },
  };
  const governor: Governor = { isApproved: (words, at) => signers.isApproved(words, at) };

  function setSigners(next: Parameters<Signers["set"]>[0]): void {
    announcements.dropAll("signersChanged");
    signers.set(next);
  }

  return {
    service,
    callbacks: { governor, pins: { accountPin: () => signers.accountPin() } satisfies Pins },
    work: { operation: WORK_MAX },
    activate() {
      if (!areSigners(parameters)) throw new TypeError(venue.errors.badSigners.advice);
      setSigners(parameters);
    },
    beginBlock: () => announcements.runDue(),
    operations: {
      ...keyOperations(context, signers, announcements),
      ...guardianOperations(context, signers, announcements),
      ...termOperations(context, service),
      setSigners: decoded(context, "setSigners", (next) => {
        if (!service.isApproved()) return "notApproved";
        if (!areSigners(next)) return "badSigners";
        setSigners(next);
        return "ok";
      }),
    },
    urgent: priorityOperations(context, signers),
    queries: {
      canTakeFees: ({ account }) => ({ isSo: markets.governing().canTakeFees(account) }),
      isEntrusted: ({ asset }) => ({ isSo: isEntrusted(context, asset) }),
      isMarketInUse: ({ market }) => markets.market(market) && { isSo: markets.governing().isInUse(market) },
      status: () => ({
        ...signers.stored(),
        timeMs: context.block.timeMs,
        delayMs: parameters.delayMs,
        announcements: announcements.all(),
      }),
    },
  };
});

export const state: typeof handlers & ModuleState = { ...handlers, changesIssuers: true };

/** MK20: a flood must not keep the guardian from acting. */
function priorityOperations({ sender, markets, tables }: Context, signers: Signers) {
  return {
    halt(words: Uint32Array, at: number): Priority | undefined {
      const market = signers.isGuardian(sender.id) ? markets.market(words[at] as number) : undefined;
      return market === undefined || market.state === "cancelsOnly" ? undefined : { key: `halt ${market.market}` };
    },
    strike(words: Uint32Array, at: number): Priority | undefined {
      const announcement = words[at] as number;
      const isWaiting = announcement === ALL_ANNOUNCEMENTS ? tables.announcements.count > 0 : tables.announcements.has({ announcement });
      return isWaiting && signers.isGuardian(sender.id) ? { key: `strike ${announcement}` } : undefined;
    },
  };
}

function keyOperations(context: Context, signers: Signers, announcements: Announcements) {
  const { sender, operations } = context;
  return {
    announce: decoded(context, "announce", (announced) => {
      const position = signers.positionOf(sender.id);
      if (position < 0) return "notKey";
      const isOwnOther = announced.module === venue.id && announced.operation < venue.operations.setSigners.number;
      if (!isVenueSlot(announced) && (isOwnOther || !operations.isWellFormed(announced))) return "notAnnounceable";
      if (announcements.countOf(position) >= KEY_ANNOUNCEMENTS_MAX) return "tooManyAnnouncements";
      const number = signers.takeNumber();
      announcements.approve(number, announcements.create(number, position, announced), { position, threshold: signers.threshold });
      return "ok";
    }),
    approve: decoded(context, "approve", ({ announcement }) => {
      const position = signers.positionOf(sender.id);
      if (position < 0) return "notKey";
      const found = announcements.get(announcement);
      if (found === undefined) return "announcementNotFound";
      if (found.isApproved || (found.approvals & (1 << position)) !== 0) return "approvedAlready";
      announcements.approve(announcement, found, { position, threshold: signers.threshold });
      return "ok";
    }),
  };
}

function guardianOperations(context: Context, signers: Signers, announcements: Announcements) {
  const { sender, markets, emit, tables } = context;
  return {
    strike: decoded(context, "strike", ({ announcement }) => {
      const isGuardian = signers.isGuardian(sender.id);
      if (announcement === ALL_ANNOUNCEMENTS) {
        if (!isGuardian) return "notGuardian";
        announcements.dropAll("struck");
        return "ok";
      }
      const found = announcements.get(announcement);
      if (found === undefined) return "announcementNotFound";
      if (!isGuardian && (found.isApproved || found.announcer !== signers.positionOf(sender.id))) return "notGuardian";
      announcements.drop(announcement, isGuardian ? "struck" : "withdrawn");
      return "ok";
    }),
    halt: decoded(context, "halt", ({ market }) => {
      if (!signers.isGuardian(sender.id)) return "notGuardian";
      if (markets.market(market) === undefined) return "marketNotFound";
      markets.setState(market, MARKET_STATES.cancelsOnly);
      tables.halts.delete({ market });
      emit.halted({ market });
      return "ok";
    }),
    reopen: decoded(context, "reopen", ({ announcement }) => {
      if (!signers.isGuardian(sender.id)) return "notGuardian";
      const found = announcements.get(announcement);
      if (found === undefined) return "announcementNotFound";
      if (!found.isApproved) return "belowThreshold";
      const market = markets.market(marketSetBy(found));
      if (market === undefined || market.state === "open") return "notReopening";
      announcements.enact(announcement, found);
      return "ok";
    }),
  };
}
