/** Connects programs to the kernel (SPEC.md): the checks that all its operations share, their prepaid gas (VM7), and views (VM9). */

import { decoded, type Handlers, implement, type ModuleState } from "../../../../ledger/modules/interface.ts";
import type { Pins } from "../../../../ledger/modules/kernel_access.ts";
import type { TransferGuard } from "../../../../ledger/modules/transfer_guard.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { MODULE_CODES } from "../../../../types/modules/result_codes.ts";
import { t } from "../../../../types/schema/index.ts";
import { describeCode } from "../../../../types/transactions/result_codes.ts";
import { decodeDeployers, programs } from "../api.ts";
import { descriptionOf } from "../description.ts";
import { checkStackRoom, prepare } from "../vm/index.ts";
import { CODES_MAX, FUEL_MAX, gasOfFuel, INSTALL_FUEL, RESERVED_PLACES, UPLOADS_MAX } from "../wire/limits.ts";
import { Buckets } from "./buckets.ts";
import { Codes } from "./codes.ts";
import type { Context, ErrorName, Instance } from "./context.ts";
import { fundsOf } from "./funds.ts";
import { newReport, type Report, Runner } from "./runner.ts";
import type { ProgramService } from "./service.ts";

interface Parts {
  readonly context: Context;
  readonly buckets: Buckets;
  readonly codes: Codes;
  readonly runner: Runner;
  readonly deployers: readonly AccountId[];
}

type Prepaid = { readonly gasPriceMax: number; readonly fuel: number };
type Result = "ok" | ErrorName;

/** Fuel bounds the work. The kernel's count (MK7) must not: what margin reads again after a rollback differs between nodes. */
const UNREACHED = Number.MAX_SAFE_INTEGER;
const NO_LIMIT = 2n ** 128n - 1n;

export const state: ModuleState = { ...implement(programs, createHandlers), hostsPrograms: true };

function createHandlers(context: Context): Handlers<typeof programs> {
  const { tables, bank, parameters } = context;
  const deployers = decodeDeployers(parameters.deployers);
  if (deployers === undefined) throw new TypeError("the parameter deployers must be whole ids of 32 bytes");
  const [buckets, codes] = [new Buckets(context), new Codes(context)];
  const parts: Parts = { context, buckets, codes, runner: new Runner(context, codes), deployers };
  const pins: Pins = { isOwnerPinned: (words, at) => tables.instances.find(words, at) !== 0 };
  const hasCode = (hash: string): boolean => tables.codes.has({ hash });
  return {
    funds: fundsOf(context),
    operations: operationsOf(parts),
    prepaid: prepaidOf(parts),
    queries: queriesOf(parts),
    // SH15: a program could not cancel an order on another shard.
    callbacks: { pins, hubPins: pins, ...(context.changes.paymentsAskedFor && { transferGuard: transferGuardOf(parts) }) },
    service: {
      hasCode,
      codeOf: (hash) => (hasCode(hash) ? codes.get(hash) : undefined),
      requireDeployer(account) {
        if (!parameters.isOpen && !deployers.includes(account)) context.hosting.abort(MODULE_CODES.vetoed);
      },
    } satisfies ProgramService,
    activate: () => void bank.open({ asset: bank.feeAsset }),
    rebuild() {
      checkStackRoom();
      codes.rebuild();
    },
    beforeTransactions: () => parts.runner.runTimers(buckets),
    endBlock: () => buckets.endBlock(),
    work: { operation: UNREACHED, query: UNREACHED, beginBlock: UNREACHED },
  };
}

/** VM25: a user pays by a call, which tells the program who has paid. A program cannot call, and a deployer funds its own program. */
const transferGuardOf = ({ context: { tables }, codes }: Parts): TransferGuard => ({
  table: programs.tables.instances.number,
  takesTransfer({ payee, sender }) {
    const { code, deployer } = tables.instances.get({ program: payee }) as Instance;
    return codes.get(code)?.usesTransfers === true && (sender === deployer || tables.instances.has({ program: sender }));
  },
});

const mayDeploy = ({ context, deployers }: Parts): boolean => context.parameters.isOpen || deployers.includes(context.sender.id);

/** VM15: whether the sender may take one of the places that are left in a table. */
const mayTake = ({ context, deployers }: Parts, left: number): boolean =>
  !context.changes.admittedDeployers || left > RESERVED_PLACES || deployers.includes(context.sender.id);

