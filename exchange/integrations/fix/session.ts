/** The FIX 4.4 session layer of one connection whose Logon is authenticated: sequence numbers, heartbeats, resends and rejects. Its
 *  methods run within a transaction of the store, and collect their output, which may leave only after the commit. */

import type { Codec, Received } from "./codec.ts";
import { type Fields, formatTime, type Message, parseTime, SESSION_REJECT_REASONS, type Violation } from "./message.ts";
import type { Counters, SentReport, Store } from "./store.ts";
import type { DayOf } from "./trading_day.ts";

export interface SessionOptions {
  readonly store: Store;
  readonly codec: Codec;
  readonly compId: string;
  readonly clientCompId: string;
  /** FX8: with so many unconfirmed reports, no further application message is taken. */
  readonly backlogMax: number;
  readonly dayOf: DayOf;
  /** A Logon was accepted. `isReset`: the numbers have started at 1. */
  readonly onLogon: (logon: { readonly isReset: boolean }) => void;
  /** `sentMs` is when the client first sent it, by the gateway's clock. */
  readonly onMessage: (message: Message, sentMs: number) => void;
  readonly log: (line: string) => void;
}

/** A Logon's MsgSeqNum (34) and NextExpectedMsgSeqNum (789). */
interface LogonNumbers {
  readonly sequence: number;
  readonly expected: number | undefined;
}

const HEARTBEAT_SECONDS_MAX = 300;
const CLOCK_SKEW_MS_MAX = 120_000;
/** Of the heartbeat interval: after so much silence the client gets a TestRequest, and after twice as much the session ends. */
const SILENCE_SHARE = 1.2;
/** FX11: an engine notices the end of its day by a timer, so it may log out or use its old numbers this far from the reset time. */
const ROLLOVER_MS = 10_000;
const REPORTS_AT_ONCE = 128;
const VALUE_CHARACTERS_MAX = 64;
/** The fields that reports repeat. */
const ECHOED = { Account: 1, ClOrdID: 11, ExecInst: 18, OrigClOrdID: 41, Symbol: 55, TestReqID: 112, OrdStatusReqID: 790 };

export class Session {
  /** Why the session has ended; undefined while it lasts. */
  endedBecause: string | undefined;
  /** FX12: set if the client has logged out at the reset time. It has this long to log on again. */
  rolloverWaitMs: number | undefined;
  readonly #options: SessionOptions;
  readonly #store: Store;
  #output = "";
  /** 0 until the Logon is answered. */
  #heartbeatMs = 0;
  #sentMs = 0;
  #receivedMs = performance.now();
  /** The ResendRequest that the client has not answered. `to` is the number that showed the gap. */
  #gap: { readonly to: number; readonly askedMs: number } | undefined;
  /** What the client has asked for, and not got yet. */
  #resend: { from: number; readonly to: number } | undefined;
  /** The TestRequest that the client has not answered. */
  #test: { readonly sequence: number; readonly askedMs: number } | undefined;

  constructor(options: SessionOptions) {
    this.#options = options;
    this.#store = options.store;
  }

  takeOutput(): string {
    const output = this.#output;
    this.#output = "";
    return output;
  }

