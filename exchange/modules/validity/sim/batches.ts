/** The batches of a simulated operator: honest ones, and one for each way in which it might cheat, alone or with an owner. */

import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { AccountRecord } from "../api.ts";
import { blindingOf, commitmentOf, maskBalance, type Transfer, totalOf, transferBatchHashOf, unmaskBalance } from "../crypto/accounts.ts";
import { type BuiltBatch, buildBatch, type Member } from "../crypto/batch_builder.ts";
import { inverseOf } from "../crypto/poseidon.ts";
import type { RollupScope } from "../crypto/statement.ts";
import { transferBatchSigningBytes } from "../wire/batch.ts";
import { numberOfBytes, reduce } from "../wire/elements.ts";
import { SHAPES } from "../wire/shapes.ts";

export interface Owner {
  readonly id: number;
  readonly account: AccountRecord;
  readonly key: bigint;
  sign(message: Uint8Array): Uint8Array;
}

export interface Means {
  readonly scope: RollupScope;
  readonly stream: Stream;
  readonly nowMs: number;
  /** From two to four. */
  readonly owners: readonly Owner[];
  /** The last transfer batch that each account has signed for an honest batch. */
  readonly signed: Map<number, Member["sheet"]>;
}

const TRANSFER_BATCH_LIFE_MS = 30_000;

const balanceOf = ({ key, account }: Owner): bigint => unmaskBalance(key, account) + account.waiting;
export const memberOf = ({ stream }: Means, owner: Owner, sheet?: Member["sheet"]): Member => ({
  ...owner,
  newSalt: numberOfBytes(stream.bytes(16)) | 1n,
  sheet,
});

export function transferBatchOf(
  means: Means,
  owner: Owner,
  transfers: readonly Transfer[],
  terms: { withdrawal?: bigint; expiresAtMs?: number } = {},
) {
  const secrets = { salt: numberOfBytes(means.stream.bytes(16)), transfers };
  const sheet = {
    ...secrets,
    hash: transferBatchHashOf(SHAPES.small, secrets),
    withdrawal: 0n,
    expiresAtMs: means.nowMs + TRANSFER_BATCH_LIFE_MS,
    ...terms,
  };
  const message = transferBatchSigningBytes({ ...means.scope, id: owner.id }, { ...sheet, previous: owner.account.lastSheet });
  return { ...sheet, signature: owner.sign(message) };
}

export function honestBatch(means: Means): BuiltBatch {
  const { stream, owners, signed } = means;
  const members = owners.map((owner) => {
    if (stream.chance(0.3)) return memberOf(means, owner);
    const share = (): bigint => (balanceOf(owner) * BigInt(stream.below(100))) / 1_000n;
    const transfers = Array.from({ length: means.scope.isRetired ? 0 : stream.below(6) }, () => ({
      payee: stream.pick(owners).id,
      amount: share(),
    }));
    const rest = balanceOf(owner) - totalOf(transfers);
    signed.set(owner.id, transferBatchOf(means, owner, transfers, { withdrawal: stream.pick([0n, 0n, 0n, rest / 3n, rest]) }));
    return memberOf(means, owner, signed.get(owner.id));
  });
  return buildBatch(means.scope, members);
}

type Cheat = (means: Means, rich: Owner, other: Owner) => BuiltBatch;

/** `rich` has this transfer batch, and `other` none. */
const withTransferBatch = (means: Means, [rich, other]: readonly [Owner, Owner], sheet: Member["sheet"]): BuiltBatch =>
  buildBatch(means.scope, [memberOf(means, rich, sheet), memberOf(means, other)]);

/** The operator pretends that the account has so much more. */
const enriched = (owner: Owner, amount: bigint): Owner => ({
  ...owner,
  account: { ...owner.account, waiting: owner.account.waiting + amount },
});

type Opening = Parameters<typeof commitmentOf>[0];

function recommitted(means: Means, owner: Owner, change: (opening: Opening) => Opening): BuiltBatch {
  const member = memberOf(means, owner);
  const batch = buildBatch(means.scope, [member]);
  const commitment = commitmentOf(change({ balance: balanceOf(owner), blinding: blindingOf({ key: owner.key, salt: member.newSalt }) }));
  return { ...batch, places: batch.places.map((place) => ({ ...place, commitment: place.commitment && commitment })) };
}

