/** Generated from guest/vault.as by test/regenerate_listings.ts. Do not edit. */

export const listing: string = `
import transfer; import sha256; import put; import payment; import output; import mulDiv; import input; import get; import caller
import balance; import abort
global g0 i32 mut 0
global g1 i32 mut 35420
global g2 i32 mut 0
data 1036
 more 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 50 0 0 0 u"the call's memory is full" 0 0 0 0 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 38 0 0
 more 0 u"an assertion failed" 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 32 0 0 0 u"a writer is full" 0 0 0 0 0 0 0 0 0 0 0 0 76 0 0
 more 0 0 0 0 0 0 0 0 0 2 0 0 0 56 0 0 0 u"this method takes no payment" 0 0 0 0 204 1 0 0 0 0 0 0 0 0 0 0 2 0 0 0 180 1 0 0
 more u"init(asset: asset)" 10 0 u"deposit() -> (shares: u128)" 10 0 u"move(to: account, shares: u128)" 10 0
 more u"withdraw(shares: u128) -> (paid: amount)" 10 0 u"sharesOf(owner: account) -> (shares: u128, worth: amount)" 10 0
 more u"totals() -> (shares: u128, held: amount)" 0 0 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 44 0 0 0 u"the input is too short" 28
 more 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 10 0 0 0 u"vault" 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 38 0 0 0 u"a cell has 64 bytes" 0 0 0 0 0 0
 more 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 48 0 0 0 u"pay in the vault's asset" 0 0 0 0 0 0 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 44
 more 0 0 0 u"a number is below zero<" 0 0 0 0 0 0 0 0 0 0 2 0 0 0 42 0 0 0 u"a number is too large" 0 0 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0
 more 0 52 0 0 0 u"pay for at least one share" 0 0 0 0 0 0 0 0 28 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 12 0 0 0 u"sharesl" 0 0 0 0 0 0 0 0 0 0
 more 2 0 0 0 82 0 0 0 u"name from 1 share up to all that you have" 0 0 0 0 0 0 0 0 0 0 108 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 82 0 0 0
 more u"these shares are worth less than one unit" 0 0 0 0 0 0 0 0 0 0 156 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 136 0 0 0
 more u"the program has too little, or the payee has no account in the asset" 0 0 0 0
func f11
 global.get 1; i32.const 2652; i32.lt_s; if; i32.const 35440; call f44; unreachable; end; end_func
func f12 param i32 i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; local.get 0; i32.eqz; if
 global.get 1; local.get 1; i32.store; local.get 1; call f43; end; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f13 param i64 i64 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 16
 i32.const 5; call f16; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4; local.get 2; local.get 0; i64.store
 global.get 1; local.get 2; i32.store 4; local.get 2; local.get 1; i64.store 8; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 2; end_func
func f14 param i32 i32 result i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1; i32.store 8; local.get 0; local.get 1; i64.load
 call f45; local.set 0; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1
 i64.load 8; call f45; global.get 1; i32.const 12; i32.add; global.set 1; end_func
func f15 result i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; i32.const 0; i32.store
 i32.const 64; call f25; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f16 param i32 i32 result i32 local i32
 i32.const 1048576; local.get 0; local.get 0; i32.const 1048576; i32.ge_u; select; i32.const 16; i32.add; call f28; i32.const 16
 i32.add; local.tee 2; i32.const 8; i32.sub; local.get 1; i32.store; local.get 2; i32.const 4; i32.sub; local.get 0; i32.store
 local.get 2; end_func
func f17 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; call f41; local.set 0; global.get 1
 local.get 0; i32.store 4; global.get 1; local.get 0; i32.load 4; local.tee 0; i32.store; local.get 0; call f26; i32.const 1264
 call f12; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f18 param i32 i32 result i32 local i64 i64
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store; local.get 0; i64.load; global.get 1; local.get 1; i32.store; local.get 1; i64.load
 i64.add; local.set 2; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; global.get 1; local.get 1; i32.store; local.get 1
 i64.load 8; i64.add; local.set 3; global.get 1; local.get 0; i32.store; global.get 1; local.get 2; local.get 3; local.get 2
 local.get 0; i64.load; i64.lt_u; i64.extend_i32_u; i64.add; call f13; local.tee 1; i32.store 4; global.get 1; local.get 1; i32.store
 global.get 1; local.get 0; i32.store 8; local.get 1; local.get 0; call f49; i32.const 2112; call f12; global.get 1; i32.const 12
 i32.add; global.set 1; local.get 1; end_func
func f19 param i32 result i32 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; call f50; global.get 1; local.get 0; i32.store; local.get 0; call f50; call f13; global.get 1; i32.const 4; i32.add
 global.set 1; end_func
func f20 param i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.load; global.get 1; local.get 0; i32.store; local.get 0; i32.load 4; call output; global.get 1; i32.const 4; i32.add
 global.set 1; end_func
func f21 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.load 8; local.set 2; global.get 1; local.get 0; i32.store; local.get 1; local.get 2; local.get 0; i32.load 4; i32.sub
 i32.le_u; i32.const 1200; call f12; global.get 1; local.get 0; i32.store; global.get 1; local.get 0; i32.store 4; local.get 0
 local.get 0; i32.load 4; local.get 1; i32.add; i32.store 4; global.get 1; local.get 0; i32.store; local.get 0; i32.load; global.get 1
 local.get 0; i32.store; local.get 0; i32.load 4; i32.add; local.get 1; i32.sub; global.get 1; i32.const 8; i32.add; global.set 1
 end_func
func f22 result i32 local i32
 i32.const 4096; call f28; local.tee 0; local.get 0; i32.const 4096; call input; call f36; end_func
func f23 param i32 result i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; i32.const 64; call f28; local.set 1
 global.get 1; local.get 0; i32.store; local.get 0; local.get 1; call get; local.get 1; i32.const 64; call f36; global.get 1
 i32.const 4; i32.add; global.set 1; end_func
func f24 param i32 i32 result i32 local i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; i32.const 20
 i32.sub; i32.load 16; i32.const 1; i32.shr_u; call f21; local.set 3; loop; global.get 1; local.get 1; i32.store; local.get 2
 local.get 1; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; i32.lt_s; if; global.get 1; local.get 1; i32.store 8
 local.get 2; local.get 3; i32.add; local.get 1; local.get 2; i32.const 1; i32.shl; i32.add; i32.load16_u; i32.store8; local.get 2
 i32.const 1; i32.add; local.set 2; br 1; end; end; global.get 1; i32.const 12; i32.add; global.set 1; local.get 0; end_func
func f25 param i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 12
 i32.const 6; call f16; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; local.get 1; local.get 0; i32.store 8
 global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 1
 i32.const 0; i32.store 4; global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 64; local.get 0; local.get 0; i32.const 64
 i32.le_s; select; call f28; i32.store; global.get 1; i32.const 8; i32.add; global.set 1; local.get 1; end_func
func f26 param i32 result i32 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i64.load; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; i64.or; i64.eqz; global.get 1; i32.const 4
 i32.add; global.set 1; end_func
func f27 param i32 i32 result i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 1; local.get 0; i32.load 4; i32.le_u; i32.const 1808; call f12; global.get 1; local.get 0; i32.store; global.get 1
 local.get 0; i32.store 4; local.get 0; local.get 0; i32.load 4; local.get 1; i32.sub; i32.store 4; global.get 1; local.get 0; i32.store
 global.get 1; local.get 0; i32.store 4; local.get 0; local.get 0; i32.load; local.get 1; i32.add; i32.store; global.get 1; local.get 0
 i32.store; local.get 0; i32.load; local.get 1; i32.sub; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f28 param i32 result i32 local i32
 global.get 0; i32.const 19; i32.add; i32.const -16; i32.and; local.tee 1; local.get 0; i32.add; i32.const 1048576; i32.gt_u
 local.get 0; i32.const 1048576; i32.gt_u; i32.or; if; i32.const 1056; call f44; end; local.get 1; i32.const 4; i32.sub; local.get 0
 i32.store; local.get 0; local.get 1; i32.add; global.set 0; local.get 1; end_func
func f29 result i32 local i32 i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; call f42; local.set 1; global.get 1; local.get 1; i32.store; local.get 1; call f23; local.tee 1; i32.store 4
 global.get 1; local.get 1; i32.store 8; global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0
 i32.store; global.get 1; local.get 1; i32.store; global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0
 i32.store; global.get 1; local.get 1; i32.store; local.get 1; i32.const 1; call f27; i32.load8_u; global.get 1; i32.const 4; i32.add
 global.set 1; global.get 1; i32.const 4; i32.add; global.set 1; global.get 1; local.get 1; i32.store 8; local.get 1; call f51
 local.set 0; global.get 1; local.get 1; i32.store 8; local.get 1; call f19; local.set 1; global.get 1; local.get 1; i32.store
 i32.const 0; i32.ne; local.get 0; local.get 1; call f40; global.get 1; i32.const 12; i32.add; global.set 1; end_func
func f30 param i32 i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 1; i32.store
 local.get 1; i32.load 4; i32.const 64; i32.le_s; i32.const 1904; call f12; global.get 1; local.get 0; i32.store 4; global.get 1
 local.get 1; i32.store; local.get 0; local.get 1; i32.load; call put; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f31 param i32 result i32 local i32 i32
 global.get 1; i32.const 20; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 20; memory.fill; call f15
 local.set 1; global.get 1; local.get 1; i32.store 12; global.get 1; local.get 0; i32.store 16; global.get 1; i32.const 8; i32.sub
 global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 1; i32.store; local.get 1; i32.const 32; call f21
 global.get 1; local.get 0; i32.store 4; local.get 0; i32.const 32; memory.copy; global.get 1; i32.const 8; i32.add; global.set 1
 global.get 1; local.get 1; i32.store 4; global.get 1; i32.const 2256; i32.store 8; local.get 1; i32.const 2256; call f24; local.set 0
 global.get 1; local.get 0; i32.store; global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store
 global.get 1; i32.const 0; i32.store 8; global.get 1; call f38; local.tee 1; i32.store; global.get 1; local.get 0; i32.store 4
 local.get 0; i32.load; global.get 1; local.get 0; i32.store 4; local.get 0; i32.load 4; global.get 1; local.get 1; i32.store 8
 local.get 1; call sha256; global.get 1; i32.const 12; i32.add; global.set 1; global.get 1; i32.const 20; i32.add; global.set 1
 local.get 1; end_func
func f32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; call f38; local.tee 0
 i32.store; global.get 1; local.get 0; i32.store 4; local.get 0; call caller; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 0; end_func
func f33 param i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.const 0; call f13; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; call balance
 global.get 1; i32.const 8; i32.add; global.set 1; local.get 1; end_func
func f34 param i32 i32 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 4; call f21; local.get 1; i32.store; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; end_func
func f35 param i32 i32 result i32 local i64 i64 i64
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; call f49; i32.const 2048; call f12; global.get 1; local.get 0
 i32.store; local.get 0; i64.load; global.get 1; local.get 1; i32.store; local.get 1; i64.load; i64.sub; global.get 1; local.get 0
 i32.store; local.get 0; i64.load 8; global.get 1; local.get 1; i32.store; local.get 1; i64.load 8; i64.sub; global.get 1; local.get 0
 i32.store; local.get 0; i64.load; global.get 1; local.get 1; i32.store; local.get 1; i64.load; i64.lt_u; i64.extend_i32_u; i64.sub
 call f13; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f36 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 8
 i32.const 7; call f16; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4; local.get 2; local.get 0; i32.store
 global.get 1; local.get 2; i32.store 4; local.get 2; local.get 1; i32.store 4; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 2; end_func
func f37 param i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; call f38; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 0
 i32.store 8; local.get 1; local.get 0; i32.const 32; call f27; i32.const 32; memory.copy; global.get 1; i32.const 12; i32.add
 global.set 1; local.get 1; end_func
func f38 result i32 local i32 i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 32
 i32.const 9; call f16; local.tee 0; i32.store; global.get 1; global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 4; i32.sub
 global.set 1; call f11; global.get 1; i32.const 0; i32.store; local.get 0; i32.eqz; if; global.get 1; i32.const 0; i32.const 0
 call f16; local.tee 0; i32.store; end; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; i32.store; global.get 1
 local.get 0; i32.store 4; local.get 0; i64.const 0; i64.store; global.get 1; local.get 0; i32.store 4; local.get 0; i64.const 0
 i64.store 8; global.get 1; local.get 0; i32.store 4; local.get 0; i64.const 0; i64.store 16; global.get 1; local.get 0; i32.store 4
 local.get 0; i64.const 0; i64.store 24; global.get 1; i32.const 8; i32.add; global.set 1; local.get 0; end_func
func f39 param i32 local i32 i32
 global.get 1; i32.const 24; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 24; memory.fill; call f42
 local.set 1; global.get 1; local.get 1; i32.store; call f15; local.set 2; global.get 1; local.get 2; i32.store 20; global.get 1
 i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 2; i32.store; global.get 1
 i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 2; i32.store; local.get 2
 i32.const 1; call f21; i32.const 1; i32.store8; global.get 1; i32.const 4; i32.add; global.set 1; global.get 1; i32.const 4; i32.add
 global.set 1; global.get 1; local.get 2; i32.store 16; global.get 1; local.get 0; i32.store 20; local.get 2; local.get 0; i32.load 4
 call f34; local.set 2; global.get 1; local.get 2; i32.store 8; global.get 1; local.get 0; i32.store 16; global.get 1; local.get 0
 i32.load 8; local.tee 0; i32.store 12; local.get 2; local.get 0; call f14; local.set 0; global.get 1; local.get 0; i32.store 4
 local.get 1; local.get 0; call f30; global.get 1; i32.const 24; i32.add; global.set 1; end_func
func f40 param i32 i32 i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i32.const 12; i32.const 8; call f16; local.tee 3; i32.store; global.get 1; local.get 3; i32.store 4
 local.get 3; local.get 0; i32.store8; global.get 1; local.get 3; i32.store 4; local.get 3; local.get 1; i32.store 4; global.get 1
 local.get 3; i32.store 4; global.get 1; local.get 2; i32.store 8; local.get 3; local.get 2; i32.store 8; global.get 1; i32.const 12
 i32.add; global.set 1; local.get 3; end_func
func f41 result i32 local i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i64.const 0; i64.const 0; call f13; local.tee 0; i32.store; global.get 1; local.get 0; i32.store 8
 local.get 0; call payment; global.get 1; local.get 0; i32.store 4; local.get 0; call f52; global.get 1; i32.const 12; i32.add
 global.set 1; end_func
func f42 result i32 local i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; i32.const 32; call f25; local.set 0; global.get 1; local.get 0; i32.store 8; global.get 1; i32.const 1872; i32.store 12
 local.get 0; i32.const 1872; call f24; local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; i32.load; i32.const 32
 call f36; local.set 0; global.get 1; local.get 0; i32.store; local.get 0; call f37; global.get 1; i32.const 16; i32.add; global.set 1
 end_func
func f43 param i32 local i32 i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; global.get 1; local.get 0; i32.store 8; local.get 0; i32.const 20; i32.sub; i32.load 16; i32.const 1
 i32.shr_u; call f25; local.set 1; global.get 1; local.get 1; i32.store; global.get 1; local.get 0; i32.store 4; local.get 1
 local.get 0; call f24; local.tee 0; i32.store 12; global.get 1; local.get 0; i32.store; local.get 0; i32.load; global.get 1
 local.get 0; i32.store; i32.const 256; local.get 0; i32.load 4; local.tee 0; local.get 0; i32.const 256; i32.ge_s; select; call abort
 unreachable; end_func
func f44 param i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0
 i32.store 4; global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1
 i32.const 8; i32.add; global.set 1; global.get 1; local.get 0; i32.const 1136; local.get 0; select; local.tee 0; i32.store; local.get 0
 call f43; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f45 param i32 i64 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 8; call f21; local.get 1; i64.store; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; end_func
func f46 param i32 i32 result i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 1; i32.store 12; local.get 0; local.get 1; i32.load
 call f34; local.set 0; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 8; global.get 1; local.get 1
 i32.load 4; local.tee 1; i32.store 4; local.get 0; local.get 1; call f14; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func f47 param i32 i32 i32 result i32 local i32
 global.get 1; i32.const 20; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 20; memory.fill; global.get 1
 i64.const 0; i64.const 0; call f13; local.tee 3; i32.store; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1
 i32.store 8; global.get 1; local.get 2; i32.store 12; global.get 1; local.get 3; i32.store 16; local.get 0; local.get 1; local.get 2
 local.get 3; call mulDiv; i32.const 1; i32.eq; i32.const 2112; call f12; global.get 1; i32.const 20; i32.add; global.set 1; local.get 3
 end_func
func f48 param i32 i32 result i32 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i64.load 8; global.get 1; local.get 1; i32.store; local.get 1; i64.load 8; i64.eq; if i32; global.get 1; local.get 0
 i32.store; local.get 0; i64.load; global.get 1; local.get 1; i32.store; local.get 1; i64.load; i64.lt_u; else; global.get 1
 local.get 0; i32.store; local.get 0; i64.load 8; global.get 1; local.get 1; i32.store; local.get 1; i64.load 8; i64.lt_u; end
 global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f49 param i32 i32 result i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; call f48; i32.eqz; global.get 1; i32.const 8; i32.add; global.set 1
 end_func
func f50 param i32 result i64 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 8; call f27; i64.load; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f51 param i32 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 4; call f27; i32.load; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f52 param i32 i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i32.const 8; i32.const 4; call f16; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4
 local.get 2; local.get 0; i32.store; global.get 1; local.get 2; i32.store 4; global.get 1; local.get 1; i32.store 8; local.get 2
 local.get 1; i32.store 4; global.get 1; i32.const 12; i32.add; global.set 1; local.get 2; end_func
func f53 param i32 local i32 i32 i32 i32
 global.get 1; i32.const 32; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 32; memory.fill; global.get 1
 call f32; local.set 3; global.get 1; local.get 3; i32.store; local.get 3; call f31; local.tee 3; i32.store 4; global.get 1
 global.get 1; local.get 3; i32.store 8; local.get 3; call f23; local.set 2; global.get 1; local.get 2; i32.store; local.get 2; call f19
 local.tee 2; i32.store 12; global.get 1; local.get 0; i32.store; local.get 0; call f26; i32.eqz; if; global.get 1; local.get 0
 i32.store; global.get 1; local.get 2; i32.store 8; global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1
 i64.const 0; i64.store; global.get 1; local.get 2; i32.store; global.get 1; local.get 0; i32.store 4; local.get 2; local.get 0
 call f48; i32.eqz; local.set 1; global.get 1; i32.const 8; i32.add; global.set 1; end; local.get 1; i32.const 2288; call f12
 global.get 1; local.get 3; i32.store; call f15; local.set 1; global.get 1; local.get 1; i32.store 16; global.get 1; local.get 2
 i32.store 24; global.get 1; local.get 0; i32.store 28; local.get 2; local.get 0; call f35; local.set 0; global.get 1; local.get 0
 i32.store 20; local.get 1; local.get 0; call f14; local.set 0; global.get 1; local.get 0; i32.store 8; local.get 3; local.get 0
 call f30; global.get 1; i32.const 32; i32.add; global.set 1; end_func
func f54 param i32 i32 local i32 i32
 global.get 1; i32.const 36; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 36; memory.fill; global.get 1
 local.get 0; i32.store; global.get 1; local.get 0; call f31; local.tee 0; i32.store 4; global.get 1; local.get 0; i32.store; call f15
 local.set 2; global.get 1; local.get 2; i32.store 12; global.get 1; local.get 0; i32.store 32; local.get 0; call f23; local.set 3
 global.get 1; local.get 3; i32.store 28; local.get 3; call f19; local.set 3; global.get 1; local.get 3; i32.store 20; global.get 1
 local.get 1; i32.store 24; local.get 3; local.get 1; call f18; local.set 1; global.get 1; local.get 1; i32.store 16; local.get 2
 local.get 1; call f14; local.set 1; global.get 1; local.get 1; i32.store 8; local.get 0; local.get 1; call f30; global.get 1
 i32.const 36; i32.add; global.set 1; end_func
func f55 param i32 i32 result i32 local i32 i32 i32
 global.get 1; i32.const 28; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 28; memory.fill; global.get 1
 local.get 0; i32.store 4; local.get 0; i32.load 4; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 0; i32.store 24
 local.get 0; i32.load 4; call f33; local.set 3; global.get 1; local.get 3; i32.store 16; i64.const 1; i64.const 0; call f13
 local.set 4; global.get 1; local.get 4; i32.store 20; local.get 3; local.get 4; call f18; local.set 3; global.get 1; local.get 3
 i32.store 8; global.get 1; local.get 0; i32.store 24; global.get 1; local.get 0; i32.load 8; local.tee 0; i32.store 16
 i64.const 1000000; i64.const 0; call f13; local.set 4; global.get 1; local.get 4; i32.store 20; local.get 0; local.get 4; call f18
 local.set 0; global.get 1; local.get 0; i32.store 12; local.get 1; local.get 3; local.get 0; call f47; local.set 0; global.get 1
 local.get 0; i32.store; local.get 0; call f52; global.get 1; i32.const 28; i32.add; global.set 1; end_func
func _start export
 global.get 2; if; return; end; i32.const 1; global.set 2; i32.const 35420; global.set 0; end_func
func withdraw export local i32 i32 i32 i32
 global.get 1; i32.const 32; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 32; memory.fill; call f17
 global.get 1; call f29; local.tee 0; i32.store; global.get 1; call f22; local.set 2; global.get 1; local.get 2; i32.store 4
 local.get 2; call f19; local.tee 1; i32.store 8; global.get 1; local.get 1; i32.store 4; local.get 1; call f53; global.get 1
 local.get 0; i32.store 4; global.get 1; local.get 1; i32.store 12; global.get 1; local.get 0; local.get 1; call f55; local.tee 2
 i32.store 16; global.get 1; local.get 2; i32.store 12; global.get 1; local.get 2; i32.load 4; local.tee 3; i32.store 4; local.get 3
 call f26; i32.eqz; i32.const 2400; call f12; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 0; i32.store 28
 global.get 1; local.get 0; i32.load 8; local.tee 3; i32.store 20; global.get 1; local.get 1; i32.store 24; local.get 3; local.get 1
 call f35; local.set 1; global.get 1; local.get 1; i32.store 12; local.get 0; local.get 1; i32.store 8; global.get 1; local.get 0
 i32.store 4; local.get 0; call f39; call f32; local.set 0; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 2
 i32.store 12; global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1
 local.get 0; i32.store; global.get 1; local.get 2; i32.store 4; global.get 1; i32.const 12; i32.sub; global.set 1; call f11
 global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0; i32.store 8; global.get 1; local.get 0; i32.store; global.get 1
 local.get 2; i32.store 4; local.get 2; i32.load; local.set 1; global.get 1; local.get 2; i32.store 4; global.get 1; local.get 2
 i32.load 4; local.tee 3; i32.store 8; local.get 0; local.get 1; local.get 3; call transfer; global.get 1; i32.const 12; i32.add
 global.set 1; i32.eqz; i32.const 2512; call f12; global.get 1; i32.const 8; i32.add; global.set 1; call f15; local.set 0; global.get 1
 local.get 0; i32.store 12; global.get 1; local.get 2; i32.store 20; local.get 0; local.get 2; call f46; local.set 0; global.get 1
 local.get 0; i32.store 4; local.get 0; call f20; global.get 1; i32.const 32; i32.add; global.set 1; end_func
func totals export local i32 i32 i32
 global.get 1; i32.const 32; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 32; memory.fill; call f17
 global.get 1; call f29; local.tee 1; i32.store; call f15; local.set 0; global.get 1; local.get 0; i32.store 20; global.get 1
 local.get 1; i32.store 28; global.get 1; local.get 1; i32.load 8; local.tee 2; i32.store 24; local.get 0; local.get 2; call f14
 local.set 0; global.get 1; local.get 0; i32.store 16; global.get 1; local.get 1; i32.store 20; local.get 0; local.get 1; i32.load 4
 call f34; local.set 0; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 1; i32.store 16; local.get 1; i32.load 4
 call f33; local.set 1; global.get 1; local.get 1; i32.store 12; local.get 0; local.get 1; call f14; local.set 0; global.get 1
 local.get 0; i32.store 4; local.get 0; call f20; global.get 1; i32.const 32; i32.add; global.set 1; end_func
func sharesOf export local i32 i32 i32
 global.get 1; i32.const 24; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 24; memory.fill; call f17
 global.get 1; call f22; local.set 1; global.get 1; local.get 1; i32.store 12; local.get 1; call f37; local.set 1; global.get 1
 local.get 1; i32.store 8; local.get 1; call f31; local.set 1; global.get 1; local.get 1; i32.store 4; local.get 1; call f23
 local.set 1; global.get 1; local.get 1; i32.store; local.get 1; call f19; local.tee 1; i32.store 16; call f15; local.set 0
 global.get 1; local.get 0; i32.store 12; global.get 1; local.get 1; i32.store 20; local.get 0; local.get 1; call f14; local.set 0
 global.get 1; local.get 0; i32.store 4; call f29; local.set 2; global.get 1; local.get 2; i32.store 12; global.get 1; local.get 1
 i32.store 20; local.get 2; local.get 1; call f55; local.set 1; global.get 1; local.get 1; i32.store 8; local.get 0; local.get 1
 call f46; local.set 0; global.get 1; local.get 0; i32.store; local.get 0; call f20; global.get 1; i32.const 24; i32.add; global.set 1
 end_func
func move export local i32 i32
 global.get 1; i32.const 20; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 20; memory.fill; call f17
 global.get 1; call f22; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 1; call f37
 local.tee 0; i32.store 8; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 1; call f19; local.tee 1; i32.store 12
 global.get 1; local.get 1; i32.store 4; local.get 1; call f53; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1
 i32.store 16; local.get 0; local.get 1; call f54; global.get 1; i32.const 20; i32.add; global.set 1; end_func
func init export local i32 i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; call f17; global.get 1; call f22; local.tee 0; i32.store; global.get 1; local.get 0; i32.store 4; local.get 0; i32.load 4
 i32.const 0; i32.gt_s; if; global.get 1; local.get 0; i32.store 12; local.get 0; call f51; local.set 0; i64.const 0; i64.const 0
 call f13; local.set 1; global.get 1; local.get 1; i32.store 8; i32.const 1; local.get 0; local.get 1; call f40; local.set 0
 global.get 1; local.get 0; i32.store 4; local.get 0; call f39; end; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func describe export local i32
 call f17; global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; i32.const 1344; i32.store 12; i32.const 1340; i32.load; i32.const 1; i32.shr_u; call f25; local.set 0
 global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 1344; i32.store 8; local.get 0; i32.const 1344; call f24; local.set 0
 global.get 1; local.get 0; i32.store; local.get 0; call f20; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func deposit export local i32 i32 i32 i32 i32 i32 i32
 global.get 1; i32.const 40; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 40; memory.fill; global.get 1
 call f29; local.tee 0; i32.store; global.get 1; call f41; local.tee 1; i32.store 4; global.get 1; local.get 0; i32.store 8; local.get 0
 i32.load8_u; if i32; global.get 1; local.get 1; i32.store 8; local.get 1; i32.load; global.get 1; local.get 0; i32.store 8; local.get 0
 i32.load 4; i32.eq; else; i32.const 1; end; i32.const 1968; call f12; global.get 1; global.get 1; local.get 1; i32.store 16
 local.get 1; i32.load; call f33; local.set 3; global.get 1; local.get 3; i32.store 8; global.get 1; local.get 1; i32.store 16
 global.get 1; local.get 1; i32.load 4; local.tee 4; i32.store 12; local.get 3; local.get 4; call f35; local.tee 2; i32.store 20
 global.get 1; local.get 1; i32.store 24; global.get 1; local.get 1; i32.load 4; local.tee 3; i32.store 8; global.get 1; global.get 1
 local.get 0; i32.store 32; global.get 1; local.get 0; i32.load 8; local.tee 5; i32.store 24; i64.const 1000000; i64.const 0; call f13
 local.set 6; global.get 1; local.get 6; i32.store 28; local.get 5; local.get 6; call f18; local.set 5; global.get 1; local.get 5
 i32.store 12; global.get 1; local.get 2; i32.store 24; i64.const 1; i64.const 0; call f13; local.set 6; global.get 1; local.get 6
 i32.store 28; local.get 2; local.get 6; call f18; local.set 2; global.get 1; local.get 2; i32.store 16; local.get 3; local.get 5
 local.get 2; call f47; local.tee 2; i32.store 36; global.get 1; local.get 2; i32.store 8; local.get 2; call f26; i32.eqz
 i32.const 2176; call f12; call f32; local.set 3; global.get 1; local.get 3; i32.store 8; global.get 1; local.get 2; i32.store 12
 local.get 3; local.get 2; call f54; global.get 1; local.get 1; i32.store 16; local.get 1; i32.load; local.set 1; global.get 1
 local.get 0; i32.store 28; global.get 1; local.get 0; i32.load 8; local.tee 0; i32.store 16; global.get 1; local.get 2; i32.store 24
 local.get 0; local.get 2; call f18; local.set 0; global.get 1; local.get 0; i32.store 12; i32.const 1; local.get 1; local.get 0
 call f40; local.set 0; global.get 1; local.get 0; i32.store 8; local.get 0; call f39; call f15; local.set 0; global.get 1; local.get 0
 i32.store 12; global.get 1; local.get 2; i32.store 16; local.get 0; local.get 2; call f14; local.set 0; global.get 1; local.get 0
 i32.store 8; local.get 0; call f20; global.get 1; i32.const 40; i32.add; global.set 1; end_func
`;
