/** A deployer and callers on a simulated chain, also on real processes. They use a vault, scripts of random host calls that often fail at
 *  their end, and mutated code. */

import { actorsFrom, clientsOf } from "../../../../chaos/modules/clients.ts";
import { isCombined, type WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { type Actor, FEE_ASSET, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../../../types/transactions/transaction.ts";
import { encodeDeployers, programs } from "../api.ts";
import { programIdOf } from "../crypto/program_ids.ts";
import { exampleCode } from "../examples/index.ts";
import { mutantOf } from "./hostile.ts";
import { callOf, creationOf, installOf, uploadsOf } from "./operations.ts";
import { scriptCode, steps } from "./script.ts";

type Slots = readonly Operation[];

const SCRIPTS = ["first", "second", "third"];
const MUTANTS = ["mutant-1", "mutant-2"];
const [PAUSE_US_MAX, OPEN_MAX] = [60_000, 64];

const { nameTaken, codeNotFound, trapped, noMethod, bucketEmpty } = programs.errors;

/** The first may deploy. */
export const callersOf = (keys: WorkloadKeys): readonly [Actor, ...Actor[]] => actorsFrom(keys, "callers' keys", 4);

/** Rollups deploy code of their own, and need the bucket for that. */
export const hasOwnWorkload = ({ scenario }: WorkloadKeys): boolean =>
  namesModule(scenario, programs.name) && (isCombined(scenario) || !namesModule(scenario, "rollups"));

export function parametersOf(keys: WorkloadKeys) {
  const isOpen = !hasOwnWorkload(keys) || namesModule(keys.scenario, "rollups");
  return { deposit: 100n, byteDeposit: 1n, cellDeposit: 7n, isOpen, deployers: encodeDeployers([callersOf(keys)[0].account]) };
}

export function startProgramWorkload(context: WorkloadContext): ModuleWorkload {
  const callers = callersOf(context);
  const clients = clientsOf(context, programs, { actors: callers, openMax: OPEN_MAX, congestionFactor: 2_000, firstClient: 19_000 });
  const { stream } = clients;
  const draw = createCallSampler(stream, callers);

  /** One after the other. Each is repeated until a plan has activated the module, and the bucket has room. */
  function deploy([slots, ...rest]: readonly Slots[], atUs: number): void {
    if (slots === undefined) return;
    clients.send(callers[0], slots, atUs, ({ codes, atUs: doneUs }) => {
      const last = [0, ...[nameTaken, codeNotFound, trapped, noMethod].map(({ code }) => code)];
      const isDone = last.includes(codes.at(-1) ?? -1) && !codes.includes(bucketEmpty.code);
      clients.after(doneUs, PAUSE_US_MAX, (again) => deploy(isDone ? rest : [slots, ...rest], again));
    });
  }

  function call(atUs: number): void {
    const [actor, slots] = [stream.pick(callers.slice(1)), draw()];
    if (!clients.canSeal || stream.chance(0.7)) clients.send(actor, slots, atUs);
    else clients.seal(actor, slots, atUs);
  }

  const deploymentOf = (code: Uint8Array, ...names: readonly string[]): Slots =>
    [...uploadsOf(code), installOf(code), ...names.map((name) => creationOf(name, code))].flat();
  const script = scriptCode();
  const mutants = MUTANTS.map((name) => deploymentOf(mutantOf(script, stream.between(0, 1_000_000)), name));
  clients.after(0, PAUSE_US_MAX, (atUs) =>
    deploy([deploymentOf(script, ...SCRIPTS), deploymentOf(exampleCode("vault"), "vault"), ...mutants], atUs),
  );
  clients.repeat(0, PAUSE_US_MAX, call);
  return {};
}

/** Draws the slots of one transaction. */
function createCallSampler(stream: Stream, callers: readonly Pick<Actor, "account">[]): () => Slots {
  const accounts = [...callers.map(({ account }) => account), ...SCRIPTS.map(programIdOf), "7".repeat(64)];
  const asset = (): number => stream.pick([FEE_ASSET, FEE_ASSET, SECOND_ASSET]);
  const timer = (): Uint8Array => steps.setTimer(stream.between(0, 500) - 100, stream.pick([0, 1, 120_000, 120_000, 10_000_000]));
  const failure = (): Uint8Array => stream.pick([steps.abort, steps.spin, steps.recurse, steps.stray])();
  const step = (): Uint8Array =>
    stream.pick([
      () => steps.put(stream.between(1, 4), stream.between(0, 2)),
      () => steps.get(stream.between(1, 4)),
      () => steps.transfer(stream.pick(accounts), asset(), BigInt(stream.between(0, 300))),
      () => steps.balance(asset()),
      () => steps.emit(stream.bytes(stream.between(0, 40))),
      () => steps.operate(0, new Uint8Array(64).with(0, stream.pick([1, 32, 33, 43, 128]))),
      timer,
    ])();

  function script(): Slots {
    const given = Array.from({ length: stream.between(0, 3) }, step);
    if (stream.chance(0.15))
      given.push(steps.onTimer(stream.chance(0.5) ? timer() : step(), stream.chance(0.3) ? failure() : step()), timer());
    if (stream.chance(0.3)) given.push(failure());
    return callOf(stream.pick([...SCRIPTS, ...SCRIPTS, ...MUTANTS]), {
      method: stream.chance(0.03) ? stream.pick(["init", "onTimer"]) : "run",
      input: concatBytes(given),
      fuel: stream.pick([100, 25_000, 200_000, 200_000, 200_000, 200_000, 10_000_000]),
      asset: asset(),
      amount: stream.pick([0n, 0n, 50n, 1_000n]),
      depositMax: stream.pick([7n, 10n ** 6n, 10n ** 6n, 10n ** 6n]),
      gasPriceMax: stream.chance(0.03) ? 0 : 10_000,
    });
  }

  const vault = (): Slots =>
    stream.chance(0.6)
      ? callOf("vault", { method: "deposit", asset: SECOND_ASSET, amount: BigInt(stream.between(0, 1_000)) })
      : callOf("vault", { method: "withdraw", input: new Uint8Array(16).with(3, stream.between(0, 40)) });
  const one = (): Slots => (stream.chance(0.2) ? vault() : script());
  return () => (stream.chance(0.2) ? [...one().map((slot) => ({ ...slot, flags: OPERATION_FLAG_LINKED })), ...one()] : one());
}
