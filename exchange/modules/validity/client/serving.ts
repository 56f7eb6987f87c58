/** ZK12: how an operator responds to wallets. ZK23, ZK24: a request learns nothing, and takes none of the owners' places, before it has
 *  shown that it is its owner's. */

import { pause } from "../../../../client/events.ts";
import { ClientError, orThrow } from "../../../../client/modules/errors.ts";
import type { ReadOptions } from "../../../../client/modules/interface.ts";
import { verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { fromHex } from "../../../../types/bytes.ts";
import { createBoundedMap } from "../../../../types/collections/bounded_map.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { AccountRecord } from "../api.ts";
import { tagOf } from "../crypto/accounts.ts";
import { requestSigningBytes } from "../crypto/requests.ts";
import { hidesPayees, signsRequests } from "../versions.ts";
import { elementOfHex, isElement } from "../wire/elements.ts";
import { groupsOf, idsOfGroup } from "../wire/groups.ts";
import type { OperatorRequest, OperatorResponse, Refusal } from "../wire/operator.ts";
import { SHAPES } from "../wire/shapes.ts";
import { Challenges } from "./challenges.ts";
import { type Context, READ, rawOf } from "./context.ts";
import { createIdentities, shared } from "./identities.ts";
import type { KeyReader } from "./owner_keys.ts";
import { isOpen, type KeyedRecord, type SheetBook } from "./sheet_book.ts";

export interface Service extends Context {
  readonly book: SheetBook;
  readonly keyOf: KeyReader;
}

interface Serving extends Service {
  readonly challenges: Challenges;
  readonly identityOf: ReturnType<typeof createIdentities>;
  /** Requests share the read of an id's key, so whoever has only a view key makes one at a time. */
  readonly forKeys: ReturnType<typeof shared<AccountId>>;
  /** Whether an account was open a moment ago. */
  readonly payees: ReturnType<typeof createBoundedMap<number, { readonly atMs: number; readonly isOpen: Promise<boolean> }>>;
  /** The number of requests that are being served, by account. */
  readonly running: Map<number, number>;
}

const [REQUESTS_MAX, ACCOUNT_REQUESTS_MAX] = [512, 64];
const [PAYEES_MAX, PAYEE_AGE_MS_MAX] = [4_096, 2_000];
const NODE_LAG_MS = 1_000;

export const refused = (result: Refusal): OperatorResponse => ({ result, sheets: [] });

export async function readAccount(service: Service, id: number, options?: ReadOptions): Promise<AccountRecord | undefined> {
  const { scope } = service.book;
  return orThrow(await rawOf(service, scope).accounts.get({ rollup: scope.rollup, id }, options), READ).value;
}

/** With its owner's present key. */
export async function readKeyed(service: Service, id: number, options?: ReadOptions): Promise<KeyedRecord | undefined> {
  const record = await readAccount(service, id, options);
  return record && { ...record, signingKey: await service.keyOf(record.owner, options) };
}

export function createServing(service: Service): (asked: OperatorRequest) => Promise<OperatorResponse> {
  const { book } = service;
  const identityOf = createIdentities({
    account: (id) => readAccount(service, id),
    lastId: async () => orThrow(await rawOf(service, book.scope).rollups.get({ rollup: book.scope.rollup }), READ).value?.lastId ?? 0,
  });
  const serving: Serving = {
    ...service,
    identityOf,
    forKeys: shared(),
    challenges: new Challenges(),
    payees: createBoundedMap(PAYEES_MAX),
    running: new Map(),
  };
  return async (asked) => {
    const response = await respond(serving, asked).catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      return refused("busy");
    });
    return asked.signature === undefined ? response : { ...response, challenge: serving.challenges.current(Date.now()) };
  };
}

async function respond(serving: Serving, asked: OperatorRequest): Promise<OperatorResponse> {
  const [{ running }, { id }] = [serving, asked];
  const reason = await authenticate(serving, asked);
  if (reason !== undefined) return refused(reason);
  const [own, all] = [running.get(id) ?? 0, [...running.values()].reduce((sum, count) => sum + count, 0)];
  if (own >= ACCOUNT_REQUESTS_MAX || all >= REQUESTS_MAX) return refused("busy");
  running.set(id, own + 1);
  try {
    return await serve(serving, asked);
  } finally {
    const left = (running.get(id) as number) - 1;
    if (left === 0) running.delete(id);
    else running.set(id, left);
  }
}

