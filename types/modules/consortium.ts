/** The declaration of the module that makes a chain a consortium (modules/consortium/SPEC.md). The kernel reads its tables `writers` and
 *  `invitations`. */

import { concatBytes, fromHex } from "../bytes.ts";
import type { ChainParameters, Genesis } from "../genesis.ts";
import { DEFAULT_MEMBERS_PARAMETERS, type MembersParameters } from "../members/members.ts";
import { t } from "../schema/index.ts";
import { TAGS } from "../votes/signing.ts";
import { defineModule } from "./declaration.ts";
import { moduleAccountOf } from "./table_layout.ts";

/** OG5: what one member may add in the life of the chain. An account's record and its nonces stay for ever. */
export const WRITERS_MAX = 4_096;
/** OG5: a third of the largest validator set cannot fill the table of members with so many candidates each. */
export const INVITATIONS_MAX = 32;

export const consortium = defineModule({
  id: 28,
  name: "consortium",
  version: 1,
  maturity: "beta",
  /** OG7: the SHA-256 of the file of this version of the application. Version 0 names no file. */
  parameters: { applicationVersion: t.u16, applicationHash: t.hash },
  gas: { invite: 16, addWriter: 32, removeWriter: 16 },
  tables: {
    /** The accounts that write for a member, beside its own. A row counts only while `owner`, who has added it, owns the member. */
    writers: { key: { account: t.account }, value: { member: t.account, owner: t.account }, ordered: true },
    /** The accounts that may apply to join, each with the member that has invited it and that member's owner, as in `writers`. */
    invitations: { key: { account: t.account }, value: { member: t.account, owner: t.account }, ordered: true },
    added: { key: { member: t.account }, value: { writers: t.u32, invitations: t.u32 }, ordered: true },
  },
  rows: { writers: "operator", invitations: "operator", added: "operator" },
  operations: {
    invite: { account: t.account },
    /** `consent` is the account's signature of `writerConsentBytes`. */
    addWriter: { account: t.account, consent: t.bytes(64) },
    removeWriter: { account: t.account },
  },
  events: {
    invited: { member: t.indexed(t.account), account: t.indexed(t.account) },
    writerAdded: { member: t.indexed(t.account), account: t.indexed(t.account) },
    writerRemoved: { member: t.indexed(t.account), account: t.indexed(t.account) },
  },
  errors: {
    notOwner: "Sign with the member's own key, and not with that of one of its writers.",
    noConsent: "The writer's key must sign that it writes for this member. `sealstone consortium add-writer` does that.",
    taken: "This account writes for another member. Take a new key.",
    notWriter: "This account is no writer of this member.",
    limitReached: "This member has added as many accounts as it may. Another member can still invite.",
    badAccount: "The all-zero account belongs to nobody.",
  },
});

/** The parameters that name no file. */
export const NO_CODE = { applicationVersion: 0, applicationHash: "0".repeat(64) } as const;

/** A vote takes effect within seconds, and a candidate whose node started late soon gets another turn. */
export const CONSORTIUM_MEMBERS: MembersParameters = { ...DEFAULT_MEMBERS_PARAMETERS, epochMsMin: 10_000, absentMs: 10_000 };

/** OG4: only that member can use the signature, so the message needs neither a chain id nor a nonce. */
export const writerConsentBytes = (member: string): Uint8Array => concatBytes([TAGS.writerConsent, fromHex(member)]);

/** OG1: the ledger keeps each sender's nonces with its account in one asset. Nobody can issue this one. */
export const NO_MONEY = {
  parameters: {
    feeAsset: 1,
    feePerTransaction: 0,
    feePerOperation: 0,
    builderBondMin: 0n,
    accountDeposit: 0n,
    assetDeposit: 0n,
    feeBurnPercent: 0,
  } satisfies Partial<ChainParameters>,
  assets: [{ asset: 1, decimals: 0, issuer: moduleAccountOf(consortium.id) }],
  balances: [],
} as const;

export const withoutMoney = <G extends Pick<Genesis, "parameters">>(genesis: G): G & Pick<Genesis, "assets" | "balances"> => ({
  ...genesis,
  ...NO_MONEY,
  parameters: { ...genesis.parameters, ...NO_MONEY.parameters },
});

export function hasNoMoney({ parameters, assets, balances, markets, members }: Genesis): boolean {
  const isSame = (given: object, wanted: object): boolean => Object.entries(wanted).every(([key, value]) => Object(given)[key] === value);
  const [hidden] = NO_MONEY.assets;
  const hasOnlyHidden = assets.length === 1 && assets.every((asset) => isSame(asset, hidden));
  return hasOnlyHidden && isSame(parameters, NO_MONEY.parameters) && balances.length === 0 && (markets ?? members?.bondMin) === undefined;
}

/** OG2: what admission says in place of `unknownSender`. */
export const NOT_MEMBER = {
  code: "notMember",
  canRetry: false,
  advice: "This account writes for no member of the consortium. A member adds it with `sealstone consortium add-writer`.",
} as const;