  receive(message: Received): void {
    if (this.endedBecause !== undefined) return;
    this.#receivedMs = performance.now();
    const sequence = /^\d{1,15}$/.test(message.fields.MsgSeqNum ?? "") ? Number(message.fields.MsgSeqNum) : undefined;
    if (sequence === undefined) this.logout("MsgSeqNum (34) is missing or no number.");
    else if (this.#heartbeatMs === 0) this.#logon(message, sequence);
    else this.#sequence(message, sequence);
  }

  /** Call it several times a second. */
  tick(): void {
    const nowMs = performance.now();
    const silence = (nowMs - this.#receivedMs) / (SILENCE_SHARE * this.#heartbeatMs);
    // FX4: the response to a TestRequest confirms all that came before it.
    const wantsResponse = silence > 1 || (this.#store.backlog > 0 && this.#resend === undefined);
    if (silence > 2) this.logout("The client did not answer a TestRequest.");
    else if (wantsResponse && (this.#test === undefined || nowMs - this.#test.askedMs > this.#heartbeatMs)) {
      this.#test = { sequence: this.#store.counters.nextOut, askedMs: nowMs };
      this.#send("1", { TestReqID: String(this.#test.sequence) });
    } else if (nowMs - this.#sentMs >= this.#heartbeatMs) this.#send("0", {});
  }

  /** Outputs the next reports: those to resend first, then new ones. Returns false if there were none. */
  outputReports(): boolean {
    if (this.endedBecause !== undefined) return false;
    if (this.#resend !== undefined) {
      this.#continueResend(this.#resend);
      return true;
    }
    const reports = this.#store.takeQueued(REPORTS_AT_ONCE);
    for (const report of reports) this.#write(report, { SendingTime: formatTime(report.sentMs) });
    return reports.length > 0;
  }

  logout(text: string): void {
    if (this.endedBecause !== undefined) return;
    this.#send("5", { Text: text });
    this.endedBecause = text;
  }

  #logon({ fields, violation }: Received, sequence: number): void {
    const { counters } = this.#store;
    const { dayOf, onLogon } = this.#options;
    const error = violation?.text ?? this.#checkHeader(fields)?.text ?? logonErrorOf(fields);
    const sentMs = parseTime(fields.SendingTime);
    if (error !== undefined || Number.isNaN(sentMs)) {
      this.logout(error ?? "SendingTime (52) is missing or no UTCTimestamp.");
      return;
    }
    const expected = fields.NextExpectedMsgSeqNum === undefined ? undefined : Number(fields.NextExpectedMsgSeqNum);
    const isNewDay = dayOf(sentMs) > dayOf(counters.usedMs);
    const isFlagged = fields.ResetSeqNumFlag === "Y";
    // FX11: messages that an engine could not deliver have used up its first numbers.
    const isReset = isFlagged || (isNewDay && 2 * sequence <= counters.nextIn && (expected ?? 1) === 1);
    const mismatch = isReset ? undefined : mismatchOf(counters, { sequence, expected });
    if (mismatch !== undefined) {
      this.logout(mismatch);
      return;
    }
    if (isReset && isNewDay) this.#store.releaseNames();
    if (isReset) {
      this.#store.resetSequences();
      [this.#gap, this.#resend, this.#test] = [undefined, undefined, undefined];
    }
    counters.usedMs = sentMs;
    this.#heartbeatMs = 1_000 * Number(fields.HeartBtInt);
    this.#answerLogon({ sequence, expected, isFlagged });
    onLogon({ isReset });
  }

  /** FX13: where the client has given NextExpectedMsgSeqNum, that field stands for a ResendRequest in both directions. */
  #answerLogon({ sequence, expected, isFlagged }: LogonNumbers & { readonly isFlagged: boolean }): void {
    const { counters } = this.#store;
    const [own, hasGap] = [counters.nextOut, sequence > counters.nextIn];
    if (!hasGap) counters.nextIn++;
    this.#send("A", {
      EncryptMethod: "0",
      HeartBtInt: String(this.#heartbeatMs / 1_000),
      ResetSeqNumFlag: isFlagged ? "Y" : undefined,
      NextExpectedMsgSeqNum: expected === undefined ? undefined : String(counters.nextIn),
    });
    if (expected !== undefined && expected < own) this.#resend = { from: expected, to: own };
    if (hasGap && expected === undefined) this.#requestResend(sequence);
    else if (hasGap) this.#gap = { to: sequence, askedMs: performance.now() };
  }

  #sequence(message: Received, sequence: number): void {
    const { type, fields, violation } = message;
    const { counters } = this.#store;
    const fatal = this.#checkHeader(fields);
    if (fatal !== undefined) {
      if (sequence === counters.nextIn) counters.nextIn++;
      this.#send("3", rejectOf(message, fatal));
      this.logout(fatal.text);
    } else if (type === "A" && fields.ResetSeqNumFlag === "Y") this.#logon(message, sequence);
    else if (type === "4" && fields.GapFillFlag !== "Y" && violation === undefined) this.#skipTo(message);
    else if (sequence < counters.nextIn) {
      // FX3: the first copy was processed.
      if (fields.PossDupFlag !== "Y") this.logout(tooLow(counters.nextIn, sequence));
    } else if (sequence > counters.nextIn) {
      // The message is dropped, since the request covers it. These two are never sent again, so they cannot wait.
      if ((type === "2" || type === "5") && violation === undefined) this.#dispatch(message);
      if (this.endedBecause === undefined) this.#requestResend(sequence);
    } else {
      counters.nextIn++;
      counters.usedMs = Math.max(counters.usedMs, parseTime(fields.SendingTime) - ROLLOVER_MS || 0);
      const wrong = violation ?? checkValues(message);
      if (wrong === undefined) this.#dispatch(message);
      else this.#reject(message, wrong);
    }
  }

  #dispatch(message: Received): void {
    const { type, fields } = message;
    if (type === "0") this.#confirm(fields);
    else if (type === "1") this.#send("0", { TestReqID: fields.TestReqID });
    else if (type === "2") this.#startResend(message);
    else if (type === "4") this.#skipTo(message);
    else if (type === "5") this.#answerLogout(parseTime(fields.SendingTime));
    else if (type === "A") this.logout("The session is logged on already.");
    // A reject is never answered, or two engines could reject each other's rejects for ever.
    else if (type === "3" || type === "j") this.#options.log(`the client rejected message ${fields.RefSeqNum}: ${fields.Text}`);
    else if (this.#store.backlog >= this.#options.backlogMax)
      this.#reject(message, { reason: "other", text: "Too many reports are unconfirmed. Read them, and answer TestRequests." });
    else {
      const delayMs = fields.PossDupFlag === "Y" ? parseTime(fields.SendingTime) - parseTime(fields.OrigSendingTime) : 0;
      this.#options.onMessage(message, Date.now() - delayMs);
    }
  }

  #answerLogout(sentMs: number): void {
    const { dayOf } = this.#options;
    const isRollover = !Number.isNaN(sentMs) && dayOf(sentMs - ROLLOVER_MS) < dayOf(sentMs + ROLLOVER_MS);
    if (isRollover) this.rolloverWaitMs = 2 * SILENCE_SHARE * this.#heartbeatMs;
    this.logout(isRollover ? "The client logged out at the reset time." : "The client logged out.");
  }

  #confirm({ TestReqID }: Fields): void {
    if (this.#test === undefined || TestReqID !== String(this.#test.sequence)) return;
    this.#store.confirmBelow(this.#test.sequence);
    this.#test = undefined;
  }

  #skipTo(message: Received): void {
    const { counters } = this.#store;
    const next = Number(message.fields.NewSeqNo);
    if (next >= counters.nextIn) counters.nextIn = next;
    else this.#reject(message, { reason: "wrongValue", tag: 36, text: `NewSeqNo (36) must be at least ${counters.nextIn}.` });
  }

