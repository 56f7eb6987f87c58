/** The result codes of the members' requests and reports, beside those that all operations share. The lowest number that applies is returned (L5). */

import { type CodeDescription, describe } from "../../types/transactions/code_description.ts";

/** The code of the one operation of a request. */
export const MEMBER_CODES = {
  memberExists: 42,
  memberNotFound: 43,
  badKeyProof: 44,
  keyInUse: 45,
  notSeated: 46,
  memberTableFull: 47,
  memberJailed: 48,
  otherAdmission: 49,
} as const;
export type MemberCodeName = keyof typeof MEMBER_CODES;

/** The transaction code of a report. */
export const REPORT_CODES = { reportVoid: 117 } as const;

export const MEMBER_CODE_DESCRIPTIONS: Readonly<Record<MemberCodeName, CodeDescription>> = {
  memberExists: describe("The account speaks for a member already.", "Use `rotate` for other keys or another store."),
  memberNotFound: describe("No such member, or the sender speaks for none.", "Register first, or name a member of the table."),
  badKeyProof: describe(
    "The validator's keys do not agree to belong to this owner, with this store.",
    "Let `sealstone validator` make the request where the key file is.",
  ),
  keyInUse: describe("Another member has one of these keys, or it was convicted.", "Make new keys."),
  notSeated: describe(
    "The sender's member has no vote: it is not active, or it was expelled.",
    "Wait until the member is admitted and active.",
  ),
  memberTableFull: describe("The chain holds no more members.", "Try again when one has gone."),
  memberJailed: describe("The member was convicted less than `jailMs` ago.", "Wait until that time is over, and ask with new keys."),
  otherAdmission: describe(
    "This chain admits members in the other way.",
    "Use `bond` where its genesis has `bondMin`, and `approve` where not.",
  ),
};

export const REPORT_CODE_DESCRIPTIONS: Readonly<Record<keyof typeof REPORT_CODES, CodeDescription>> = {
  reportVoid: describe(
    "The validator's report proves nothing, or nothing new.",
    "Validators report by themselves; nothing is to be sent again.",
  ),
};
