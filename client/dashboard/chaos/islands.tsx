/** Draws the groups that the testnet reports as boxes. Dragging a validator to another group, or pressing an arrow key on it, asks for a
 *  partition. The validator moves only when the testnet reports that. */

import { useEffect, useRef, useState } from "preact/hooks";
import { STANDING_WORDS, standingOf } from "../../group_standing.ts";
import type { TestnetStatus } from "../feed/testnet.ts";
import type { Run } from "./acts.tsx";
import { movedTo, partitionCommand } from "./groups.ts";

interface IslandsProps {
  readonly status: TestnetStatus;
  readonly chosen: number;
  readonly choose: (validator: number) => void;
  /** Undefined: the groups cannot be changed. */
  readonly run: Run | undefined;
}

interface Drag {
  readonly validator: number;
  readonly from: { readonly x: number; readonly y: number };
  readonly by: { readonly x: number; readonly y: number };
  /** The island under the dragged validator. */
  readonly over: number | undefined;
}

/** A smaller movement, in pixels, is a click and not a drag. */
const MOVED_MIN = 5;

export function Islands({ status, chosen, choose, run }: IslandsProps) {
  const [drag, setDrag] = useState<Drag | undefined>(undefined);
  const [isBusy, setBusy] = useState(false);
  const groups = status.groups.map(({ validators }) => validators);
  const keyed = useKeptFocus(partitionCommand(groups));

  const move = async (validator: number, to: number): Promise<void> => {
    const next = movedTo(groups, validator, to);
    if (run === undefined || isBusy || partitionCommand(next) === partitionCommand(groups)) return;
    setBusy(true);
    await run(partitionCommand(next));
    setBusy(false);
  };
  const onKeyDown = (event: KeyboardEvent, validator: number, island: number): void => {
    const to = { ArrowLeft: island - 1, ArrowRight: island + 1 }[event.key];
    if (to === undefined || to < 0) return;
    event.preventDefault();
    void move(validator, to);
    keyed.current = validator;
  };
  const begin = (event: PointerEvent, validator: number): void => {
    if (run === undefined || event.button !== 0) return;
    (event.currentTarget as Element).setPointerCapture(event.pointerId);
    setDrag({ validator, from: { x: event.clientX, y: event.clientY }, by: { x: 0, y: 0 }, over: undefined });
  };
  const goOn = ({ clientX, clientY }: PointerEvent): void => {
    if (drag === undefined) return;
    const by = { x: clientX - drag.from.x, y: clientY - drag.from.y };
    setDrag({ ...drag, by, over: islandAt(clientX, clientY) });
  };
  const end = (): void => {
    setDrag(undefined);
    if (drag?.over !== undefined && Math.hypot(drag.by.x, drag.by.y) >= MOVED_MIN) void move(drag.validator, drag.over);
  };

  return (
    <>
      <div class="sea" aria-busy={isBusy}>
        {(run === undefined ? groups : [...groups, []]).map((group, island) => (
          <fieldset
            key={group[0] ?? "new"}
            class={`island ${standingAt(status, island)} ${drag?.over === island ? "over" : ""}`}
            data-island={island}
            aria-label={group.length === 0 ? "A new group" : `Group ${island + 1}`}
          >
            {group.length === 0 && <span>drop a validator here to partition it off</span>}
            {group.map((validator) => {
              const isDragged = drag?.validator === validator;
              const state = stateOf(status, validator);
              return (
                <button
                  key={validator}
                  id={`validator-${validator}`}
                  type="button"
                  class={`validator ${state.replace(" ", "-")} ${isDragged ? "dragged" : ""}`}
                  disabled={run === undefined}
                  aria-pressed={run && chosen === validator}
                  aria-label={`v${validator}, ${state}, in group ${island + 1}${run ? "; arrow keys move it to another one" : ""}`}
                  style={{ transform: isDragged ? `translate(${drag.by.x}px, ${drag.by.y}px)` : "" }}
                  onClick={() => choose(validator)}
                  onKeyDown={(event) => onKeyDown(event, validator, island)}
                  onPointerDown={(event) => begin(event, validator)}
                  onPointerMove={goOn}
                  onPointerUp={end}
                  onPointerCancel={() => setDrag(undefined)}
                >
                  <b>v{validator}</b>
                  <small>{state}</small>
                </button>
              );
            })}
            {group.length > 0 && <small class="quorum">{STANDINGS[standingAt(status, island)]}</small>}
          </fieldset>
        ))}
      </div>
      <p class="soft">
        Between two groups, messages are lost in at least one direction.{run && " Drag a validator, or press ← or → on it."}
      </p>
    </>
  );
}

const STANDINGS = { new: "", ...STANDING_WORDS } as const;

function standingAt(status: TestnetStatus, island: number): keyof typeof STANDINGS {
  const group = status.groups[island];
  return group === undefined ? "new" : standingOf(group, status);
}

const stateOf = ({ states, notSigning }: TestnetStatus, validator: number): string =>
  notSigning.includes(validator) ? "not signing" : (states[validator] ?? "");

/** A validator that moves to another island becomes a new DOM element, so this restores its keyboard focus. */
function useKeptFocus(partition: string): { current: number | undefined } {
  const keyed = useRef<number | undefined>(undefined);
  useEffect(() => {
    if (document.activeElement === document.body) document.getElementById(`validator-${keyed.current}`)?.focus({ preventScroll: true });
  }, [partition]);
  return keyed;
}

function islandAt(x: number, y: number): number | undefined {
  const island = document.elementsFromPoint(x, y).find((element) => element instanceof HTMLElement && element.dataset.island !== undefined);
  return island instanceof HTMLElement ? Number(island.dataset.island) : undefined;
}
