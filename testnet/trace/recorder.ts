/** Records what a real validator does as the simulator's trace events (`chaos/trace/events.ts`), so that the simulator's checkers can
 *  check it. It wraps the machine's parts without changing them, and records inputs, durable writes, and each effect when it is
 *  performed. */

import { dirname } from "node:path";
import { kindOf, viewOf } from "../../chaos/network/wire.ts";
import type { TraceEvent, WireMessage } from "../../chaos/trace/events.ts";
import type { Replica, ReplicaInput } from "../../engine/replica/interface.ts";
import type { DriverEffect } from "../../node/driver/driver.ts";
import type { Signer } from "../../node/driver/signer.ts";
import type { NodeEpochs } from "../../node/machine/epochs.ts";
import type { Machine, ReplaceableParts } from "../../node/machine/machine.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { Store } from "../../storage/interface.ts";
import { bytesEqual } from "../../types/bytes.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { PeerKey } from "../../types/sender.ts";
import { withInstead } from "../faults/instead.ts";
import { nowUs } from "./now.ts";
import { openRoster } from "./roster.ts";
import { createTraceWriter, TRACE_FILES_LIMITS, type TraceWriter } from "./trace_files.ts";
import { eventToText } from "./trace_text.ts";
import { openUnderWay, readInterrupted, type UnderWay } from "./under_way.ts";
import { createWatches, type Watch, type Watches } from "./watches.ts";

export interface RecorderOptions {
  /** The directory for this validator's trace events. */
  readonly directory: string;
  readonly validator: number;
  readonly watches: readonly Watch[];
}

/** Wraps the parts with recording. `reached` notifies the testnet of a fault's trigger, and resolves once the testnet has acted. */
export function withTrace(
  parts: Partial<ReplaceableParts>,
  { directory, validator, watches: watched }: RecorderOptions,
  reached: (fault: number) => Promise<boolean>,
): Partial<ReplaceableParts> {
  const { openStore = openFileStore, wrapMachine, wrapPerform } = parts;
  let writer: TraceWriter | undefined;
  const keys = openRoster(dirname(directory))?.keys;
  let restored: { readonly restoredHeight: number } | undefined;
  let links: NodeEpochs["links"] | undefined;
  const nodes: Nodes = {
    ofKey: (key) => keys?.indexOf(key) ?? -1,
    ofLink(link) {
      const node = keys === undefined ? link : keys.indexOf(links?.keyOf(link) ?? "");
      return ValidatorIndex.of(node < 0 ? validator : node);
    },
  };
  let isResend = false;
  const watches = createWatches(watched, reached);
  const record = (event: TraceEvent): void => {
    writer?.write(eventToText(event));
    watches.onEvent(event);
  };
  return {
    ...parts,
    async openStore(options) {
      const store = await openStore(options);
      const { snapshot } = store.recovered;
      restored = snapshot && { restoredHeight: snapshot.height };
      const interrupted = readInterrupted(directory, store);
      writer = createTraceWriter(directory, TRACE_FILES_LIMITS);
      if (interrupted !== undefined) record({ type: "saved", atUs: nowUs(), validator, durable: interrupted });
      return watchStore(store, { writer, watches, underWay: openUnderWay(directory), validator });
    },
    wrapMachine(given) {
      const machine = wrapMachine?.(given) ?? given;
      const { executedHeight } = machine.replica.status;
      const isSigning = machine.identity.isValidator;
      links = machine.epochs?.links;
      record({ type: "started", atUs: nowUs(), validator, life: writer?.life ?? 1, finalHeight: executedHeight, isSigning, ...restored });
      const signer = machine.signer && watchSigner(machine.signer, { record, validator, isResend: () => isResend });
      return watchInputs({ ...machine, signer }, { record, validator, nodes });
    },
    wrapPerform(given) {
      const perform = wrapPerform?.(given) ?? given;
      return (effect) => {
        // Takes the time first, so that whatever peers do with a message has a later timestamp.
        const atUs = nowUs();
        isResend = effect.type === "signVote" && effect.isResend;
        const signed = perform(effect);
        const event = eventOf(effect, { atUs, validator }, nodes);
        if (event !== undefined) record(event);
        return signed;
      };
    },
  };
}

/** Trace events name nodes by their index in the scenario. Without a roster that is the link number. */
interface Nodes {
  ofKey(ed25519PublicKey: string): number;
  /** Returns this node's own index if the link number was just released, so that nobody is blamed. */
  ofLink(link: ValidatorIndex): ValidatorIndex;
}

interface StoreWatch {
  readonly writer: TraceWriter;
  readonly watches: Watches;
  readonly underWay: UnderWay;
  readonly validator: number;
}

function watchStore(store: Store, { writer, watches, underWay, validator }: StoreWatch): Store {
  return withInstead(store, {
    async save(durable) {
      await watches.onSaving({ validator, durable, edge: "before" });
      const line = eventToText({ type: "saved", atUs: nowUs(), validator, durable });
      underWay.begin(line);
      await store.save(durable);
      writer.write(line.replace(/"atUs":\d+/, `"atUs":${nowUs()}`));
      underWay.end();
      await watches.onSaving({ validator, durable, edge: "after" });
    },
    async prune(bytesMax) {
      const height = await store.prune(bytesMax);
      if (height !== undefined) writer.write(eventToText({ type: "pruned", atUs: nowUs(), validator, height }));
      return height;
    },
  });
}