  #requestResend(sequence: number): void {
    const [from, askedMs, gap] = [this.#store.counters.nextIn, performance.now(), this.#gap];
    // One request covers all later messages. It is repeated only if its response has stalled.
    if (gap !== undefined && from <= gap.to && askedMs - gap.askedMs < this.#heartbeatMs) return;
    this.#gap = { to: sequence, askedMs };
    this.#send("2", { BeginSeqNo: String(from), EndSeqNo: "0" });
  }

  #startResend(message: Received): void {
    const last = this.#store.counters.nextOut - 1;
    const [from, to] = [Number(message.fields.BeginSeqNo), Math.min(Number(message.fields.EndSeqNo) || last, last)];
    // Overlapping requests are merged, so that they take no memory.
    if (from >= 1 && from <= to)
      this.#resend = { from: Math.min(from, this.#resend?.from ?? from), to: Math.max(to, this.#resend?.to ?? to) };
    else this.#reject(message, { reason: "wrongValue", tag: 7, text: `BeginSeqNo (7) must be from 1 to ${to}.` });
  }

  /** FX4: reports come again as they were, and a gap fill stands for everything else. */
  #continueResend(resend: { from: number; readonly to: number }): void {
    const reports = this.#store.sentReports({ ...resend, count: REPORTS_AT_ONCE });
    const again = (report: SentReport): void => this.#write(report, { PossDupFlag: "Y", OrigSendingTime: formatTime(report.sentMs) });
    const fillGapTo = (next: number): void => {
      const fields = { GapFillFlag: "Y", NewSeqNo: String(next) };
      if (resend.from < next) again({ type: "4", fields, sequence: resend.from, sentMs: Date.now() });
    };
    for (const report of reports) {
      fillGapTo(report.sequence);
      again(report);
      resend.from = report.sequence + 1;
    }
    if (reports.length === REPORTS_AT_ONCE) return;
    fillGapTo(resend.to + 1);
    // A gap fill may have covered the TestRequest.
    [this.#resend, this.#test] = [undefined, undefined];
  }

