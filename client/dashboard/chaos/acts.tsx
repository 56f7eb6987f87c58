/** Buttons that act on one validator, on all of them or on the load. Each sends a testnet command. */

import { useState } from "preact/hooks";
import type { TestnetStatus } from "../feed/testnet.ts";
import { numberText } from "../words.ts";

/** Resolves to false if the testnet has refused the command, or has not responded. */
export type Run = (command: string) => Promise<boolean>;

interface ActProps {
  readonly label: string;
  readonly command: string;
  readonly run: Run;
  readonly isAllowed?: boolean;
  readonly isOn?: boolean;
}

function Act({ label, command, run, isAllowed = true, isOn }: ActProps) {
  const [isBusy, setBusy] = useState(false);
  const act = async (): Promise<void> => {
    if (!isAllowed || isBusy) return;
    setBusy(true);
    await run(command);
    setBusy(false);
  };
  // Not `disabled`: that would take the keyboard's focus away.
  return (
    <button type="button" class="act" aria-disabled={!isAllowed || isBusy} aria-pressed={isOn} onClick={() => void act()}>
      {label}
      <code>{command}</code>
    </button>
  );
}

export function ValidatorActs({
  validator,
  status,
  strategies,
  run,
}: {
  readonly validator: number;
  readonly status: TestnetStatus;
  readonly strategies: readonly string[];
  readonly run: Run;
}) {
  const [strategy, setStrategy] = useState(strategies[0] ?? "");
  const { states, faults } = status;
  const state = states[validator] ?? "";
  const isUp = state === "up" || state === "byzantine";
  const isGone = !isUp && state !== "paused" && state !== "starting";
  const link = `${validator}-${states.flatMap((_, other) => (other === validator ? [] : [other])).join()}`;
  const isInForce = (name: string): boolean => faults.some(({ fault }) => fault.startsWith(`${name} ${link} `));
  return (
    <fieldset>
      <legend>
        v{validator} <small>{status.notSigning.includes(validator) ? `${state}, not signing` : state}</small>
      </legend>
      <div class="acts">
        {state === "paused" ? (
          <Act label="Resume" command={`resume ${validator}`} run={run} />
        ) : (
          <Act label="Pause" command={`pause ${validator}`} run={run} isAllowed={isUp} />
        )}
        {isGone ? (
          <Act label="Start" command={`restart ${validator}`} run={run} />
        ) : (
          <Act label="Kill" command={`kill ${validator}`} run={run} isAllowed={isUp || state === "paused"} />
        )}
        <Act label="Restart" command={`restart ${validator}`} run={run} isAllowed={isUp} />
        {states.length > 1 && (
          <>
            <Act label="Slow links" command={`delay ${link} ${isInForce("delay") ? "0ms" : "200ms"}`} run={run} isOn={isInForce("delay")} />
            <Act label="Lossy links" command={`drop ${link} ${isInForce("drop") ? "0%" : "30%"}`} run={run} isOn={isInForce("drop")} />
          </>
        )}
        {strategies.length > 0 && (
          <span class="choice">
            <select aria-label="Byzantine strategy" value={strategy} onChange={(event) => setStrategy(event.currentTarget.value)}>
              {strategies.map((name) => (
                <option key={name} value={name}>
                  {name.replaceAll("_", " ")}
                </option>
              ))}
            </select>
            {state === "byzantine" ? (
              <Act label="Make honest" command={`byzantine ${validator} honest`} run={run} isOn />
            ) : (
              <Act label="Make Byzantine" command={`byzantine ${validator} ${strategy}`} run={run} isAllowed={state === "up"} />
            )}
          </span>
        )}
      </div>
    </fieldset>
  );
}

const LOADS = [0, 20, 200, 1_000] as const;

export function CommonActs({ status, run }: { readonly status: TestnetStatus; readonly run: Run }) {
  const { faults, loadPerSecond } = status;
  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    const command = String(new FormData(form).get("command") ?? "").trim();
    if (command === "") return;
    void run(command).then((isDone) => {
      if (!isDone) return;
      form.reset();
      document.querySelector(".transcript")?.scrollIntoView({ block: "nearest" });
    });
  };
  return (
    <fieldset>
      <legend>Whole testnet</legend>
      <div class="acts common">
        <Act label="Heal" command="heal" run={run} isAllowed={faults.length > 0} />
        {LOADS.map((load) => (
          <Act
            key={load}
            label={load === 0 ? "No load" : `${numberText(load)} tx/s`}
            command={`load ${load}`}
            run={run}
            isOn={loadPerSecond === load}
          />
        ))}
        <Act label="Add a full node" command="add" run={run} />
      </div>
      <form class="search" onSubmit={onSubmit}>
        <input
          name="command"
          aria-label="Any other command"
          placeholder="or type: delay 0-3 200ms, status, help"
          autocomplete="off"
          spellcheck={false}
        />
        <button type="submit">Run</button>
      </form>
    </fieldset>
  );
}
