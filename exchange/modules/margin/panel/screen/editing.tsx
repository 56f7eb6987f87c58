/** The dialog with two fields that amends an order, or sets the take-profit and the stop-loss of a position. */

import { useState } from "preact/hooks";
import { SendButton, SendingNote } from "../../../../../client/dashboard/look/send_button.tsx";
import { refusalToSend } from "../../../../../client/dashboard/sending.ts";
import { InputError } from "../../../../../client/units.ts";
import type { MarketInfo } from "../../../../client/catalog.ts";
import { Status, useActivity } from "../../../markets/panel/activity.tsx";
import type { Sent, Step } from "../tasks.ts";
import { questionOf } from "./checks.ts";
import { useConfirmation } from "./confirmation.tsx";
import { Amount, Dialog } from "./controls.tsx";
import { effectsOf } from "./effects.ts";
import type { Own } from "./own.ts";
import type { ScreenProps } from "./props.ts";
import { useSender } from "./send.tsx";

type Field = Readonly<Record<"label" | "unit" | "value", string>>;

export interface Edit {
  readonly title: string;
  readonly market: MarketInfo;
  readonly fields: readonly [Field, Field];
  readonly note: string;
  /** In ticks. An order that is far from it asks first. */
  readonly reference?: number;
  /** Undefined if the order or the position has ended meanwhile. May throw InputError. */
  stepsOf(values: readonly [string, string], latest: Own): readonly Step[] | undefined;
}

/** What a table with actions gets. */
export interface TableProps {
  readonly screen: ScreenProps;
  readonly own: Own;
  /** `doing` is shown meanwhile. */
  send(doing: string, market: Pick<MarketInfo, "isContract">, groups: readonly (readonly Step[])[]): void;
  edit(edit: Edit): void;
}

interface EditingProps extends Pick<TableProps, "screen" | "own"> {
  readonly edit: Edit;
  /** Gets the result, if something was sent. */
  readonly close: (sent?: Sent) => void;
}

export function Editing({ screen, own, edit: { title, market, fields, note, reference = 0, stepsOf }, close }: EditingProps) {
  const sender = useSender(screen);
  const activity = useActivity();
  const [values, setValues] = useState([fields[0].value, fields[1].value] as readonly [string, string]);
  const { ask, dialog } = useConfirmation();
  const { changes, warning } = effectsOf(
    market,
    stepsSoFar(() => stepsOf(values, own)),
    own,
  );
  const send = ({ isConfirmed }: { readonly isConfirmed: boolean }): void =>
    activity.run("Sending…", async () => {
      const steps = stepsOf(values, own);
      if (steps === undefined) return { isDone: false, text: "It has ended meanwhile. Check Order history." };
      const refusal = refusalToSend();
      if (refusal !== undefined) return refusal;
      const question = isConfirmed ? undefined : questionOf(market, steps, reference);
      if (question !== undefined) {
        ask(question, () => send({ isConfirmed: true }));
        return { isDone: true, text: "" };
      }
      const sent = steps.length === 0 ? { isDone: true, text: "Nothing was changed." } : await sender.trade(market, steps);
      if (sent.isDone) close(sent);
      return sent;
    });
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    send({ isConfirmed: false });
  };
  return (
    <Dialog title={title} close={() => close()}>
      <form onSubmit={submit}>
        {fields.map(({ label, unit }, at) => (
          <Amount
            key={label}
            label={label}
            value={values[at] ?? ""}
            edit={(value) => setValues(at === 0 ? [value, values[1]] : [values[0], value])}
          >
            {unit}
          </Amount>
        ))}
        <p class="dim">{note}</p>
        <ul class="changes" aria-label="Changes">
          {changes.map((change, at) => (
            <li key={`${at} ${change}`}>{change}</li>
          ))}
        </ul>
        {warning && <p class="warn">{warning}</p>}
        <SendButton look="main" isDisabled={activity.isBusy}>
          Confirm
        </SendButton>
        <SendingNote />
        <Status done={activity.done} />
      </form>
      {dialog}
    </Dialog>
  );
}

/** None while the fields are not valid. Confirm then says why. */
function stepsSoFar(stepsOf: () => readonly Step[] | undefined): readonly Step[] {
  try {
    return stepsOf() ?? [];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return [];
  }
}
