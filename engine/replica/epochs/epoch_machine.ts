/** Tracks the epoch, its validators, and progress towards the next epoch (E1 to E4). It takes each final block just before the
 *  application does and has no other input, so all nodes that executed a height agree. Its digest is part of the state.
 *
 *  current set → selection fixes the next set N → all newcomers proved readiness: height R → closing block: N is the current set
 *
 *  A newcomer that does not prove readiness in time is skipped for a while, and the selection is void. With sealing, N gets its key
 *  shares after the proofs (E17, E18), and R is reached when everything that the current shares must open is executed (E3).
 *
 *  Under epoch rules 2 (E41) a quorum of N has to prove readiness too (E42), a void selection is followed at once by one without those
 *  who made it void (E43), and N makes a fresh sealing key when too many former holders know the current one (E44). */

import { sha256, validatorSetContext } from "../../../crypto/hashes.ts";
import type { ApplicationView } from "../../../types/application_view.ts";
import { assert } from "../../../types/assert.ts";
import { type BlockHeader, isClosing } from "../../../types/blocks/block.ts";
import { type AccountId, Epoch, Height, TimestampMs, ValidatorIndex, type ValidatorSetHash } from "../../../types/ids.ts";
import { UNOPENED_BLOCKS_MAX } from "../../../types/limits.ts";
import type { SignedReadinessProof } from "../../../types/members/member_request.ts";
import type { Member, MembersParameters } from "../../../types/members/members.ts";
import type { Pieces } from "../../../types/pieces.ts";
import type { ValidatorSet, ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import type { Custody, StateSource } from "../../sealing/keygen/interface.ts";
import { NO_KEY_HOLDERS, needsFreshKey, withOthersExposed, withSharing } from "../../sealing/keygen/key_holders.ts";
import { chooseValidators, chooseValidatorsEarly, haveQuorum, memberBindingOf, newcomersOf, type Readiness } from "./choose_set.ts";
import { isAsConfigured, rules2At } from "./epoch_rules.ts";
import { type EpochState, epochStateCodec, type SetSelection } from "./epoch_state.ts";

export interface EpochBlock {
  readonly header: BlockHeader;
  readonly answers: readonly SignedReadinessProof[];
  /** As they were before the block. */
  readonly members: readonly Member[];
  /** E23: whether `answeredAbsence` was in force in the block before. */
  readonly isAnswerAwaited?: boolean;
  /** E14: the same for `lastingExpulsions`. */
  readonly isExpulsionLasting?: boolean;
  /** E14: the same for `recordedVotes`. */
  readonly areVotesRecorded?: boolean;
  /** E16: the chain is a consortium. */
  readonly canExpelToThree?: boolean;
}

export interface EpochMachine {
  /** The first epoch of the chain. */
  readonly firstEpoch: Epoch;
  readonly state: EpochState;
  /** The current validator set. */
  readonly validators: ValidatorSetContext;
  /** N, while it waits to take over. */
  readonly next: ValidatorSetContext | undefined;
  /** E4: the hash of the next set that a header with this executed height must name; undefined if none. */
  nextSetHashAt(executedHeight: Height): ValidatorSetHash | undefined;
  /** True if this readiness proof would count in the next block. */
  isAwaited(answer: SignedReadinessProof): boolean;
  /** Returns whether each readiness proof counted, and the new active members if they change. */
  apply(block: EpochBlock): { readonly verdicts: readonly boolean[]; readonly seated: readonly AccountId[] | undefined };
  /** EL7: true if no selection is under way, and a block without readiness proofs would change nothing. */
  isUnchangedBy(block: EpochBlock): boolean;
  readonly digest: Uint8Array;
  encode(): Uint8Array;
  /** False, and nothing changed, unless the bytes are a state that this configuration allows after `height`. */
  restore(bytes: Uint8Array, from: { readonly height: Height; readonly source: StateSource }): Pieces<boolean>;
}

/** The `parameters` of a machine that runs beside this application. */
export const epochParametersOf = (application: Pick<ApplicationView, "query">) => (): MembersParameters => {
  const { activation } = application.query("candidates");
  assert(activation !== undefined, "E45: the epoch machine takes no block before the chain has members");
  return activation.parameters;
};

/** Creates the machine at the start of the first epoch. */
export function createEpochMachine(options: {
  readonly genesis: ValidatorSet;
  readonly timeMs: TimestampMs;
  /** Asked only from the first height with members on, because an upgrade plan may set them (E45). */
  readonly parameters: () => MembersParameters;
  /** Set on a chain with sealed transactions. Its key generation processes each block before this machine does. */
  readonly custody?: Custody | undefined;
}): EpochMachine {
  const { parameters, custody } = options;
  let state = firstStateOf(options);
  let validators = validatorSetContext(state.set);
  let next: ValidatorSetContext | undefined;
  let digest: Uint8Array | undefined;

  function enter(entered: EpochState): void {
    if (entered.set !== state.set) validators = validatorSetContext(entered.set);
    if (entered.selection?.nextSet !== state.selection?.nextSet) next = entered.selection && validatorSetContext(entered.selection.nextSet);
    state = entered;
    digest = undefined;
  }

  function isAwaited({ answer }: SignedReadinessProof): boolean {
    const isOfSelection = answer.epoch === state.selection?.nextSet.epoch && answer.nextSetHash === next?.hash;
    return isOfSelection && answer.cutMs === state.selection?.timeMs && awaitedKeysOf(state).includes(answer.key);
  }

  function count(answers: readonly SignedReadinessProof[]): readonly boolean[] {
    return answers.map((answer) => {
      const { selection } = state;
      if (selection === undefined || !isAwaited(answer)) return false;
      enter({ ...state, selection: { ...selection, answered: [...selection.answered, answer.answer.key].sort() } });
      return true;
    });
  }

  /** E41: switches to epoch rules 2 at their height. */
  function switchIfDue({ height }: BlockHeader): void {
    if (state.rules2 !== undefined) return;
    const rules2 = rules2At(height, {
      parameters: parameters(),
      state,
      firstEpoch: options.genesis.epoch,
      isSealing: custody !== undefined,
    });
    if (rules2 !== undefined) enter({ ...state, rules2 });
  }

  /** E3: once the readiness proofs are in. */
  function getReady(block: EpochBlock): void {
    const { selection, set } = state;
    const { height, timeMs } = block.header;
    if (selection?.readyHeight !== undefined) return;
    if (selection === undefined || next === undefined || !isProven(selection, state)) return custody?.abandon();
    if (custody === undefined) return enter({ ...state, selection: { ...selection, readyHeight: height } });
    const { validators: chosen } = selection.nextSet;
    const newcomers = newcomersOf(chosen, set.validators).map(ValidatorIndex.of);
    // A handover that fails forgets both.
    const { nextSharing, laggards } = custody;
    const outcome = custody.handOver({
      next,
      newcomers,
      height,
      timeMs,
      patienceMs: parameters().answerMs,
      isFresh: isKeySpent(selection),
    });
    if (outcome.type === "settled") enter({ ...state, selection: { ...selection, readyHeight: Height.plus(height, UNOPENED_BLOCKS_MAX) } });
    if (outcome.type !== "failed") return;
    const { rules2 } = state;
    if (rules2?.keyHolders !== undefined)
      enter({ ...state, rules2: { ...rules2, keyHolders: withSharing(rules2.keyHolders, nextSharing) } });
    const failing = rules2 === undefined ? outcome.absent : [...outcome.absent, ...laggards];
    const silent = failing.flatMap((index) => chosen[index]?.ed25519PublicKey ?? []);
    if (silent.length > 0) makeVoid(selection, new Set(silent), block);
    else enter({ ...state, selection: undefined, retryMs: TimestampMs.of(timeMs + parameters().absentMs) });
  }

  /** E44: true if the sealing key must not be reshared to this set. */
  function isKeySpent({ nextSet }: SetSelection): boolean {
    const { rules2 } = state;
    if (rules2 === undefined) return false;
    return rules2.keyHolders === undefined || needsFreshKey(withSharing(rules2.keyHolders, custody?.sharing), nextSet.validators);
  }

  /** E44: the next set is the present one already, and has not taken its shares over yet. */
  function noteDeparted(): void {
    const { rules2, set } = state;
    if (rules2 === undefined || custody === undefined) return;
    const former = rules2.keyHolders && withOthersExposed(withSharing(rules2.keyHolders, custody.sharing), set.validators);
    enter({ ...state, rules2: { ...rules2, keyHolders: custody.nextSharing === undefined ? NO_KEY_HOLDERS : former } });
  }

  /** E27: the digest covers the sealing key. */
  function noteCustody(): void {
    if (custody !== undefined && custody.encoded !== state.custody) enter({ ...state, custody: custody.encoded });
  }

  /** E2: the deadline for readiness proofs has passed. */
  function giveUp(block: EpochBlock): void {
    const { selection } = state;
    if (selection === undefined || selection.readyHeight !== undefined || block.header.timeMs < selection.timeMs + parameters().answerMs)
      return;
    if (!isProven(selection, state)) makeVoid(selection, new Set(awaitedKeysOf(state)), block);
  }

  /** E2, E43: the selection has failed for the validators that have these keys. The newcomers among them are passed over. */
  function makeVoid(selection: SetSelection, silent: ReadonlySet<string>, block: EpochBlock): void {
    const { absent, set, rules2 } = state;
    const nowMs = block.header.timeMs;
    const isUnproven = !isProven(selection, state);
    const newcomers = newcomerKeysOf(selection, set);
    const down = new Set([...silent].filter((key) => !newcomers.includes(key)));
    const passed = selection.nextSet.validators
      .filter(({ ed25519PublicKey }) => silent.has(ed25519PublicKey) && newcomers.includes(ed25519PublicKey))
      .map((each) => memberBindingOf(each).member);
    // A newcomer sends no proof while it reaches no quorum (E2), so it is not to blame where the others have left the set without one.
    const isExcused =
      rules2 !== undefined && !haveQuorum(selection.nextSet.validators, ({ ed25519PublicKey }) => !down.has(ed25519PublicKey));
    const untilMs = TimestampMs.of(isExcused ? nowMs : nowMs + parameters().absentMs);
    const all = [...absent.filter(({ member }) => !passed.includes(member)), ...passed.map((member) => ({ member, untilMs }))];
    const registered = new Set(block.members.map(({ id }) => id));
    const kept = all.filter((entry) => (rules2 === undefined ? entry.untilMs > nowMs : registered.has(entry.member)));
    enter({ ...state, selection: undefined, absent: kept.sort((left, right) => (left.member < right.member ? -1 : 1)) });
    if (rules2 === undefined) return;
    const ready = new Set(newcomers.filter((key) => isExcused || !silent.has(key)));
    selectSetIfDue(block, { ready, silent: new Set([...(selection.down ?? []), ...down]) });
    if (state.selection === undefined && isUnproven) enter({ ...state, selection: removalOfSlashed(set, block, parameters()) });
  }

  /** E1: selects the next validator set if a change is requested and due. */
  function selectSetIfDue(block: EpochBlock, observed: Readiness | undefined): void {
    const { header, members, isAnswerAwaited, isExpulsionLasting, areVotesRecorded, canExpelToThree } = block;
    const { height, timeMs } = header;
    if (state.selection !== undefined || timeMs < state.retryMs) return;
    const choose = timeMs < state.startMs + parameters().epochMsMin ? chooseValidatorsEarly : chooseValidators;
    const { set, absent, rules2 } = state;
    const chosen = choose({
      present: set.validators,
      members,
      nowMs: timeMs,
      absent: new Map(absent.map(({ member, untilMs }) => [member, untilMs])),
      parameters: parameters(),
      isRequeuing: rules2 !== undefined,
      observed,
      answerWait: isAnswerAwaited === true ? { height } : undefined,
      isExpulsionLasting,
      areVotesRecorded,
      canExpelToThree,
      isEndDue: rules2 !== undefined && rules2.keyHolders === undefined,
    });
    if (chosen === undefined) return;
    const nextSet: ValidatorSet = { epoch: Epoch.next(set.epoch), validators: chosen };
    const down = [...(observed?.silent ?? [])].sort();
    enter({ ...state, selection: { timeMs, nextSet, answered: [], ...(down.length > 0 && { down }), readyHeight: undefined } });
  }

  /** E4: the closing block. */
  function close({ height, view, timeMs }: BlockHeader): readonly AccountId[] {
    const { selection, set } = state;
    assert(selection?.readyHeight !== undefined, "E4: an epoch closes when the next set is ready");
    const { nextSet } = selection;
    const newcomers = newcomersOf(nextSet.validators, set.validators).map(ValidatorIndex.of);
    enter({ ...state, set: nextSet, startHeight: height, startView: view, startMs: timeMs, newcomers, selection: undefined });
    noteDeparted();
    custody?.takeOver(height);
    noteCustody();
    return nextSet.validators.map((validator) => memberBindingOf(validator).member);
  }

  return {
    firstEpoch: options.genesis.epoch,
    get state() {
      return state;
    },
    get validators() {
      return validators;
    },
    get next() {
      return next;
    },
    nextSetHashAt(executedHeight) {
      const readyHeight = state.selection?.readyHeight;
      return readyHeight !== undefined && executedHeight >= readyHeight ? next?.hash : undefined;
    },
    isAwaited,
    apply(block) {
      const { header, answers } = block;
      switchIfDue(header);
      const verdicts = count(answers);
      if (isClosing(header)) return { verdicts, seated: close(header) };
      giveUp(block);
      selectSetIfDue(block, undefined);
      getReady(block);
      noteCustody();
      return { verdicts, seated: undefined };
    },
    isUnchangedBy(block) {
      const before = state;
      if (before.selection !== undefined) return false;
      switchIfDue(block.header);
      selectSetIfDue(block, undefined);
      if (state === before) return true;
      enter(before);
      return false;
    },
    get digest() {
      digest ??= sha256(epochStateCodec.encode(state));
      return digest;
    },
    encode: () => epochStateCodec.encode(state),
    *restore(bytes, { height, source }) {
      const decoded = epochStateCodec.decode(bytes);
      if (!decoded.ok || !isAsConfigured(decoded.value.rules2, height, parameters())) return false;
      if (custody !== undefined && !(yield* custody.restoreInPieces(decoded.value.custody, source))) return false;
      enter(decoded.value);
      return true;
    },
  };
}

/** E43: a selection that only removes slashed members. Validators that take their turns to lead (E23) count as ready in it, so nobody
 *  shields a slashed member by withholding a proof. Undefined if nobody can be removed, or if those validators are no quorum. */
function removalOfSlashed(
  set: ValidatorSet,
  { header: { timeMs }, members, isExpulsionLasting, areVotesRecorded, canExpelToThree }: EpochBlock,
  parameters: MembersParameters,
): SetSelection | undefined {
  const losing = new Set(members.filter(({ lostTurns }) => lostTurns > 0).map(({ id }) => id));
  const silent = new Set(
    set.validators.filter((each) => losing.has(memberBindingOf(each).member)).map(({ ed25519PublicKey }) => ed25519PublicKey),
  );
  const observed = { ready: new Set<string>(), silent };
  const present = set.validators;
  const validators = chooseValidatorsEarly({
    present,
    members,
    nowMs: timeMs,
    absent: new Map(),
    parameters,
    observed,
    isExpulsionLasting,
    areVotesRecorded,
    canExpelToThree,
    isSlashedOnly: true,
  });
  if (validators === undefined) return undefined;
  const nextSet: ValidatorSet = { epoch: Epoch.next(set.epoch), validators };
  const answered = keysOf(nextSet).filter((key) => !silent.has(key));
  return { timeMs, nextSet, answered: answered.sort(), readyHeight: undefined };
}

/** E2, E42: whose readiness proof would still count. */
function awaitedKeysOf({ selection, set, rules2 }: EpochState): readonly string[] {
  if (selection === undefined || selection.readyHeight !== undefined) return [];
  const asked = rules2 === undefined ? newcomerKeysOf(selection, set) : keysOf(selection.nextSet);
  return asked.filter((key) => !selection.answered.includes(key));
}

/** E2, E42: are enough readiness proofs in? */
function isProven(selection: SetSelection, state: EpochState): boolean {
  const hasProven = (key: string): boolean => selection.answered.includes(key);
  if (!newcomerKeysOf(selection, state.set).every(hasProven)) return false;
  return state.rules2 === undefined || haveQuorum(selection.nextSet.validators, ({ ed25519PublicKey }) => hasProven(ed25519PublicKey));
}

const keysOf = ({ validators }: ValidatorSet): readonly string[] => validators.map(({ ed25519PublicKey }) => ed25519PublicKey);

function newcomerKeysOf({ nextSet }: SetSelection, present: ValidatorSet): readonly string[] {
  const keys = keysOf(nextSet);
  return newcomersOf(nextSet.validators, present.validators).map((index) => keys[index] as string);
}

function firstStateOf({ genesis, timeMs, custody }: Parameters<typeof createEpochMachine>[0]): EpochState {
  return {
    set: genesis,
    startHeight: Height.ZERO,
    startView: 0,
    startMs: timeMs,
    newcomers: [],
    selection: undefined,
    absent: [],
    retryMs: TimestampMs.of(0),
    custody: custody?.encoded ?? new Uint8Array(0),
  };
}