export const CHEATS: Readonly<Record<string, Cheat>> = {
  negativeAmount: (means, rich, other) =>
    withTransferBatch(means, [other, rich], transferBatchOf(means, other, [{ payee: rich.id, amount: -1n }])),
  overdraft: (means, rich, other) =>
    withTransferBatch(means, [rich, other], transferBatchOf(means, rich, [{ payee: other.id, amount: balanceOf(rich) + 1n }])),
  payeeOutside: (means, rich, other) => withTransferBatch(means, [rich, other], transferBatchOf(means, rich, [{ payee: 0, amount: 1n }])),
  replay: (means, rich, other) =>
    buildBatch(
      means.scope,
      means.owners.map((owner) => memberOf(means, owner, owner === rich || owner === other ? means.signed.get(owner.id) : undefined)),
    ),
  expired: (means, rich, other) => withTransferBatch(means, [rich, other], transferBatchOf(means, rich, [], { expiresAtMs: means.nowMs })),
  otherSigner: (means, rich, other) =>
    withTransferBatch(means, [rich, other], transferBatchOf(means, { ...rich, sign: other.sign }, [{ payee: other.id, amount: 1n }])),
  absorbsTooMuch: (means, rich) => buildBatch(means.scope, [memberOf(means, enriched(rich, 1n))]),
  otherTransfers: (means, rich, other) =>
    withTransferBatch(means, [rich, other], { ...transferBatchOf(means, rich, []), transfers: [{ payee: other.id, amount: 1n }] }),
  otherKey: (means, rich) =>
    buildBatch(means.scope, [
      memberOf(means, {
        ...rich,
        key: rich.key + 1n,
        account: { ...rich.account, value: maskBalance(0n, { key: rich.key + 1n, salt: rich.account.salt }) },
      }),
    ]),
  /** The first place pays, and the second overwrites it. */
  twice: (means, rich, other) =>
    buildBatch(means.scope, [
      memberOf(means, rich, transferBatchOf(means, rich, [{ payee: other.id, amount: 1n }])),
      memberOf(means, rich),
      memberOf(means, other),
    ]),
  /** The new balance keeps what is withdrawn. */
  freeWithdrawal(means, rich) {
    const honest = buildBatch(means.scope, [
      memberOf(means, rich, { ...transferBatchOf(means, rich, [], { withdrawal: 1n }), withdrawal: 0n }),
    ]);
    return { ...honest, places: honest.places.map((place) => ({ ...place, sheet: place.sheet && { ...place.sheet, withdrawal: 1n } })) };
  },
  /** An exit would then pay the owner more than its balance. In version 1 this batch is honest. */
  richerCommitment: (means, rich) => recommitted(means, rich, (opening) => ({ ...opening, balance: opening.balance + 1n })),
  /** The owner could not open it, and so never exit. */
  otherBlinding: (means, rich) => recommitted(means, rich, (opening) => ({ ...opening, blinding: 0n })),
  /** A payee of the whole field's width, who gets nothing, lets a transfer batch without transfers be opened as one that pays. */
  widePayee(means, rich, other) {
    const batch = withTransferBatch(means, [rich, other], {
      ...transferBatchOf(means, rich, []),
      transfers: [{ payee: other.id, amount: 1n }],
    });
    const payee = reduce(-(BigInt(other.id) * 2n ** 48n + 1n) * 2n ** 128n * inverseOf(2n ** 112n));
    return { ...batch, secrets: batch.secrets.with((rich.id < other.id ? 0 : 12) + 4, payee) };
  },
};

/** `count` is the number of earlier cheats, so that a run tries each in turn. In a retired rollup the cheat is to go on paying. */
export function cheatingBatch(means: Means, count: number): BuiltBatch {
  if (means.scope.isRetired) return honestBatch({ ...means, scope: { ...means.scope, isRetired: false } });
  const [rich, other] = means.owners.toSorted((left, right) => Number(balanceOf(right) - balanceOf(left))) as [Owner, Owner];
  const cheats = Object.values(CHEATS);
  return (cheats[count % cheats.length] as Cheat)(means, rich, other);
}
