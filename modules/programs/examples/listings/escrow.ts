/** Generated from guest/escrow.as by test/regenerate_listings.ts. Do not edit. */

export const listing: string = `
import now; import setTimer; import transfer; import put; import payment; import output; import input; import get; import delete
import caller; import abort
global g0 i32 mut 0
global g1 i32 mut 35452
global g2 i32 mut 0
data 1036
 more 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 50 0 0 0 u"the call's memory is full" 0 0 0 0 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 38 0 0
 more 0 u"an assertion failed" 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 32 0 0 0 u"a writer is full" 0 0 0 0 0 0 0 0 0 0 0 0 76 0 0
 more 0 0 0 0 0 0 0 0 0 2 0 0 0 56 0 0 0 u"this method takes no payment" 0 0 0 0 124 1 0 0 0 0 0 0 0 0 0 0 2 0 0 0 108 1 0 0
 more u"init(seller: account, arbiter: account, deadline: time)" 10 0 u"release()" 10 0 u"refund()" 10 0
 more u"status() -> (isOpen: bool, held: amount, deadline: time, buyer: account, seller: account, arbiter: a" u"ccount)," 0 0 0 0 0 0 0
 more 0 0 0 2 0 0 0 14 0 0 0 u"parties" 0 0 0 0 0 0 0 0 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 44 0 0 0 u"the input is too short<"
 more 0 0 0 0 0 0 0 0 0 0 2 0 0 0 38 0 0 0 u"a cell has 64 bytes" 0 0 0 0 0 0 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 46 0 0 0
 more u"the deadline has passed" 0 0 0 0 0 0 0 0 0 0 0 0 0 0 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 60 0 0 0 u"pay what the escrow shall hold"
 more 28 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 10 0 0 0 u"terms" 0 0 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 56 0 0 0 u"the timer cannot be paid for" 0
 more 0 0 0 156 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 126 0 0 0 u"only the buyer, or the arbiter before the deadline, may release" 0 0 0 0 0 0 0
 more 0 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 40 0 0 0 u"the escrow is closed" 0 0 0 0 156 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 136 0 0
 more 0 u"the program has too little, or the payee has no account in the asset" 0 0 0 0 140 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 122 0 0 0
 more u"only the seller or the arbiter may refund before the deadline" 0 0
func f11
 global.get 1; i32.const 2684; i32.lt_s; if; i32.const 35472; call f37; unreachable; end; end_func
func f12 param i32 i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; local.get 0; i32.eqz; if
 global.get 1; local.get 1; i32.store; local.get 1; call f36; end; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f13 param i32 i32 result i32 local i32
 i32.const 1048576; local.get 0; local.get 0; i32.const 1048576; i32.ge_u; select; i32.const 16; i32.add; call f25; i32.const 16
 i32.add; local.tee 2; i32.const 8; i32.sub; local.get 1; i32.store; local.get 2; i32.const 4; i32.sub; local.get 0; i32.store
 local.get 2; end_func
func f14 param i32 result i32 local i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; i32.const 32; call f19; local.set 1; global.get 1; local.get 1; i32.store 8; global.get 1; local.get 0; i32.store 12
 local.get 1; local.get 0; call f27; local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; i32.load; i32.const 32; call f30
 local.set 0; global.get 1; local.get 0; i32.store; local.get 0; call f16; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func f15 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 32; call f18; global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 32; memory.copy; global.get 1
 i32.const 8; i32.add; global.set 1; local.get 0; end_func
func f16 param i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; call f40; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 0
 i32.store 8; local.get 1; local.get 0; i32.const 32; call f29; i32.const 32; memory.copy; global.get 1; i32.const 12; i32.add
 global.set 1; local.get 1; end_func
func f17 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; call f40; local.tee 0
 i32.store; global.get 1; local.get 0; i32.store 4; local.get 0; call caller; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 0; end_func
func f18 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.load 8; local.set 2; global.get 1; local.get 0; i32.store; local.get 1; local.get 2; local.get 0; i32.load 4; i32.sub
 i32.le_u; i32.const 1200; call f12; global.get 1; local.get 0; i32.store; global.get 1; local.get 0; i32.store 4; local.get 0
 local.get 0; i32.load 4; local.get 1; i32.add; i32.store 4; global.get 1; local.get 0; i32.store; local.get 0; i32.load; global.get 1
 local.get 0; i32.store; local.get 0; i32.load 4; i32.add; local.get 1; i32.sub; global.get 1; i32.const 8; i32.add; global.set 1
 end_func
func f19 param i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 12
 i32.const 6; call f13; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; local.get 1; local.get 0; i32.store 8
 global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 1
 i32.const 0; i32.store 4; global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 64; local.get 0; local.get 0; i32.const 64
 i32.le_s; select; call f25; i32.store; global.get 1; i32.const 8; i32.add; global.set 1; local.get 1; end_func
func f20 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; call f26; local.set 0; global.get 1
 local.get 0; i32.store 4; global.get 1; local.get 0; i32.load 4; local.tee 0; i32.store; local.get 0; call f22; i32.const 1264
 call f12; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f21 param i32 i64 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 8; call f18; local.get 1; i64.store; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; end_func
func f22 param i32 result i32 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i64.load; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; i64.or; i64.eqz; global.get 1; i32.const 4
 i32.add; global.set 1; end_func
func f23 param i32 result i64 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 8; call f29; i64.load; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f24 param i32 i32 result i32 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i64.load; global.get 1; local.get 1; i32.store; local.get 1; i64.load; i64.eq; if i32; global.get 1; local.get 0
 i32.store; local.get 0; i64.load 8; global.get 1; local.get 1; i32.store; local.get 1; i64.load 8; i64.eq; else; i32.const 0; end
 if i32; global.get 1; local.get 0; i32.store; local.get 0; i64.load 16; global.get 1; local.get 1; i32.store; local.get 1; i64.load 16
 i64.eq; else; i32.const 0; end; if i32; global.get 1; local.get 0; i32.store; local.get 0; i64.load 24; global.get 1; local.get 1
 i32.store; local.get 1; i64.load 24; i64.eq; else; i32.const 0; end; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f25 param i32 result i32 local i32
 global.get 0; i32.const 19; i32.add; i32.const -16; i32.and; local.tee 1; local.get 0; i32.add; i32.const 1048576; i32.gt_u
 local.get 0; i32.const 1048576; i32.gt_u; i32.or; if; i32.const 1056; call f37; end; local.get 1; i32.const 4; i32.sub; local.get 0
 i32.store; local.get 0; local.get 1; i32.add; global.set 0; local.get 1; end_func
func f26 result i32 local i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i64.const 0; i64.const 0; call f28; local.tee 0; i32.store; global.get 1; local.get 0; i32.store 8
 local.get 0; call payment; global.get 1; local.get 0; i32.store 4; local.get 0; call f41; global.get 1; i32.const 12; i32.add
 global.set 1; end_func
func f27 param i32 i32 result i32 local i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; i32.const 20
 i32.sub; i32.load 16; i32.const 1; i32.shr_u; call f18; local.set 3; loop; global.get 1; local.get 1; i32.store; local.get 2
 local.get 1; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; i32.lt_s; if; global.get 1; local.get 1; i32.store 8
 local.get 2; local.get 3; i32.add; local.get 1; local.get 2; i32.const 1; i32.shl; i32.add; i32.load16_u; i32.store8; local.get 2
 i32.const 1; i32.add; local.set 2; br 1; end; end; global.get 1; i32.const 12; i32.add; global.set 1; local.get 0; end_func
func f28 param i64 i64 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 16
 i32.const 5; call f13; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4; local.get 2; local.get 0; i64.store
 global.get 1; local.get 2; i32.store 4; local.get 2; local.get 1; i64.store 8; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 2; end_func
func f29 param i32 i32 result i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 1; local.get 0; i32.load 4; i32.le_u; i32.const 1776; call f12; global.get 1; local.get 0; i32.store; global.get 1
 local.get 0; i32.store 4; local.get 0; local.get 0; i32.load 4; local.get 1; i32.sub; i32.store 4; global.get 1; local.get 0; i32.store
 global.get 1; local.get 0; i32.store 4; local.get 0; local.get 0; i32.load; local.get 1; i32.add; i32.store; global.get 1; local.get 0
 i32.store; local.get 0; i32.load; local.get 1; i32.sub; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f30 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 8
 i32.const 7; call f13; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4; local.get 2; local.get 0; i32.store
 global.get 1; local.get 2; i32.store 4; local.get 2; local.get 1; i32.store 4; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 2; end_func
func f31 result i32 local i32 i32 i32 i32 i32 i64
 global.get 1; i32.const 28; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 28; memory.fill; global.get 1
 i32.const 2064; call f14; local.set 1; global.get 1; local.get 1; i32.store; local.get 1; call f35; local.tee 0; i32.store 4
 global.get 1; i32.const 1728; call f14; local.set 2; global.get 1; local.get 2; i32.store; local.get 2; call f35; local.tee 1
 i32.store 8; global.get 1; local.get 0; i32.store 24; local.get 0; call f16; local.set 2; global.get 1; local.get 2; i32.store
 global.get 1; local.get 0; i32.store 24; global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0
 i64.store; global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1
 i32.const 0; i32.store; global.get 1; local.get 0; i32.store; local.get 0; i32.const 4; call f29; i32.load; global.get 1; i32.const 4
 i32.add; global.set 1; global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1
 i32.const 0; i32.store; global.get 1; local.get 0; i32.store; local.get 0; call f23; global.get 1; local.get 0; i32.store; local.get 0
 call f23; call f28; local.set 4; global.get 1; i32.const 4; i32.add; global.set 1; global.get 1; local.get 4; i32.store; local.get 4
 call f41; local.set 3; global.get 1; i32.const 8; i32.add; global.set 1; global.get 1; local.get 3; i32.store 12; global.get 1
 local.get 0; i32.store 24; local.get 0; call f23; local.set 5; global.get 1; local.get 1; i32.store 24; local.get 1; call f16
 local.set 0; global.get 1; local.get 0; i32.store 16; global.get 1; local.get 1; i32.store 24; local.get 1; call f16; local.set 1
 global.get 1; local.get 1; i32.store 20; global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0
 i64.store; global.get 1; i32.const 0; i32.store 8; global.get 1; i32.const 24; i32.const 9; call f13; local.tee 4; i32.store
 global.get 1; local.get 4; i32.store 4; global.get 1; local.get 2; i32.store 8; local.get 4; local.get 2; i32.store; global.get 1
 local.get 4; i32.store 4; global.get 1; local.get 3; i32.store 8; local.get 4; local.get 3; i32.store 4; global.get 1; local.get 4
 i32.store 4; local.get 4; local.get 5; i64.store 8; global.get 1; local.get 4; i32.store 4; global.get 1; local.get 0; i32.store 8
 local.get 4; local.get 0; i32.store 16; global.get 1; local.get 4; i32.store 4; global.get 1; local.get 1; i32.store 8; local.get 4
 local.get 1; i32.store 20; global.get 1; i32.const 12; i32.add; global.set 1; global.get 1; i32.const 28; i32.add; global.set 1
 local.get 4; end_func
func f32 param i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; call delete; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f33 param i32 i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 1; i32.store
 local.get 1; i32.load 4; i32.const 64; i32.le_s; i32.const 1840; call f12; global.get 1; local.get 0; i32.store 4; global.get 1
 local.get 1; i32.store; local.get 0; local.get 1; i32.load; call put; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f34 param i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.load; global.get 1; local.get 0; i32.store; local.get 0; i32.load 4; call output; global.get 1; i32.const 4; i32.add
 global.set 1; end_func
func f35 param i32 result i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; i32.const 64; call f25; local.set 1
 global.get 1; local.get 0; i32.store; local.get 0; local.get 1; call get; local.get 1; i32.const 64; call f30; global.get 1
 i32.const 4; i32.add; global.set 1; end_func
func f36 param i32 local i32 i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; global.get 1; local.get 0; i32.store 8; local.get 0; i32.const 20; i32.sub; i32.load 16; i32.const 1
 i32.shr_u; call f19; local.set 1; global.get 1; local.get 1; i32.store; global.get 1; local.get 0; i32.store 4; local.get 1
 local.get 0; call f27; local.tee 0; i32.store 12; global.get 1; local.get 0; i32.store; local.get 0; i32.load; global.get 1
 local.get 0; i32.store; i32.const 256; local.get 0; i32.load 4; local.tee 0; local.get 0; i32.const 256; i32.ge_s; select; call abort
 unreachable; end_func
func f37 param i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0
 i32.store 4; global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1
 i32.const 8; i32.add; global.set 1; global.get 1; local.get 0; i32.const 1136; local.get 0; select; local.tee 0; i32.store; local.get 0
 call f36; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f38 result i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; i32.const 0; i32.store
 i32.const 64; call f19; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f39 param i32 i32 result i32 local i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 1; i32.store 12; local.get 1; i32.load; local.set 2
 global.get 1; i32.const 4; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 4; call f18; local.get 2; i32.store; global.get 1; i32.const 4; i32.add; global.set 1; global.get 1; local.get 0
 i32.store; global.get 1; local.get 1; i32.store 8; global.get 1; local.get 1; i32.load 4; local.tee 1; i32.store 4; global.get 1
 i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0; i32.store 8
 global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1; i32.store 8; local.get 0; local.get 1; i64.load; call f21
 local.set 0; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; i64.load 8
 call f21; global.get 1; i32.const 12; i32.add; global.set 1; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func f40 result i32 local i32 i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 32
 i32.const 8; call f13; local.tee 0; i32.store; global.get 1; global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 4; i32.sub
 global.set 1; call f11; global.get 1; i32.const 0; i32.store; local.get 0; i32.eqz; if; global.get 1; i32.const 0; i32.const 0
 call f13; local.tee 0; i32.store; end; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; i32.store; global.get 1
 local.get 0; i32.store 4; local.get 0; i64.const 0; i64.store; global.get 1; local.get 0; i32.store 4; local.get 0; i64.const 0
 i64.store 8; global.get 1; local.get 0; i32.store 4; local.get 0; i64.const 0; i64.store 16; global.get 1; local.get 0; i32.store 4
 local.get 0; i64.const 0; i64.store 24; global.get 1; i32.const 8; i32.add; global.set 1; local.get 0; end_func
func f41 param i32 i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i32.const 8; i32.const 4; call f13; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4
 local.get 2; local.get 0; i32.store; global.get 1; local.get 2; i32.store 4; global.get 1; local.get 1; i32.store 8; local.get 2
 local.get 1; i32.store 4; global.get 1; i32.const 12; i32.add; global.set 1; local.get 2; end_func
func refund export local i32 i32 i32 i64
 global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; call f20; global.get 1; call f31; local.tee 1; i32.store; call f17; local.set 0; global.get 1; local.get 0; i32.store 4
 global.get 1; local.get 1; i32.store 12; global.get 1; local.get 1; i32.load 16; local.tee 2; i32.store 8; local.get 0; local.get 2
 call f24; local.tee 0; i32.eqz; if; call f17; local.set 0; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1
 i32.store 12; global.get 1; local.get 1; i32.load 20; local.tee 2; i32.store 8; local.get 0; local.get 2; call f24; local.set 0; end
 local.get 0; if i32; local.get 0; else; call now; global.get 1; local.get 1; i32.store 4; local.get 1; i64.load 8; i64.ge_u; end
 i32.const 2560; call f12; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 1; i32.store 12; global.get 1; local.get 1
 i32.load; local.tee 0; i32.store 8; local.get 1; local.get 0; call f43; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func f43 param i32 i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 0; i32.load 4; local.tee 2; i32.store 4; global.get 1
 local.get 2; i32.load 4; local.tee 2; i32.store; local.get 2; call f22; i32.eqz; i32.const 2336; call f12; global.get 1; local.get 1
 i32.store; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 0; i32.load 4; local.tee 0; i32.store 4; global.get 1
 i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; local.get 1; i32.store; global.get 1
 local.get 0; i32.store 4; global.get 1; i32.const 12; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store
 global.get 1; i32.const 0; i32.store 8; global.get 1; local.get 1; i32.store; global.get 1; local.get 0; i32.store 4; local.get 0
 i32.load; local.set 2; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 0; i32.load 4; local.tee 0; i32.store 8
 local.get 1; local.get 2; local.get 0; call transfer; global.get 1; i32.const 12; i32.add; global.set 1; i32.eqz; i32.const 2400
 call f12; global.get 1; i32.const 8; i32.add; global.set 1; i32.const 2064; call f14; local.set 0; global.get 1; local.get 0; i32.store
 local.get 0; call f32; i32.const 1728; call f14; local.set 0; global.get 1; local.get 0; i32.store; local.get 0; call f32; i64.const 0
 i32.const 0; call setTimer; drop; global.get 1; i32.const 12; i32.add; global.set 1; end_func
func _start export
 global.get 2; if; return; end; i32.const 1; global.set 2; i32.const 35452; global.set 0; end_func
func status export local i32 i32 i32 i32 i32 i64
 global.get 1; i32.const 40; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 40; memory.fill; call f20
 global.get 1; call f31; local.tee 1; i32.store; global.get 1; i32.const 128; call f19; local.set 3; global.get 1; local.get 3
 i32.store 16; global.get 1; local.get 1; i32.store 32; global.get 1; local.get 1; i32.load 4; local.tee 0; i32.store 28; global.get 1
 local.get 0; i32.load 4; local.tee 4; i32.store 20; i64.const 0; i64.const 0; call f28; local.set 0; global.get 1; local.get 0
 i32.store 24; global.get 1; i32.const 8; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1
 local.get 0; i32.store; global.get 1; local.get 4; i32.store 4; global.get 1; i32.const 4; i32.sub; global.set 1; call f11
 global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; global.get 1; local.get 4
 i32.store; local.get 4; i64.load 8; i64.eq; if i32; global.get 1; local.get 0; i32.store; local.get 0; i64.load; global.get 1
 local.get 4; i32.store; local.get 4; i64.load; i64.lt_u; else; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8
 global.get 1; local.get 4; i32.store; local.get 4; i64.load 8; i64.lt_u; end; local.set 0; global.get 1; i32.const 4; i32.add
 global.set 1; global.get 1; i32.const 8; i32.add; global.set 1; global.get 1; i32.const 4; i32.sub; global.set 1; call f11
 global.get 1; i32.const 0; i32.store; global.get 1; local.get 3; i32.store; global.get 1; i32.const 4; i32.sub; global.set 1; call f11
 global.get 1; i32.const 0; i32.store; global.get 1; local.get 3; i32.store; local.get 3; i32.const 1; call f18; local.get 0
 i32.const 0; i32.ne; i32.store8; global.get 1; i32.const 4; i32.add; global.set 1; global.get 1; i32.const 4; i32.add; global.set 1
 global.get 1; local.get 3; i32.store 8; global.get 1; local.get 1; i32.store 16; global.get 1; local.get 1; i32.load 4; local.tee 0
 i32.store 12; local.get 3; local.get 0; call f39; local.set 0; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1
 i32.store 8; local.get 0; local.get 1; i64.load 8; call f21; local.tee 0; i32.store 36; global.get 1; local.get 0; i32.store 24
 global.get 1; local.get 1; i32.store 32; global.get 1; local.get 1; i32.load; local.tee 2; i32.store 28; local.get 0; local.get 2
 call f15; local.set 0; global.get 1; local.get 0; i32.store 16; global.get 1; local.get 1; i32.store 24; global.get 1; local.get 1
 i32.load 16; local.tee 2; i32.store 20; local.get 0; local.get 2; call f15; local.set 0; global.get 1; local.get 0; i32.store 8
 global.get 1; local.get 1; i32.store 16; global.get 1; local.get 1; i32.load 20; local.tee 1; i32.store 12; local.get 0; local.get 1
 call f15; local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; call f34; global.get 1; i32.const 40; i32.add; global.set 1
 end_func
func release export local i32 i32 i32 i64
 global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; call f20; global.get 1; call f31; local.tee 1; i32.store; call f17; local.set 0; global.get 1; local.get 0; i32.store 4
 global.get 1; local.get 1; i32.store 12; global.get 1; local.get 1; i32.load 20; local.tee 2; i32.store 8; local.get 0; local.get 2
 call f24; local.tee 0; if; call now; global.get 1; local.get 1; i32.store 4; local.get 1; i64.load 8; i64.lt_u; local.set 0; end
 global.get 1; local.get 1; i32.store 12; global.get 1; local.get 1; i32.load 4; local.tee 2; i32.store 8; global.get 1; local.get 2
 i32.load 4; local.tee 2; i32.store 4; i32.const 1; local.get 0; local.get 2; call f22; if i32; i32.const 1; else; call f17; local.set 0
 global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1; i32.store 12; global.get 1; local.get 1; i32.load; local.tee 2
 i32.store 8; local.get 0; local.get 2; call f24; end; select; i32.const 2176; call f12; global.get 1; local.get 1; i32.store 4
 global.get 1; local.get 1; i32.store 12; global.get 1; local.get 1; i32.load 16; local.tee 0; i32.store 8; local.get 1; local.get 0
 call f43; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func onTimer export
 call refund; end_func
func init export local i32 i32 i32 i32 i64
 global.get 1; i32.const 32; i32.sub; global.set 1; call f11; global.get 1; i32.const 0; i32.const 32; memory.fill; global.get 1
 i32.const 4096; call f25; local.tee 0; local.get 0; i32.const 4096; call input; call f30; local.tee 0; i32.store; i32.const 1728
 call f14; local.set 1; global.get 1; local.get 1; i32.store 4; call f38; local.set 2; global.get 1; local.get 2; i32.store 20
 global.get 1; local.get 0; i32.store 28; local.get 0; call f16; local.set 3; global.get 1; local.get 3; i32.store 24; local.get 2
 local.get 3; call f15; local.set 2; global.get 1; local.get 2; i32.store 12; global.get 1; local.get 0; i32.store 20; local.get 0
 call f16; local.set 3; global.get 1; local.get 3; i32.store 16; local.get 2; local.get 3; call f15; local.set 2; global.get 1
 local.get 2; i32.store 8; local.get 1; local.get 2; call f33; global.get 1; local.get 0; i32.store 4; local.get 0; call f23
 local.set 4; call now; local.get 4; i64.lt_u; i32.const 1904; call f12; call f26; local.set 0; global.get 1; local.get 0; i32.store 8
 global.get 1; local.get 0; i32.load 4; local.tee 0; i32.store 4; local.get 0; call f22; i32.eqz; i32.const 1984; call f12
 i32.const 2064; call f14; local.set 0; global.get 1; local.get 0; i32.store 4; call f38; local.set 1; global.get 1; local.get 1
 i32.store 24; call f17; local.set 2; global.get 1; local.get 2; i32.store 28; local.get 1; local.get 2; call f15; local.set 1
 global.get 1; local.get 1; i32.store 16; call f26; local.set 2; global.get 1; local.get 2; i32.store 20; local.get 1; local.get 2
 call f39; local.set 1; global.get 1; local.get 1; i32.store 12; local.get 1; local.get 4; call f21; local.set 1; global.get 1
 local.get 1; i32.store 8; local.get 0; local.get 1; call f33; local.get 4; i32.const 200000; call setTimer; i32.eqz; i32.const 2096
 call f12; global.get 1; i32.const 32; i32.add; global.set 1; end_func
func describe export local i32
 call f20; global.get 1; i32.const 16; i32.sub; global.set 1; call f11; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; i32.const 1344; i32.store 12; i32.const 1340; i32.load; i32.const 1; i32.shr_u; call f19; local.set 0
 global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 1344; i32.store 8; local.get 0; i32.const 1344; call f27; local.set 0
 global.get 1; local.get 0; i32.store; local.get 0; call f34; global.get 1; i32.const 16; i32.add; global.set 1; end_func
`;
