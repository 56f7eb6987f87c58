/** `sealstone signer resume`: ends a stop above the chain's position (RS6), corrects that position, or dismisses a false stop (RS18). */

import * as z from "zod";
import { CommandFailure, messageOf, usageFailure } from "../../command/failure.ts";
import type { SignerState } from "../../engine/signer/interface.ts";
import { epochOf, resumedState } from "../../engine/signer/state.ts";
import { type ChainId, Epoch, View } from "../../types/ids.ts";
import { readSignerConfig } from "./config.ts";
import { RecordFile, readRecord, withFolderLocked } from "./record.ts";
import { requireActive } from "./start.ts";
import type { FolderCommand, Outcome } from "./upkeep.ts";

type ResumeCommand = FolderCommand & { readonly acceptMissingCounter: boolean };

export interface ChainPosition {
  readonly epoch: Epoch;
  readonly view: View;
}

/** The operator gives the chain's present position. `isCorrection`: it replaces the one of an earlier `resume`. */
export async function resumeSigner(given: ResumeCommand & ChainPosition & { readonly isCorrection?: boolean }): Promise<Outcome> {
  const { folder, isCorrection } = given;
  const resumed = await changeState(given, (state) => {
    const { stop, anchor, resumedAbove } = state.position;
    if (isCorrection && resumedAbove === undefined)
      throw usageFailure(`the signer in ${folder} was never resumed, so there is nothing to correct; nothing was changed`);
    if (!isCorrection && stop === undefined) throw notStopped(folder, state);
    if (given.epoch < epochOf(state) || given.view < anchor) {
      const known = `the signer has proof of epoch ${epochOf(state)} and view ${anchor}`;
      throw usageFailure(`that position is old: ${known}; read the present one from nodes that you trust`);
    }
    return resumedState(isCorrection ? { ...state, position: { ...state.position, resumedAbove: undefined } } : state, given);
  });
  const { resumedAbove } = resumed.position;
  const text = `The signer will sign again from epoch ${resumedAbove?.epoch} on, above view ${resumedAbove?.view}. Start it now.`;
  return { result: { resumedAbove }, text };
}

/** The operator says that a node has invented the stop. The record is then complete, so the chain need not advance first. */
export async function dismissStop(given: ResumeCommand): Promise<Outcome> {
  const { position } = await changeState(given, (state) => {
    const { stop } = state.position;
    if (stop === undefined) throw notStopped(given.folder, state);
    if (stop.kind === "store")
      throw new CommandFailure("safety", "this stop is not a node's: an earlier record was lost; resume with the chain's position instead");
    return { ...state, position: { ...state.position, stop: undefined } };
  });
  return {
    result: { resumedAbove: position.resumedAbove ?? null },
    text: "The stop is dismissed, and the record is kept. Start the signer now.",
  };
}

/** The highest position of these nodes, since a bound that is too high is safe. Every node must respond. */
export async function readChainPosition(given: FolderCommand, urls: readonly string[]): Promise<ChainPosition> {
  const { chainId } = readRecord(given).record;
  const positions = await Promise.all(urls.map((url) => positionAt(url, chainId)));
  return {
    epoch: Epoch.of(Math.max(...positions.map(({ epoch }) => epoch))),
    view: View.of(Math.max(...positions.map(({ view }) => view))),
  };
}

const STATUS_MS = 10_000;
const count = z
  .int()
  .min(0)
  .max(2 ** 52);
const statusSchema = z.object({ chainId: z.string(), epoch: count, view: count, isCatchingUp: z.boolean(), waitingFor: z.string() });

async function positionAt(url: string, chainId: ChainId): Promise<z.output<typeof statusSchema>> {
  const base = (url.includes("://") ? url : `http://${url}`).replace(/\/+$/, "");
  const json = await fetch(`${base}/v1/status`, { signal: AbortSignal.timeout(STATUS_MS) })
    .then((response) => response.json())
    .catch((cause: unknown) => {
      throw new CommandFailure("environment", `the status of ${url} cannot be read (${messageOf(cause)}); nothing was changed`, { cause });
    });
  const status = statusSchema.safeParse(json).data;
  if (status?.chainId !== chainId) throw usageFailure(`${url} gave no status of the signer's chain ${chainId}; name another node`);
  if (status.isCatchingUp || status.waitingFor === "start")
    throw usageFailure(`${url} is starting or catching up, so its position may be old; wait, or name another node`);
  return status;
}

function notStopped(folder: string, { position }: SignerState): CommandFailure {
  const hint = position.resumedAbove === undefined ? "" : "; to replace the position of an earlier `resume`, add --correct";
  return usageFailure(`the signer in ${folder} is not stopped; nothing was changed${hint}`);
}

async function changeState(given: ResumeCommand, change: (state: SignerState) => SignerState): Promise<SignerState> {
  const { files, folder, warn } = given;
  const place = { files, folder, counterFile: (await readSignerConfig(folder, warn)).counterFile };
  return withFolderLocked(place, async () => {
    const { record } = readRecord(place);
    requireActive(record, folder);
    const state = change(record.state);
    const file = RecordFile.open(place, given);
    try {
      file.replace({ state });
    } finally {
      file.close();
    }
    return state;
  });
}
