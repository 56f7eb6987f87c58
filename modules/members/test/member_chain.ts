/** A ledger with five active members, whose blocks and sets a test makes by hand. Keys are numbers; a signature is the hash of key and
 *  message. */

import { chainIdOf, hashHeader, sha256, validatorSetContext } from "../../../crypto/hashes.ts";
import { withRevision } from "../../../crypto/planned_revision.ts";
import { createLedger, type Ledger } from "../../../ledger/ledger.ts";
import { strictAudit } from "../../../ledger/modules/ledger_audit.ts";
import * as samples from "../../../test/conformance/samples.ts";
import { FEE_ASSET, GENESIS_TIME_MS, testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { STATES } from "../../../test/support/modules.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import { bytesEqual, concatBytes } from "../../../types/bytes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { type AccountId, type BlockHash, type ChainId, Epoch, Height, TimestampMs, ValidatorIndex, View } from "../../../types/ids.ts";
import { type ReportContent, reportCodec } from "../../../types/members/member_report.ts";
import { type KeyChange, keyProofBytes, type MemberOperation, signedMemberRequestCodec } from "../../../types/members/member_request.ts";
import { DEFAULT_MEMBERS_PARAMETERS, type Member, type MembersParameters } from "../../../types/members/members.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import type { Evidence, SignedHeader } from "../../../types/votes/evidence.ts";
import { domainOf, proposalSigningBytes, voteSigningBytes } from "../../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import type { SignedVote } from "../../../types/votes/vote.ts";
import { changeOf } from "./member_rows.ts";

export const FUNDS = 100_000n;
export const FIGURES = { ...DEFAULT_MEMBERS_PARAMETERS, evidenceMs: 50_000, jailMs: 5_000, absentMs: 3_000, absenceHeights: 20 };
export const idOf = (number: number): AccountId => changeOf(number).keys.ed25519PublicKey as AccountId;

const sign = (key: number, message: Uint8Array, length: number): Uint8Array =>
  concatBytes([sha256(concatBytes([Uint8Array.of(key), message])), new Uint8Array(length - 32)]);
const verify = (key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean =>
  bytesEqual(signature, sign(key[0] as number, message, signature.length));

interface BlockPlan {
  readonly afterMs?: number;
  readonly lostViews?: number;
  readonly proposer?: number;
  /** It closes the epoch, and these members sit in the next. */
  readonly seated?: readonly number[];
}

export class MemberChain {
  readonly genesis: Genesis & { readonly members: MembersParameters };
  readonly chainId: ChainId;
  readonly ledger: Ledger;
  present: ValidatorSetContext;
  next: ValidatorSetContext | undefined;
  #nonce = 0;
  #view: number;
  #timeMs = GENESIS_TIME_MS;

  constructor({
    sealingSuite = 0,
    firstView = 1,
    revision = LATEST_REVISION,
    ...figures
  }: Partial<MembersParameters & { sealingSuite: number; firstView: number; revision: number }> = {}) {
    const plain = testGenesis({ balances: [1, 2, 3, 4, 5, 6].map((each) => ({ account: idOf(each), asset: FEE_ASSET, amount: FUNDS })) });
    const validators = [1, 2, 3, 4, 5].map((each) => ({ ...changeOf(each).keys, weight: 1 }));
    const parameters = { ...plain.parameters, sealingSuite, feePerTransaction: 0, feePerOperation: 0, builderBondMin: 1n };
    this.genesis = withRevision({ ...plain, parameters, validators, members: { ...FIGURES, ...figures } }, revision);
    this.chainId = chainIdOf(this.genesis);
    this.present = validatorSetContext({ epoch: Epoch.ZERO, validators });
    this.#view = firstView - 1;
    this.ledger = this.twin();
    this.block([]);
  }

  twin(): Ledger {
    const { genesis, chainId } = this;
    return createLedger({
      audit: strictAudit,
      genesis,
      modules: STATES,
      chainId,
      backends: { bls: { verify, verifyPossession: () => true }, verifyEd25519: verify },
    });
  }

  member(number: number): Member | undefined {
    return this.ledger.query("candidates").all.find(({ id }) => id === idOf(number));
  }

  /** For the next epoch, with the keys that they have asked for. */
  setOf(numbers: readonly number[]): ValidatorSetContext {
    const members = numbers.map((number) => this.member(number) as Member);
    const validators = members.map(({ id, keys, store, weight }) => ({ ...keys, weight, seat: { member: id, store } }));
    return validatorSetContext({ epoch: Epoch.next(this.present.set.epoch), validators });
  }

  /** Returns the names of the codes. */
  block(
    transactions: readonly ParsedTransaction[],
    { afterMs = 1, lostViews = 0, proposer = 0, seated }: BlockPlan = {},
  ): readonly string[] {
    const [before, parentView] = [this.present, View.of(this.#view)];
    if (seated !== undefined) this.present = this.setOf(seated);
    this.#view += 1 + lostViews;
    this.#timeMs += afterMs;
    const seats = {
      before,
      after: this.present,
      next: this.next,
      parentView,
      view: View.of(this.#view),
      proposer: ValidatorIndex.of(proposer),
    };
    const { receipts } = this.ledger.execute({
      rules: this.genesis.parameters.rules,
      height: Height.next(this.ledger.height),
      timeMs: TimestampMs.of(this.#timeMs),
      transactions,
      opened: [],
      epoch: { digest: new Uint8Array(32).fill(9), seats, seated: seated?.map(idOf) },
    });
    return receipts.map(({ code, operationCodes }) => this.ledger.describeCode(operationCodes[0] ?? code));
  }

  request(owner: number | AccountId, operation: MemberOperation): ParsedTransaction {
    const sender = typeof owner === "number" ? idOf(owner) : owner;
    const request = { chainId: this.chainId, sender, nonce: this.#nonce++, expiryHeight: Height.of(10_000), feeMax: 0n, operation };
    return this.#parse(signedMemberRequestCodec.encode({ request, signature: new Uint8Array(64) }));
  }

  ask(owner: number | AccountId, operation: MemberOperation, plan?: BlockPlan): string | undefined {
    return this.block([this.request(owner, operation)], plan)[0];
  }

  askWithKey(type: "register" | "rotate", { owner, key }: { readonly owner: number; readonly key: number }, plan?: BlockPlan) {
    const message = keyProofBytes({ chainId: this.chainId, owner: idOf(owner), store: changeOf(key).store });
    const change: KeyChange = { ...changeOf(key), proof: { bls: sign(key, message, 96), ed25519: sign(key, message, 64) } };
    return this.ask(owner, type === "rotate" ? { type, ...change } : { type, address: "", ...change }, plan);
  }

  report(key: number, content: ReportContent, plan?: BlockPlan): string | undefined {
    const bytes = reportCodec.encode({ chainId: this.chainId, key: idOf(key), content, signature: new Uint8Array(64) });
    return this.block([this.#parse(bytes)], plan)[0];
  }

  /** In the present epoch. */
  vote(key: number, { block, view = 7 }: { readonly block: number; readonly view?: number }): SignedVote {
    const blockHash = idOf(block) as string as BlockHash;
    const ballot = { kind: "vote", epoch: this.present.set.epoch, view: View.of(view), height: Height.of(7), blockHash } as const;
    return {
      ballot,
      validator: this.#validatorIndexOf(key),
      signature: sign(key, voteSigningBytes(domainOf(this.chainId, this.present), ballot), 96),
    };
  }

  /** Of the present epoch. */
  treason(key: number, type: Evidence["type"] = "doubleVote"): ReportContent {
    const proposal = (timeMs: number): SignedHeader => {
      const header = {
        ...samples.header,
        epoch: this.present.set.epoch,
        proposer: this.#validatorIndexOf(key),
        timeMs: TimestampMs.of(timeMs),
      };
      return {
        header,
        signature: sign(key, proposalSigningBytes(domainOf(this.chainId, this.present), header.view, hashHeader(header)), 64),
      };
    };
    const evidence: Evidence =
      type === "doubleVote"
        ? { type, first: this.vote(key, { block: 1 }), second: this.vote(key, { block: 2 }) }
        : { type, first: proposal(1), second: proposal(2) };
    return { type: "accusation", evidence, set: this.present.set };
  }

  #validatorIndexOf(key: number): ValidatorIndex {
    return ValidatorIndex.of(this.present.set.validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === idOf(key)));
  }

  #parse(bytes: Uint8Array): ParsedTransaction {
    const parsed = this.ledger.parse(bytes);
    if (!parsed.ok) throw new Error(`it does not parse: ${parsed.refusal.code}`);
    return parsed.transaction;
  }
}