  #checkHeader({ SenderCompID, TargetCompID, SendingTime }: Fields): Violation | undefined {
    const { compId, clientCompId } = this.#options;
    if (SenderCompID !== clientCompId || TargetCompID !== compId)
      return { reason: "compId", text: `SenderCompID must be ${clientCompId}, and TargetCompID ${compId}.` };
    if (Math.abs(parseTime(SendingTime) - Date.now()) > CLOCK_SKEW_MS_MAX)
      return { reason: "sendingTime", tag: 52, text: `SendingTime (52) is more than ${CLOCK_SKEW_MS_MAX / 1_000} s off. It is in UTC.` };
    return undefined;
  }

  /** A Reject is stored like a report, since it is all that the client learns about its order. */
  #reject(message: Received, violation: Violation): void {
    const fields = rejectOf(message, violation);
    if (this.#store.backlog < this.#options.backlogMax) this.#store.queue({ type: "3", fields });
    else this.#send("3", fields);
  }

  #send(type: string, fields: Fields): void {
    this.#write({ type, fields, sequence: this.#store.counters.nextOut++ }, {});
  }

  #write({ type, fields, sequence }: Omit<SentReport, "sentMs">, more: Fields): void {
    const { codec, compId, clientCompId } = this.#options;
    const header = { SenderCompID: compId, TargetCompID: clientCompId, MsgSeqNum: String(sequence), SendingTime: formatTime(Date.now()) };
    this.#output += codec.encode({ type, fields: { ...header, ...more, PossResend: fields.PossResend, ...fields } });
    this.#sentMs = performance.now();
  }
}

const tooLow = (expected: number, received: number): string => `MsgSeqNum too low, expecting ${expected} but received ${received}`;

function mismatchOf({ nextIn, nextOut }: Counters, { sequence, expected = 1 }: LogonNumbers): string | undefined {
  if (sequence < nextIn) return tooLow(nextIn, sequence);
  return expected > nextOut ? `NextExpectedMsgSeqNum (789) too high, expecting at most ${nextOut} but received ${expected}` : undefined;
}

function logonErrorOf({ HeartBtInt, EncryptMethod, ResetSeqNumFlag, MsgSeqNum, NextExpectedMsgSeqNum }: Fields): string | undefined {
  if (Number(MsgSeqNum) < 1 || Number(NextExpectedMsgSeqNum) < 1) return "Sequence numbers begin at 1.";
  const seconds = Number(HeartBtInt);
  if (seconds < 1 || seconds > HEARTBEAT_SECONDS_MAX) return `HeartBtInt (108) must be from 1 to ${HEARTBEAT_SECONDS_MAX}.`;
  if (EncryptMethod !== "0") return "EncryptMethod (98) must be 0.";
  return ResetSeqNumFlag === "Y" && Number(MsgSeqNum) !== 1 ? "With ResetSeqNumFlag (141), MsgSeqNum must be 1." : undefined;
}

function checkValues({ type, fields }: Message): Violation | undefined {
  const [name, tag] = Object.entries(ECHOED).find(([each]) => (fields[each]?.length ?? 0) > VALUE_CHARACTERS_MAX) ?? [];
  if (name !== undefined) return { reason: "wrongValue", tag, text: `${name} (${tag}) has more than ${VALUE_CHARACTERS_MAX} characters.` };
  if (["D", "F", "G"].includes(type) && fields.Symbol === undefined)
    return { reason: "missingTag", tag: 55, text: "Symbol (55) is required." };
  if (fields.PossDupFlag !== "Y" || type === "4") return undefined;
  if (fields.OrigSendingTime === undefined) return { reason: "missingTag", tag: 122, text: "PossDupFlag needs OrigSendingTime (122)." };
  if (parseTime(fields.OrigSendingTime) <= parseTime(fields.SendingTime)) return undefined;
  return { reason: "sendingTime", tag: 122, text: "OrigSendingTime (122) is later than SendingTime." };
}

const rejectOf = ({ type, fields }: Message, { reason, tag, text }: Violation): Fields => ({
  RefSeqNum: fields.MsgSeqNum,
  RefTagID: tag?.toString(),
  RefMsgType: type.slice(0, 2),
  SessionRejectReason: SESSION_REJECT_REASONS[reason],
  Text: text,
});
