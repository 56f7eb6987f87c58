/** A vault of one asset. Deposits buy shares, and whatever else reaches the program's account raises their worth. It also runs in a rollup.
 *
 *  A first depositor could donate so much that the next deposit rounds down to few shares. So the vault counts a million shares and one
 *  unit that nobody owns, as OpenZeppelin's ERC-4626 does. Those take most of such a donation, and the donor loses far more than anybody. */

import { Account, Amount, balance, caller, check, get, input, key, keyOf, output, outputText, payment, put } from "./sealstone";
import { refusePayment, transfer, U128, Writer } from "./sealstone";

const VIRTUAL_SHARES: u64 = 1_000_000;

class Vault {
  constructor(public hasAsset: bool, public asset: u32, public shares: U128) {}

  static load(): Vault {
    const cell = get(key("vault"));
    return new Vault(cell.bool(), cell.u32(), cell.u128());
  }

  save(): void {
    put(key("vault"), new Writer().bool(true).u32(this.asset).u128(this.shares));
  }

  worthOf(shares: U128): Amount {
    return new Amount(this.asset, shares.mulDiv(balance(this.asset) + new U128(1), this.shares + new U128(VIRTUAL_SHARES)));
  }
}

function credit(owner: Account, shares: U128): void {
  const cell = keyOf("shares", owner);
  put(cell, new Writer().u128(get(cell).u128() + shares));
}

function debitCaller(shares: U128): void {
  const cell = keyOf("shares", caller());
  const held = get(cell).u128();
  check(!shares.isZero && shares <= held, "name from 1 share up to all that you have");
  put(cell, new Writer().u128(held - shares));
}

export function describe(): void {
  refusePayment();
  outputText(`init(asset: asset)
deposit() -> (shares: u128)
move(to: account, shares: u128)
withdraw(shares: u128) -> (paid: amount)
sharesOf(owner: account) -> (shares: u128, worth: amount)
totals() -> (shares: u128, held: amount)`);
}

/** Without an argument, the first deposit chooses the asset. */
export function init(): void {
  refusePayment();
  const given = input();
  if (given.remaining > 0) new Vault(true, given.u32(), new U128()).save();
}

export function deposit(): void {
  const vault = Vault.load();
  const paid = payment();
  check(!vault.hasAsset || paid.asset == vault.asset, "pay in the vault's asset");
  const heldBefore = balance(paid.asset) - paid.units;
  const shares = paid.units.mulDiv(vault.shares + new U128(VIRTUAL_SHARES), heldBefore + new U128(1));
  check(!shares.isZero, "pay for at least one share");
  credit(caller(), shares);
  new Vault(true, paid.asset, vault.shares + shares).save();
  output(new Writer().u128(shares));
}

export function move(): void {
  refusePayment();
  const given = input();
  const to = given.bytes32();
  const shares = given.u128();
  debitCaller(shares);
  credit(to, shares);
}

export function withdraw(): void {
  refusePayment();
  const vault = Vault.load();
  const shares = input().u128();
  debitCaller(shares);
  const paid = vault.worthOf(shares);
  check(!paid.units.isZero, "these shares are worth less than one unit");
  vault.shares -= shares;
  vault.save();
  transfer(caller(), paid);
  output(new Writer().amount(paid));
}

export function sharesOf(): void {
  refusePayment();
  const shares = get(keyOf("shares", input().bytes32())).u128();
  output(new Writer().u128(shares).amount(Vault.load().worthOf(shares)));
}

export function totals(): void {
  refusePayment();
  const vault = Vault.load();
  output(new Writer().u128(vault.shares).u32(vault.asset).u128(balance(vault.asset)));
}
