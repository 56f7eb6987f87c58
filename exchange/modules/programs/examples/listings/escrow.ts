/** Generated from guest/escrow.as by test/regenerate_listings.ts. Do not edit. */

export const listing: string = `
import caller; import now; import setTimer; import output; import delete; import transfer; import put; import payment; import input
import get; import abort
global g0 i32 mut 0
global g1 i32 mut 0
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
func f11 param i32 local i32
 local.get 0; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; call f14; local.get 0; call f25; local.tee 0; i32.load 4
 local.set 1; local.get 0; i32.load; i32.const 256; local.get 1; local.get 1; i32.const 256; i32.ge_s; select; call abort; unreachable
 end_func
func f12 param i32 i32 result i32 local i32
 i32.const 1048576; local.get 0; local.get 0; i32.const 1048576; i32.ge_u; select; i32.const 16; i32.add; call f20; i32.const 16
 i32.add; local.tee 2; i32.const 8; i32.sub; local.get 1; i32.store; local.get 2; i32.const 4; i32.sub; local.get 0; i32.store
 local.get 2; end_func
func f13 param i32 result i32
 i32.const 32; call f14; local.get 0; call f25; i32.load; i32.const 32; call f27; call f17; end_func
func f14 param i32 result i32 local i32
 i32.const 12; i32.const 6; call f12; local.tee 1; local.get 0; i32.store 8; local.get 1; i32.const 0; i32.store; local.get 1
 i32.const 0; i32.store 4; local.get 1; i32.const 64; local.get 0; local.get 0; i32.const 64; i32.le_s; select; call f20; i32.store
 local.get 1; end_func
func f15 param i32 i32 result i32
 local.get 0; i32.const 32; call f19; local.get 1; i32.const 32; memory.copy; local.get 0; end_func
func f16 param i32 i32 result i32
 local.get 0; i32.load 4; local.get 1; i32.lt_u; if; i32.const 1776; call f11; end; local.get 0; local.get 0; i32.load 4; local.get 1
 i32.sub; i32.store 4; local.get 0; local.get 0; i32.load; local.get 1; i32.add; i32.store; local.get 0; i32.load; local.get 1; i32.sub
 end_func
func f17 param i32 result i32 local i32
 call f18; local.tee 1; local.get 0; i32.const 32; call f16; i32.const 32; memory.copy; local.get 1; end_func
func f18 result i32 local i32
 i32.const 32; i32.const 8; call f12; local.tee 0; i32.eqz; if; i32.const 0; i32.const 0; call f12; local.set 0; end; local.get 0
 i64.const 0; i64.store; local.get 0; i64.const 0; i64.store 8; local.get 0; i64.const 0; i64.store 16; local.get 0; i64.const 0
 i64.store 24; local.get 0; end_func
func f19 param i32 i32 result i32
 local.get 0; i32.load 8; local.get 0; i32.load 4; i32.sub; local.get 1; i32.lt_u; if; i32.const 1200; call f11; end; local.get 0
 local.get 0; i32.load 4; local.get 1; i32.add; i32.store 4; local.get 0; i32.load; local.get 0; i32.load 4; i32.add; local.get 1
 i32.sub; end_func
func f20 param i32 result i32 local i32
 global.get 0; i32.const 19; i32.add; i32.const -16; i32.and; local.tee 1; local.get 0; i32.add; i32.const 1048576; i32.gt_u
 local.get 0; i32.const 1048576; i32.gt_u; i32.or; if; i32.const 1056; call f11; end; local.get 1; i32.const 4; i32.sub; local.get 0
 i32.store; local.get 0; local.get 1; i32.add; global.set 0; local.get 1; end_func
func f21 local i32
 call f24; i32.load 4; local.tee 0; i64.load; local.get 0; i64.load 8; i64.or; i64.eqz; i32.eqz; if; i32.const 1264; call f11; end
 end_func
func f22 param i32 i64 result i32
 local.get 0; i32.const 8; call f19; local.get 1; i64.store; local.get 0; end_func
func f23 param i32 i32 result i32
 local.get 0; i64.load; local.get 1; i64.load; i64.eq; if i32; local.get 0; i64.load 8; local.get 1; i64.load 8; i64.eq; else
 i32.const 0; end; if i32; local.get 0; i64.load 16; local.get 1; i64.load 16; i64.eq; else; i32.const 0; end; if i32; local.get 0
 i64.load 24; local.get 1; i64.load 24; i64.eq; else; i32.const 0; end; end_func
func f24 result i32 local i32
 i64.const 0; i64.const 0; call f26; local.tee 0; call payment; local.get 0; call f32; end_func
func f25 param i32 i32 result i32 local i32 i32
 local.get 0; local.get 1; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; call f19; local.set 3; loop; local.get 2
 local.get 1; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; i32.lt_s; if; local.get 2; local.get 3; i32.add; local.get 1
 local.get 2; i32.const 1; i32.shl; i32.add; i32.load16_u; i32.store8; local.get 2; i32.const 1; i32.add; local.set 2; br 1; end; end
 local.get 0; end_func
func f26 param i64 i64 result i32 local i32
 i32.const 16; i32.const 5; call f12; local.tee 2; local.get 0; i64.store; local.get 2; local.get 1; i64.store 8; local.get 2; end_func
func f27 param i32 i32 result i32 local i32
 i32.const 8; i32.const 7; call f12; local.tee 2; local.get 0; i32.store; local.get 2; local.get 1; i32.store 4; local.get 2; end_func
func f28 result i32 local i32 i32 i32 i32 i32 i64
 i32.const 2064; call f13; call f30; local.set 2; i32.const 1728; call f13; call f30; local.set 3; local.get 2; call f17; local.set 0
 local.get 2; i32.const 4; call f16; i32.load; local.get 2; i32.const 8; call f16; i64.load; local.get 2; i32.const 8; call f16
 i64.load; call f26; call f32; local.set 1; local.get 2; i32.const 8; call f16; i64.load; local.set 5; local.get 3; call f17
 local.set 4; local.get 3; call f17; local.set 3; i32.const 24; i32.const 9; call f12; local.tee 2; local.get 0; i32.store; local.get 2
 local.get 1; i32.store 4; local.get 2; local.get 5; i64.store 8; local.get 2; local.get 4; i32.store 16; local.get 2; local.get 3
 i32.store 20; local.get 2; end_func
func f29 param i32 i32
 local.get 1; i32.load 4; i32.const 64; i32.gt_s; if; i32.const 1840; call f11; end; local.get 0; local.get 1; i32.load; call put
 end_func
func f30 param i32 result i32
 local.get 0; i32.const 64; call f20; local.tee 0; call get; local.get 0; i32.const 64; call f27; end_func
func f31 param i32 i32 result i32 local i32
 local.get 1; i32.load; local.set 2; local.get 0; i32.const 4; call f19; local.get 2; i32.store; local.get 0; local.get 1; i32.load 4
 local.tee 0; i64.load; call f22; local.get 0; i64.load 8; call f22; end_func
func f32 param i32 i32 result i32 local i32
 i32.const 8; i32.const 4; call f12; local.tee 2; local.get 0; i32.store; local.get 2; local.get 1; i32.store 4; local.get 2; end_func
func refund export local i32 i32
 call f21; call f28; local.set 1; call f18; local.tee 0; call caller; local.get 0; local.get 1; i32.load 16; call f23; local.tee 0
 i32.eqz; if; call f18; local.tee 0; call caller; local.get 0; local.get 1; i32.load 20; call f23; local.set 0; end; local.get 0; if i32
 local.get 0; else; call now; local.get 1; i64.load 8; i64.ge_u; end; i32.eqz; if; i32.const 2560; call f11; end; local.get 1
 local.get 1; i32.load; call f34; end_func
func f34 param i32 i32 local i32
 local.get 0; i32.load 4; i32.load 4; local.tee 2; i64.load; local.get 2; i64.load 8; i64.or; i64.eqz; if; i32.const 2336; call f11; end
 local.get 1; local.get 0; i32.load 4; local.tee 0; i32.load; local.get 0; i32.load 4; call transfer; if; i32.const 2400; call f11; end
 i32.const 2064; call f13; call delete; i32.const 1728; call f13; call delete; i64.const 0; i32.const 0; call setTimer; drop; end_func
func _start export
 global.get 1; if; return; end; i32.const 1; global.set 1; i32.const 2684; global.set 0; end_func
func status export local i32 i32 i32 i32
 call f21; call f28; local.set 2; i32.const 128; call f14; local.set 0; local.get 2; i32.load 4; i32.load 4; local.set 1; i64.const 0
 i64.const 0; call f26; local.tee 3; i64.load 8; local.get 1; i64.load 8; i64.eq; if i32; local.get 3; i64.load; local.get 1; i64.load
 i64.lt_u; else; local.get 3; i64.load 8; local.get 1; i64.load 8; i64.lt_u; end; local.set 1; local.get 0; i32.const 1; call f19
 local.get 1; i32.store8; local.get 0; local.get 2; i32.load 4; call f31; local.get 2; i64.load 8; call f22; local.get 2; i32.load
 call f15; local.get 2; i32.load 16; call f15; local.get 2; i32.load 20; call f15; local.tee 0; i32.load; local.get 0; i32.load 4
 call output; end_func
func release export local i32 i32
 call f21; call f28; local.set 0; call f18; local.tee 1; call caller; i32.const 1; local.get 1; local.get 0; i32.load 20; call f23
 local.tee 1; if i32; call now; local.get 0; i64.load 8; i64.lt_u; else; local.get 1; end; local.get 0; i32.load 4; i32.load 4
 local.tee 1; i64.load; local.get 1; i64.load 8; i64.or; i64.eqz; if i32; i32.const 1; else; call f18; local.tee 1; call caller
 local.get 1; local.get 0; i32.load; call f23; end; select; i32.eqz; if; i32.const 2176; call f11; end; local.get 0; local.get 0
 i32.load 16; call f34; end_func
func onTimer export
 call refund; end_func
func init export local i32 i64
 i32.const 4096; call f20; local.tee 0; local.get 0; i32.const 4096; call input; call f27; local.set 0; i32.const 1728; call f13
 i32.const 64; call f14; local.get 0; call f17; call f15; local.get 0; call f17; call f15; call f29; local.get 0; i32.const 8; call f16
 i64.load; local.set 1; call now; local.get 1; i64.ge_u; if; i32.const 1904; call f11; end; call f24; i32.load 4; local.tee 0; i64.load
 local.get 0; i64.load 8; i64.or; i64.eqz; if; i32.const 1984; call f11; end; i32.const 2064; call f13; i32.const 64; call f14; call f18
 local.tee 0; call caller; local.get 0; call f15; call f24; call f31; local.get 1; call f22; call f29; local.get 1; i32.const 200000
 call setTimer; if; i32.const 2096; call f11; end; end_func
func describe export local i32
 call f21; i32.const 1340; i32.load; i32.const 1; i32.shr_u; call f14; i32.const 1344; call f25; local.tee 0; i32.load; local.get 0
 i32.load 4; call output; end_func
`;
