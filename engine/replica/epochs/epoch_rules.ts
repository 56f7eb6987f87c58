/** E41: when a chain begins to follow epoch rules 2, and what the state holds from then on. Only this file reads the configured height; everything else
 *  asks whether the state has `rules2`. */

import { type Epoch, Height } from "../../../types/ids.ts";
import type { MembersParameters } from "../../../types/members/members.ts";
import { type KeyHolders, NO_KEY_HOLDERS } from "../../sealing/keygen/key_holders.ts";

export interface EpochRules2 {
  /** As configured. It is under the state root, so a node with another height differs at the lower of the two. */
  readonly fromHeight: Height;
  /** E44: of the sharings of the sealing key other than the present one. Undefined: the key was dealt under epoch rules 1, which kept no record. */
  readonly keyHolders: KeyHolders | undefined;
}

type Configured = Pick<MembersParameters, "epochRules2FromHeight">;

/** What the switch reads of the state of the epoch machine. */
interface BeforeSwitch {
  readonly set: { readonly epoch: Epoch };
  readonly selection: object | undefined;
  readonly absent: readonly object[];
  readonly retryMs: number;
}

/** What the state gains with the block of this height. Undefined: the block follows epoch rules 1. */
export function rules2At(
  height: Height,
  given: { readonly parameters: Configured; readonly state: BeforeSwitch; readonly firstEpoch: Epoch; readonly isSealing: boolean },
): EpochRules2 | undefined {
  const { epochRules2FromHeight: fromHeight } = given.parameters;
  if (fromHeight === undefined || height < fromHeight) return undefined;
  const { set, selection, absent, retryMs } = given.state;
  // Every selection under epoch rules 1 leaves one of these traces.
  const hasSelected = set.epoch !== given.firstEpoch || selection !== undefined || absent.length > 0 || retryMs > 0;
  return { fromHeight: Height.of(fromHeight), keyHolders: given.isSealing && hasSelected ? undefined : NO_KEY_HOLDERS };
}

/** Could a node with this configuration have made a state that holds `rules2`, after the block of this height? */
export const isAsConfigured = (
  rules2: EpochRules2 | undefined,
  height: Height,
  { epochRules2FromHeight: fromHeight }: Configured,
): boolean => (rules2 === undefined ? fromHeight === undefined || height < fromHeight : rules2.fromHeight === fromHeight);
