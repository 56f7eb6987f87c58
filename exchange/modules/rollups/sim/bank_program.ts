/** A small program for simulated rollups and tests, whose effects the model can state without a VM. It keeps balances of 64 bits in one
 *  asset.
 *
 *      init()                  notes its caller in the storage slot 255
 *      deposit()               credits the payment, and fails for another asset
 *      move(amount, to)        and withdraw(amount) fail without the balance
 *      touch(count)            reads the storage slots 1 to count, and writes the time into storage slot 1
 *      timer()                 sets a timer */

import { concatBytes, fromHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { assemble } from "../../programs/vm/assembler.ts";

/** In memory the caller stands at 0, a storage slot's value at 64, the input at 128, an amount at 256 and a numbered key at 320. */
export const bankCode = (asset: number): Uint8Array =>
  assemble(`
    import input; import caller; import payment; import now; import get; import put; import transfer; import setTimer
    func credit param i32 i64
      local.get 0; i32.const 64; call get
      i32.const 64; i32.const 64; i64.load; local.get 1; i64.add; i64.store
      local.get 0; i32.const 64; call put
    end_func
    func debit result i64 local i64
      i32.const 128; i32.const 40; call input; drop
      i32.const 128; i64.load; local.set 0
      i32.const 0; call caller; i32.const 0; i32.const 64; call get
      i32.const 64; i64.load; local.get 0; i64.lt_u; if; unreachable; end
      i32.const 0; i64.const 0; local.get 0; i64.sub; call credit
      local.get 0
    end_func
    func init export
      i32.const 64; call caller; i32.const 320; i32.const 255; i32.store8; i32.const 320; i32.const 64; call put
    end_func
    func deposit export
      i32.const 0; call caller; i32.const 256; call payment; i32.const ${asset}; i32.ne; if; unreachable; end
      i32.const 0; i32.const 256; i64.load; call credit
    end_func
    func move export
      i32.const 136; call debit; call credit
    end_func
    func withdraw export
      i32.const 256; call debit; i64.store
      i32.const 0; i32.const ${asset}; i32.const 256; call transfer; if; unreachable; end
    end_func
    func touch export local i32
      i32.const 128; i32.const 1; call input; drop
      i32.const 64; call now; i64.store; i32.const 320; i32.const 1; i32.store8; i32.const 320; i32.const 64; call put
      block; loop
        local.get 0; i32.const 128; i32.load8_u; i32.ge_u; br_if 1
        i32.const 320; local.get 0; i32.const 1; i32.add; local.tee 0; i32.store8
        i32.const 320; i32.const 64; call get; br 0
      end; end
    end_func
    func timer export
      i64.const 1; i32.const 50000; call setTimer; drop
    end_func`);

/** The input of `withdraw`, or with a payee that of `move`. */
export function bankInput(amount: bigint | number, to?: AccountId): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, BigInt(amount), true);
  return to === undefined ? bytes : concatBytes([bytes, fromHex(to)]);
}
