/** A counter for each account. Every exported function is a method. */

import { caller, get, input, keyOf, output, outputText, put, refusePayment, U128, Writer } from "./sealstone";

/** Tells the command line and the dashboard how to write arguments and read results. */
export function describe(): void {
  refusePayment();
  outputText(`init()
add(step: u32) -> (count: u128)
countOf(owner: account) -> (count: u128)`);
}

/** Runs once, when the program is created. */
export function init(): void {
  refusePayment();
}

export function add(): void {
  refusePayment();
  const cell = keyOf("count", caller());
  const count = get(cell).u128() + new U128(input().u32());
  put(cell, new Writer().u128(count));
  output(new Writer().u128(count));
}

export function countOf(): void {
  refusePayment();
  output(new Writer().u128(get(keyOf("count", input().bytes32())).u128()));
}