async function authenticate(serving: Serving, asked: OperatorRequest): Promise<Refusal | undefined> {
  const { book, challenges, identityOf, forKeys, keyOf } = serving;
  const { id, key, challenge, nonce, signature } = asked;
  if (signature === undefined && signsRequests(book.scope.version)) return "notSigned";
  if (signature !== undefined && !challenges.holds(challenge, Date.now())) return "staleChallenge";
  const find = () => identityOf(id, { hasKnownKey: book.hasKey(id, key) });
  // A wallet's node may be ahead of ours by the block that has opened the account, and wallets of version 1 do not ask again.
  const identity = (await find()) ?? (signature === undefined ? await pause(NODE_LAG_MS, undefined).then(find) : undefined);
  if (identity === undefined || !isElement(key) || tagOf(elementOfHex(key)) !== identity.tag) return "wrongKey";
  if (signature === undefined) return undefined;
  const signingKey = await forKeys(id, () => keyOf(identity.owner));
  if (!verifyEd25519(fromHex(signingKey), requestSigningBytes(book.scope.chainId, asked), signature)) return "notSigned";
  return challenges.use({ challenge, nonce: `${id} ${nonce}` }, Date.now()) ? undefined : "staleChallenge";
}

async function serve(serving: Serving, { id, key, payees, sheet, owners }: OperatorRequest): Promise<OperatorResponse> {
  const { book } = serving;
  const record = await readKeyed(serving, id);
  if (record === undefined) return refused("wrongKey");
  // ZK26: a leaving account's key may be public.
  if (record.isExiting) return refused("exiting");
  if (!book.register(id, record, key)) return refused("wrongKey");
  book.dropIfKeyChanged(id, record);
  const ids = owners && (await Promise.all(owners.map((owner) => readId(serving, owner))));
  const responseOf = (result: OperatorResponse["result"]): OperatorResponse => ({ result, sheets: book.sheetsOf(id), ...(ids && { ids }) });
  const named = new Set([...payees, ...(sheet?.transfers.map(({ payee }) => payee) ?? [])]);
  const refusal = await checkPayees(serving, named);
  if (refusal !== undefined) return responseOf(refusal);
  if (!book.has(id)) return refused("exiting");
  return responseOf(sheet === undefined ? "ok" : book.accept(id, record, sheet, Date.now()));
}

async function readId(service: Service, owner: AccountRecord["owner"]): Promise<number> {
  const { scope } = service.book;
  return orThrow(await rawOf(service, scope).owners.get({ rollup: scope.rollup, owner }), READ).value?.id ?? 0;
}

/** ZK29: from version 2 on it reads whole groups, so that neither its reads nor its cache tell which member is paid. */
async function checkPayees(serving: Serving, payees: ReadonlySet<number>): Promise<Refusal | undefined> {
  const { version, shape: name } = serving.book.scope;
  const shape = SHAPES[name];
  const ids = hidesPayees(version) ? groupsOf(shape, payees).flatMap((group) => idsOfGroup(shape, group)) : [...payees];
  if (hidesPayees(version) && ids.length > shape.places) return "badSheet";
  const areOpen = await Promise.all(ids.map((id) => canBePaid(serving, id)));
  return ids.some((id, at) => payees.has(id) && !areOpen[at]) ? "payeeUnknown" : undefined;
}

function canBePaid(serving: Serving, id: number): Promise<boolean> | boolean {
  if (!serving.book.has(id)) return false;
  const known = serving.payees.get(id);
  if (known !== undefined && Date.now() < known.atMs + PAYEE_AGE_MS_MAX) return known.isOpen;
  const read = { atMs: Date.now(), isOpen: readAccount(serving, id).then(isOpen) };
  serving.payees.set(id, read);
  return read.isOpen;
}