/** Why an operation's fuel is not charged, and the operation does not run. In one block, what is refused once stays refused. */
function findFuelError({ context, buckets }: Parts, { gasPriceMax, fuel }: Prepaid, fuelMax: number): ErrorName | undefined {
  if (fuel > fuelMax) return "badFuel";
  if (context.hosting.gasPrice() > BigInt(gasPriceMax)) return "gasPriceAbove";
  return fuel > buckets.left("calls") ? "bucketEmpty" : undefined;
}

function prepaidOf(parts: Parts): NonNullable<Handlers<typeof programs>["prepaid"]> {
  const { offsets } = programs.operations.call;
  assert(programs.operations.create.offsets.fuel === offsets.fuel, "a creation begins like a call");

  function gasOf(head: Uint8Array, fuel: number, fuelMax: number): number {
    const gasPriceMax = t.u64.decode(head, offsets.gasPriceMax) ?? 0;
    return findFuelError(parts, { gasPriceMax, fuel }, fuelMax) === undefined ? gasOfFuel(fuel) : 0;
  }
  const declared = (head: Uint8Array): number => gasOf(head, t.u32.decode(head, offsets.fuel) as number, FUEL_MAX);
  return { install: (head) => gasOf(head, INSTALL_FUEL, INSTALL_FUEL), create: declared, call: declared };
}

function operationsOf(parts: Parts): Handlers<typeof programs>["operations"] {
  const { context, buckets, codes, runner } = parts;
  const { tables, sender } = context;

  /** The fuel is drawn also if the kernel aborts the handler. */
  function metered(input: Prepaid, body: (report: Report) => Result): Result {
    const report = newReport();
    const error = findFuelError(parts, input, FUEL_MAX);
    if (error !== undefined) return error;
    try {
      return body(report);
    } finally {
      buckets.draw("calls", report.fuelUsed);
    }
  }

  return {
    upload: decoded(context, "upload", (piece) => {
      // An account that a plan has removed from the list can still take its deposit back.
      const isRefund = piece.offset === 0 && piece.bytes.length === 0;
      const hasPlace = mayTake(parts, UPLOADS_MAX - tables.uploads.count) || tables.uploads.has({ owner: sender.id });
      return isRefund || (mayDeploy(parts) && hasPlace) ? codes.upload(piece) : "notDeployer";
    }),
    install: decoded(context, "install", ({ gasPriceMax, hash }) => {
      if (!mayDeploy(parts) || !mayTake(parts, CODES_MAX - tables.codes.count)) return "notDeployer";
      const error = findFuelError(parts, { gasPriceMax, fuel: INSTALL_FUEL }, INSTALL_FUEL);
      return error ?? codes.install(hash, () => buckets.draw("calls", INSTALL_FUEL));
    }),
    create: decoded(context, "create", (input) =>
      mayDeploy(parts) ? metered(input, (report) => runner.create(input, report)) : "notDeployer",
    ),
    call: decoded(context, "call", (input) => metered(input, (report) => runner.call(input, report))),
  };
}

function queriesOf(parts: Parts): Handlers<typeof programs>["queries"] {
  const { context, buckets, codes, runner, deployers } = parts;
  const { tables, parameters, hosting } = context;
  const unlimited = { fuel: FUEL_MAX, depositMax: NO_LIMIT };

  function tryOut(caller: AccountId, body: (report: Report) => Result) {
    const report = newReport();
    let result: string | undefined;
    const { code } = hosting.tryOut(caller, () => {
      result = body(report);
    });
    return { ...report, result: result ?? describeCode(code), gasPrice: Number(hosting.gasPrice()) };
  }

  return {
    status: () => ({
      ...parameters,
      deployers,
      gasPrice: Number(hosting.gasPrice()),
      codes: tables.codes.count,
      programs: tables.instances.count,
      cells: tables.cells.count,
      timers: tables.timers.count,
      fuel: buckets.stored("calls"),
    }),
    code({ hash }) {
      const stored = tables.codes.get({ hash });
      return stored && { bytes: codes.bytesOf(stored) };
    },
    methods({ hash }) {
      const code = codes.get(hash);
      return code && { methods: code.methods, description: descriptionOf(code) };
    },
    inspect({ owner }) {
      const upload = tables.uploads.get({ owner });
      const result = upload && prepare(codes.bytesOf(upload));
      return result && { refusal: result.ok ? "" : result.reason };
    },
    view: ({ caller, ...call }) => tryOut(caller, (report) => runner.call({ ...call, ...unlimited }, report)),
    viewCreation: ({ caller, ...creation }) =>
      tryOut(caller, (report) => (mayDeploy(parts) ? runner.create({ ...creation, ...unlimited }, report) : "notDeployer")),
  };
}