interface Recording {
  readonly record: (event: TraceEvent) => void;
  readonly validator: number;
  readonly nodes: Nodes;
}

/** A signature is recorded before it is sent. Otherwise a kill or a pause between the two would leave a certificate with a vote that the
 *  trace lacks (CF19). */
function watchSigner(
  signer: Signer,
  { record, validator, isResend }: Omit<Recording, "nodes"> & { readonly isResend: () => boolean },
): Signer {
  return withInstead(signer, {
    signVote(ballot) {
      const vote = signer.signVote(ballot);
      record({ type: "signedVote", atUs: nowUs(), validator, vote, isResend: isResend() });
      return vote;
    },
    signProposal(unsigned) {
      const proposal = signer.signProposal(unsigned);
      record({ type: "signedProposal", atUs: nowUs(), validator, proposal });
      return proposal;
    },
  });
}

function watchInputs(machine: Machine, { record, validator, nodes }: Recording): Machine {
  const { replica, keygen } = machine;
  let reported: Replica["sealingKey"];

  function reportKey(): void {
    const live = replica.sealingKey;
    if (live === undefined || live === reported) return;
    reported = live;
    const own = keygen?.secretShare && machine.identity.sealing?.suite.publicKeyOf(keygen.secretShare);
    const shareIndex = live.key.shareKeys.findIndex((shareKey) => own !== undefined && bytesEqual(shareKey, own));
    const isSharePublic = keygen?.status.revealed.some((index) => index === shareIndex) === true;
    record({ type: "keyLive", atUs: nowUs(), validator, ...live, secretShare: keygen?.secretShare, isSharePublic });
  }

  const watched = withInstead(replica, {
    step(input, moment) {
      const message = messageOf(input);
      if (message !== undefined) {
        const from = "from" in input ? senderOf(input.from, validator, nodes) : validator;
        record({ type: "delivered", atUs: nowUs(), from, to: validator, kind: kindOf(message), view: viewOf(message), nth: 0, message });
      }
      // RS8: a remote signer's signatures are not the result of an effect.
      if (machine.remoteSigner !== undefined && input.type === "signedVote")
        record({ type: "signedVote", atUs: nowUs(), validator, vote: input.vote, isResend: false });
      const step = replica.step(input, moment);
      reportKey();
      return step;
    },
  });
  return { ...machine, replica: watched };
}

/** The signed message in an input. Undefined for other inputs. */
function messageOf(input: ReplicaInput): WireMessage | undefined {
  switch (input.type) {
    case "vote":
      return { type: "vote", vote: input.vote };
    case "proposal":
      return { type: "proposal", proposal: input.proposal };
    case "signatures":
      return { type: "signatures", held: input.held };
    case "response": {
      const { requestId, response } = input;
      return response.type === "timeoutCertificates" ? { type: "response", requestId, response } : undefined;
    }
    default:
      return undefined;
  }
}

/** A message that was only relayed is attributed to this validator itself, so that nobody is blamed for it. */
const senderOf = (from: PeerKey | Extract<ReplicaInput, { type: "vote" }>["from"], self: number, nodes: Nodes): number =>
  typeof from === "object" && from.type === "validator" ? nodes.ofLink(from.validator) : self;

/** Undefined for effects that no checker needs. */
function eventOf(
  effect: DriverEffect,

  by: { readonly atUs: number; readonly validator: number },
  nodes: Nodes,
): TraceEvent | undefined {
  const { atUs, validator } = by;
  switch (effect.type) {
    case "sendDirect": {
      // Only the message matters, not its recipients.
      const { message } = effect;
      const to = effect.to === undefined ? validator : nodes.ofLink(effect.to);
      return { type: "sent", atUs, from: validator, to, kind: kindOf(message), view: viewOf(message), nth: 0, message, delaysUs: [] };
    }
    case "broadcastCertificate":
      return { type: "certificate", ...by, certificate: effect.certificate };
    case "certified":
    case "enteredView":
    case "ordered":
    case "opened":
    case "validated":
    case "dropped":
    case "finalized":
    case "diverged":
      return { ...by, ...effect };
    case "executed":
      return { type: "executed", ...by, height: effect.block.header.height, blockHash: effect.block.blockHash };
    case "epochBegan": {
      const seats = effect.validators.set.validators.map(({ ed25519PublicKey }) => nodes.ofKey(ed25519PublicKey));
      return { type: "epochBegan", ...by, domain: effect.domain, seats };
    }
    case "penalize": {
      const { sender } = effect;
      const blamed = sender.type === "validator" ? { ...sender, validator: nodes.ofLink(sender.validator) } : sender;
      return { ...by, ...effect, type: "penalized", sender: blamed };
    }
    default:
      return undefined;
  }
}
