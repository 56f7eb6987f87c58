/** A margin keeper. Only the owner of a subaccount can add margin to it, so the program owns subaccount 0, and agents trade in it.
 *  It holds a reserve. At each interval a timer compares equity with the maintenance margin, and below `floor` times that margin tops it up
 *  to `target` times. The program pays for the subaccount and for each further timer, so create it with a payment in the fee asset. */

import { Account, Amount, balance, caller, cancelTimer, check, depositMargin, emit, get, grainOf, health, input, key } from "./sealstone";
import { now, openSubaccount, output, outputText, payment, put, refusePayment, setAgent, setTimer, transfer, U128 } from "./sealstone";
import { withdrawMargin, Writer } from "./sealstone";

const SUBACCOUNT: u16 = 0;
const TIMER_FUEL = 400_000;

class Keeper {
  constructor(readonly owner: Account, readonly asset: u32, readonly floorPercent: u64, readonly targetPercent: u64, readonly intervalMs: u32) {}

  static load(): Keeper {
    const cell = get(key("keeper"));
    return new Keeper(cell.bytes32(), cell.u32(), cell.u64(), cell.u64(), cell.u32());
  }

  static loadForOwner(): Keeper {
    const keeper = Keeper.load();
    check(caller() == keeper.owner, "only the keeper's owner may do this");
    return keeper;
  }

  grainsOf(amount: Amount): u64 {
    check(amount.asset == this.asset, "name the keeper's asset");
    return amount.units.mulDiv(new U128(1), grainOf(this.asset)).toU64();
  }

  unitsOf(grains: i64): U128 {
    return new U128(u64(max(grains, 0))).mulDiv(grainOf(this.asset), new U128(1));
  }
}

export function describe(): void {
  refusePayment();
  outputText(`init(asset: asset, floor: decimal2, target: decimal2, intervalMs: u32)
setTrader(trader: account, mayTrade: bool)
fund()
addMargin(amount: amount)
takeMargin(amount: amount)
withdraw(amount: amount)
start()
stop()
status() -> (reserve: amount, equity: amount, maintenance: amount)`);
}

export function init(): void {
  payment();
  const given = input();
  const keeper = new Keeper(caller(), given.u32(), given.u64(), given.u64(), given.u32());
  check(keeper.floorPercent >= 100 && keeper.targetPercent >= keeper.floorPercent, "give a floor from 1, and a target from the floor");
  check(keeper.targetPercent <= 2_000 && keeper.intervalMs >= 100, "give a target up to 20, and an interval from 100 ms");
  grainOf(keeper.asset);
  put(key("keeper"), new Writer().bytes32(keeper.owner).u32(keeper.asset).u64(keeper.floorPercent).u64(keeper.targetPercent).u32(keeper.intervalMs));
  check(openSubaccount(SUBACCOUNT) == 0, "pay the subaccount's deposit in the fee asset");
}

export function setTrader(): void {
  Keeper.loadForOwner();
  const given = input();
  check(setAgent(SUBACCOUNT, given.bytes32(), given.bool()) == 0, "the trader must first serve subaccount 0 of this program");
}

/** Takes a payment for the reserve, or in the fee asset for the timers. */
export function fund(): void {
  payment();
  Keeper.loadForOwner();
}

export function addMargin(): void {
  const keeper = Keeper.loadForOwner();
  const grains = keeper.grainsOf(input().amount());
  check(depositMargin(SUBACCOUNT, keeper.asset, grains) == 0, "the reserve is too small, or margin refuses the amount");
}

/** From the margin into the reserve. */
export function takeMargin(): void {
  const keeper = Keeper.loadForOwner();
  check(withdrawMargin(SUBACCOUNT, keeper.grainsOf(input().amount())) == 0, "margin does not release so much");
}

/** From the program to its owner, in any asset. */
export function withdraw(): void {
  transfer(Keeper.loadForOwner().owner, input().amount());
}

export function start(): void {
  check(setTimer(now() + Keeper.loadForOwner().intervalMs, TIMER_FUEL), "the timer cannot be paid for");
}

export function stop(): void {
  Keeper.loadForOwner();
  cancelTimer();
}

/** If the next timer cannot be paid for, this top-up still happens, and the owner must call `start` again. */
export function onTimer(): void {
  const keeper = Keeper.load();
  setTimer(now() + keeper.intervalMs, TIMER_FUEL);
  const margin = health(SUBACCOUNT);
  // Grains stay below 2^51 and percentages up to 2,000, so no product overflows.
  if (margin === null || margin.equity * 100 >= margin.maintenance * i64(keeper.floorPercent)) return;
  const wanted = new U128((margin.maintenance * i64(keeper.targetPercent) + 99) / 100 - margin.equity);
  const reserve = balance(keeper.asset).mulDiv(new U128(1), grainOf(keeper.asset));
  const grains = (reserve < wanted ? reserve : wanted).toU64();
  if (grains == 0 || depositMargin(SUBACCOUNT, keeper.asset, grains) != 0) return;
  emit(new Writer().u32(keeper.asset).u128(keeper.unitsOf(grains)));
}

export function status(): void {
  refusePayment();
  const keeper = Keeper.load();
  const margin = health(SUBACCOUNT);
  const fields = new Writer().u32(keeper.asset).u128(balance(keeper.asset));
  fields.u32(keeper.asset).u128(keeper.unitsOf(margin === null ? 0 : margin.equity));
  output(fields.u32(keeper.asset).u128(keeper.unitsOf(margin === null ? 0 : margin.maintenance)));
}
