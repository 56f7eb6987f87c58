/** Generated from guest/keeper.as by test/regenerate_listings.ts. Do not edit. */

export const listing: string = `
import setTimer; import now; import transfer; import query; import put; import payment; import output; import operate; import mulDiv
import input; import get; import emit; import caller; import balance; import abort
global g0 i32 mut 0
global g1 i32 mut 36252
global g2 i32 mut 0
data 1036
 more 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 50 0 0 0 u"the call's memory is full" 0 0 0 0 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 38 0 0
 more 0 u"an assertion failed" 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 32 0 0 0 u"a writer is full" 0 0 0 0 0 0 0 0 0 0 0 0 76 0 0
 more 0 0 0 0 0 0 0 0 0 2 0 0 0 56 0 0 0 u"this method takes no payment" 0 0 0 0 76 2 0 0 0 0 0 0 0 0 0 0 2 0 0 0 48 2 0 0
 more u"init(asset: asset, floor: decimal2, target: decimal2, intervalMs: u32)" 10 0 u"setTrader(trader: account, mayTrade: bool)" 10 0
 more u"fund()" 10 0 u"addMargin(amount: amount)" 10 0 u"takeMargin(amount: amount)" 10 0 u"withdraw(amount: amount)" 10 0 u"start()" 10
 more 0 u"stop()" 10 0 u"status() -> (reserve: amount, equity: amount, maintenance: amount)" 0 0 0 0 0 0 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0
 more 0 0 0 2 0 0 0 44 0 0 0 u"the input is too short|" 0 0 0 0 0 0 0 0 0 0 2 0 0 0 96 0 0 0
 more u"give a floor from 1, and a target from the floor" 0 0 0 0 0 0 0 0 0 0 0 0 124 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 102 0 0 0
 more u"give a target up to 20, and an interval from 100 ms" 0 0 0 0 0 0 92 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 68 0 0 0
 more u"the markets do not have this asset" 0 0 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 42 0 0 0 u"a number is too large" 0 0 28 0
 more 0 0 0 0 0 0 0 0 0 0 2 0 0 0 12 0 0 0 u"keeper<" 0 0 0 0 0 0 0 0 0 0 2 0 0 0 38 0 0 0 u"a cell has 64 bytes" 0 0 0 0 0 0 108 0 0 0
 more 0 0 0 0 0 0 0 0 2 0 0 0 90 0 0 0 u"pay the subaccount's deposit in the fee asset" 0 0 92 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 70 0 0 0
 more u"only the keeper's owner may do this" 0 0 0 0 0 0 140 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 112 0 0 0
 more u"the trader must first serve subaccount 0 of this program" 0 0 0 0 0 0 0 0 0 0 0 0 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 46 0 0 0
 more u"name the keeper's asset" 0 0 0 0 0 0 0 0 0 0 0 0 0 0 124 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 108 0 0 0
 more u"the reserve is too small, or margin refuses the amount" 92 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 62 0 0 0
 more u"margin does not release so much" 0 0 0 0 0 0 0 0 0 0 0 0 0 0 156 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 136 0 0 0
 more u"the program has too little, or the payee has no account in the asset" 0 0 0 0 92 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 64 0 0 0
 more u"an integer does not fit its type" 0 0 0 0 0 0 0 0 0 0 0 0 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 56 0 0 0
 more u"the timer cannot be paid for" 0 0 0 0
func f15
 global.get 1; i32.const 3484; i32.lt_s; if; i32.const 36272; call f21; unreachable; end; end_func
func f16 param i32 i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; local.get 0; i32.eqz; if
 global.get 1; local.get 1; i32.store; local.get 1; call f53; end; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f17 param i64 i64 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 16
 i32.const 5; call f20; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4; local.get 2; local.get 0; i64.store
 global.get 1; local.get 2; i32.store 4; local.get 2; local.get 1; i64.store 8; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 2; end_func
func f18 param i32 i32 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 4; call f23; local.get 1; i32.store; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; end_func
func f19 result i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; i32.const 0; i32.store
 i32.const 64; call f34; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f20 param i32 i32 result i32 local i32
 i32.const 1048576; local.get 0; local.get 0; i32.const 1048576; i32.ge_u; select; i32.const 16; i32.add; call f31; i32.const 16
 i32.add; local.tee 2; i32.const 8; i32.sub; local.get 1; i32.store; local.get 2; i32.const 4; i32.sub; local.get 0; i32.store
 local.get 2; end_func
func f21 param i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0
 i32.store 4; global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1
 i32.const 8; i32.add; global.set 1; global.get 1; local.get 0; i32.const 1136; local.get 0; select; local.tee 0; i32.store; local.get 0
 call f53; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f22 param i32 i64 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 8; call f23; local.get 1; i64.store; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; end_func
func f23 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.load 8; local.set 2; global.get 1; local.get 0; i32.store; local.get 1; local.get 2; local.get 0; i32.load 4; i32.sub
 i32.le_u; i32.const 1200; call f16; global.get 1; local.get 0; i32.store; global.get 1; local.get 0; i32.store 4; local.get 0
 local.get 0; i32.load 4; local.get 1; i32.add; i32.store 4; global.get 1; local.get 0; i32.store; local.get 0; i32.load; global.get 1
 local.get 0; i32.store; local.get 0; i32.load 4; i32.add; local.get 1; i32.sub; global.get 1; i32.const 8; i32.add; global.set 1
 end_func
func f24 param i32 result i64 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 8; call f30; i64.load; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f25 result i32 local i32 i32 i32 i64
 global.get 1; i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; call f44; local.tee 0; i32.store; call f55; local.set 1; global.get 1; local.get 1; i32.store 4
 global.get 1; local.get 0; i32.store 12; global.get 1; local.get 0; i32.load; local.tee 2; i32.store 8; global.get 1; i32.const 4
 i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 1; i32.store; local.get 1; i64.load
 global.get 1; local.get 2; i32.store; local.get 2; i64.load; i64.eq; if i32; global.get 1; local.get 1; i32.store; local.get 1
 i64.load 8; global.get 1; local.get 2; i32.store; local.get 2; i64.load 8; i64.eq; else; i32.const 0; end; if i32; global.get 1
 local.get 1; i32.store; local.get 1; i64.load 16; global.get 1; local.get 2; i32.store; local.get 2; i64.load 16; i64.eq; else
 i32.const 0; end; if i32; global.get 1; local.get 1; i32.store; local.get 1; i64.load 24; global.get 1; local.get 2; i32.store
 local.get 2; i64.load 24; i64.eq; else; i32.const 0; end; global.get 1; i32.const 4; i32.add; global.set 1; i32.const 2624; call f16
 global.get 1; i32.const 16; i32.add; global.set 1; local.get 0; end_func
func f26 param i32 result i64 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 8; call f30; i64.load; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f27 result i32 local i32
 i32.const 4096; call f31; local.tee 0; local.get 0; i32.const 4096; call input; call f36; end_func
func f28 param i32 i32 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 2; call f23; local.get 1; i32.store16; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; end_func
func f29 param i32 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 4; call f30; i32.load; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f30 param i32 i32 result i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 1; local.get 0; i32.load 4; i32.le_u; i32.const 1936; call f16; global.get 1; local.get 0; i32.store; global.get 1
 local.get 0; i32.store 4; local.get 0; local.get 0; i32.load 4; local.get 1; i32.sub; i32.store 4; global.get 1; local.get 0; i32.store
 global.get 1; local.get 0; i32.store 4; local.get 0; local.get 0; i32.load; local.get 1; i32.add; i32.store; global.get 1; local.get 0
 i32.store; local.get 0; i32.load; local.get 1; i32.sub; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f31 param i32 result i32 local i32
 global.get 0; i32.const 19; i32.add; i32.const -16; i32.and; local.tee 1; local.get 0; i32.add; i32.const 1048576; i32.gt_u
 local.get 0; i32.const 1048576; i32.gt_u; i32.or; if; i32.const 1056; call f21; end; local.get 1; i32.const 4; i32.sub; local.get 0
 i32.store; local.get 0; local.get 1; i32.add; global.set 0; local.get 1; end_func
func f32 param i32 result i32 local i64 i32 i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; call f19; local.set 3; global.get 1; local.get 3; i32.store 4; local.get 3; local.get 0; call f18
 local.set 0; global.get 1; local.get 0; i32.store; i32.const 5; local.get 0; call f48; local.tee 0; i32.store 8; local.get 0; if
 global.get 1; local.get 0; i32.store; local.get 0; call f24; drop; end; local.get 0; if i64; global.get 1; local.get 0; i32.store
 local.get 0; call f24; else; i64.const -1; end; local.tee 1; i64.const 0; i64.ge_s; i32.const 2256; call f16; global.get 1
 i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0; i64.store 8
 global.get 1; i64.const 1; i64.const 0; call f17; local.tee 0; i32.store; loop; local.get 1; i64.const 0; i64.gt_s; if; global.get 1
 local.get 0; i32.store 4; global.get 1; i64.const 10; i64.const 0; call f17; local.set 4; global.get 1; local.get 4; i32.store 8
 i64.const 1; i64.const 0; call f17; local.set 2; global.get 1; local.get 2; i32.store 12; local.get 0; local.get 4; local.get 2
 call f35; local.tee 0; i32.store; local.get 1; i64.const 1; i64.sub; local.set 1; br 1; end; end; global.get 1; i32.const 16; i32.add
 global.set 1; global.get 1; i32.const 12; i32.add; global.set 1; local.get 0; end_func
func f33 param i32 i32 result i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1; i32.store 8; local.get 0; local.get 1; i64.load
 call f22; local.set 0; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1
 i64.load 8; call f22; global.get 1; i32.const 12; i32.add; global.set 1; end_func
func f34 param i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 12
 i32.const 6; call f20; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; local.get 1; local.get 0; i32.store 8
 global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 1
 i32.const 0; i32.store 4; global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 64; local.get 0; local.get 0; i32.const 64
 i32.le_s; select; call f31; i32.store; global.get 1; i32.const 8; i32.add; global.set 1; local.get 1; end_func
func f35 param i32 i32 i32 result i32 local i32
 global.get 1; i32.const 20; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.const 20; memory.fill; global.get 1
 i64.const 0; i64.const 0; call f17; local.tee 3; i32.store; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1
 i32.store 8; global.get 1; local.get 2; i32.store 12; global.get 1; local.get 3; i32.store 16; local.get 0; local.get 1; local.get 2
 local.get 3; call mulDiv; i32.const 1; i32.eq; i32.const 2352; call f16; global.get 1; i32.const 20; i32.add; global.set 1; local.get 3
 end_func
func f36 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 8
 i32.const 7; call f20; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4; local.get 2; local.get 0; i32.store
 global.get 1; local.get 2; i32.store 4; local.get 2; local.get 1; i32.store 4; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 2; end_func
func f37 result i32 local i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i64.const 0; i64.const 0; call f17; local.tee 0; i32.store; global.get 1; local.get 0; i32.store 8
 local.get 0; call payment; global.get 1; local.get 0; i32.store 4; local.get 0; call f60; global.get 1; i32.const 12; i32.add
 global.set 1; end_func
func f38 param i32 i32 result i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 1; i32.store
 local.get 1; i32.load; local.set 2; global.get 1; local.get 1; i32.store; local.get 0; local.get 2; local.get 1; i32.load 4
 call operate; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f39 param i32 i32 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; local.get 1; call f23; drop; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; end_func
func f40 param i32 i32 result i32 local i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; i32.const 20
 i32.sub; i32.load 16; i32.const 1; i32.shr_u; call f23; local.set 3; loop; global.get 1; local.get 1; i32.store; local.get 2
 local.get 1; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; i32.lt_s; if; global.get 1; local.get 1; i32.store 8
 local.get 2; local.get 3; i32.add; local.get 1; local.get 2; i32.const 1; i32.shl; i32.add; i32.load16_u; i32.store8; local.get 2
 i32.const 1; i32.add; local.set 2; br 1; end; end; global.get 1; i32.const 12; i32.add; global.set 1; local.get 0; end_func
func f41 param i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; call f59; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 0
 i32.store 8; local.get 1; local.get 0; i32.const 32; call f30; i32.const 32; memory.copy; global.get 1; i32.const 12; i32.add
 global.set 1; local.get 1; end_func
func f42 param i32 result i32 local i32 i64
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0
 i32.store 4; local.get 0; call f29; global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 4; i32.sub; global.set 1; call f15
 global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store; local.get 0; call f26; global.get 1; local.get 0; i32.store
 local.get 0; call f26; call f17; local.set 0; global.get 1; i32.const 4; i32.add; global.set 1; global.get 1; local.get 0; i32.store
 local.get 0; call f60; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f43 param i64 i64 result i64 local i64
 local.get 0; i64.const -1; i64.eq; if; i64.const 0; local.get 1; call f61; return; end; local.get 0; local.get 1; i64.mul; local.set 2
 local.get 0; i64.eqz; if i32; i32.const 1; else; local.get 2; local.get 0; i64.div_s; local.get 1; i64.eq; end; i32.eqz; if
 i32.const 3328; call f21; end; local.get 2; end_func
func f44 result i32 local i32 i32 i32 i64 i64
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; call f51; local.set 1; global.get 1; local.get 1; i32.store; global.get 1; i32.const 4; i32.sub
 global.set 1; call f15; global.get 1; i32.const 0; i32.store; i32.const 64; call f31; local.set 2; global.get 1; local.get 1; i32.store
 local.get 1; local.get 2; call get; local.get 2; i32.const 64; call f36; local.set 1; global.get 1; i32.const 4; i32.add; global.set 1
 local.get 1; i32.store 4; global.get 1; local.get 1; i32.store 8; local.get 1; call f41; local.set 0; global.get 1; local.get 0
 i32.store; global.get 1; local.get 1; i32.store 8; local.get 1; call f29; local.set 2; global.get 1; local.get 1; i32.store 8
 local.get 1; call f26; local.set 3; global.get 1; local.get 1; i32.store 8; local.get 1; call f26; local.set 4; global.get 1
 local.get 1; i32.store 8; local.get 0; local.get 2; local.get 3; local.get 4; local.get 1; call f29; call f65; global.get 1
 i32.const 12; i32.add; global.set 1; end_func
func f45 param i32 i64 result i32 local i32 i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; local.get 1; i64.const 0; local.get 1; i64.const 0; i64.gt_s; select; i64.const 0; call f17; local.set 2; global.get 1
 local.get 2; i32.store; global.get 1; local.get 0; i32.store 12; local.get 0; i32.load 4; call f32; local.set 0; global.get 1
 local.get 0; i32.store 4; i64.const 1; i64.const 0; call f17; local.set 3; global.get 1; local.get 3; i32.store 8; local.get 2
 local.get 0; local.get 3; call f35; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func f46 param i32 i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; call f19; local.set 2; global.get 1; local.get 2; i32.store 8; local.get 2; local.get 0; i32.const 255; i32.and; call f28
 local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; i32.const 0; call f28; local.set 0; global.get 1; local.get 0
 i32.store; local.get 0; local.get 1; call f18; global.get 1; i32.const 12; i32.add; global.set 1; end_func
func f47 local i32 i64
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; call f37; local.set 0; global.get 1
 local.get 0; i32.store 4; global.get 1; local.get 0; i32.load 4; local.tee 0; i32.store; global.get 1; i32.const 4; i32.sub
 global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store; local.get 0; i64.load; global.get 1
 local.get 0; i32.store; local.get 0; i64.load 8; i64.or; i64.eqz; global.get 1; i32.const 4; i32.add; global.set 1; i32.const 1264
 call f16; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f48 param i32 i32 result i32 local i32 i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; i32.const 256; call f31; local.set 2
 global.get 1; local.get 1; i32.store; local.get 1; i32.load; local.set 3; global.get 1; local.get 1; i32.store; local.get 0
 local.get 3; local.get 1; i32.load 4; local.get 2; i32.const 256; call query; local.tee 0; i32.const 0; i32.lt_s; if i32; i32.const 0
 else; local.get 2; i32.const 256; local.get 0; local.get 0; i32.const 256; i32.ge_s; select; call f36; end; global.get 1; i32.const 4
 i32.add; global.set 1; end_func
func f49 param i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.load; global.get 1; local.get 0; i32.store; local.get 0; i32.load 4; call output; global.get 1; i32.const 4; i32.add
 global.set 1; end_func
func f50 param i32 result i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 0; i32.store 12; local.get 0; i32.const 56; local.get 0
 i32.load 4; i32.sub; call f39; local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; i64.const 0; call f22; local.set 0
 global.get 1; local.get 0; i32.store; i32.const 0; local.get 0; call f38; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func f51 result i32 local i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; i32.const 32; call f34; local.set 0; global.get 1; local.get 0; i32.store 8; global.get 1; i32.const 2416; i32.store 12
 local.get 0; i32.const 2416; call f40; local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; i32.load; i32.const 32
 call f36; local.set 0; global.get 1; local.get 0; i32.store; local.get 0; call f41; global.get 1; i32.const 16; i32.add; global.set 1
 end_func
func f52 result i32 local i32 i32 i64 i64 i64 i64
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; call f19; local.set 1; global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 0; call f28
 local.set 1; global.get 1; local.get 1; i32.store; i32.const 2; local.get 1; call f48; local.tee 0; i32.store 8; local.get 0; if i32
 global.get 1; local.get 0; i32.store; local.get 0; call f24; i32.wrap_i64; local.set 1; global.get 1; local.get 0; i32.store
 local.get 0; call f24; local.set 2; global.get 1; local.get 0; i32.store; local.get 0; call f24; local.set 3; global.get 1; local.get 0
 i32.store; local.get 0; call f24; local.set 4; global.get 1; local.get 0; i32.store; local.get 0; call f24; local.set 5; global.get 1
 i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 40; i32.const 10; call f20
 local.tee 0; i32.store; global.get 1; local.get 0; i32.store 4; local.get 0; local.get 1; i32.store; global.get 1; local.get 0
 i32.store 4; local.get 0; local.get 2; i64.store 8; global.get 1; local.get 0; i32.store 4; local.get 0; local.get 3; i64.store 16
 global.get 1; local.get 0; i32.store 4; local.get 0; local.get 4; i64.store 24; global.get 1; local.get 0; i32.store 4; local.get 0
 local.get 5; i64.store 32; global.get 1; i32.const 8; i32.add; global.set 1; local.get 0; else; i32.const 0; end; global.get 1
 i32.const 12; i32.add; global.set 1; end_func
func f53 param i32 local i32 i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; global.get 1; local.get 0; i32.store 8; local.get 0; i32.const 20; i32.sub; i32.load 16; i32.const 1
 i32.shr_u; call f34; local.set 1; global.get 1; local.get 1; i32.store; global.get 1; local.get 0; i32.store 4; local.get 1
 local.get 0; call f40; local.tee 0; i32.store 12; global.get 1; local.get 0; i32.store; local.get 0; i32.load; global.get 1
 local.get 0; i32.store; i32.const 256; local.get 0; i32.load 4; local.tee 0; local.get 0; i32.const 256; i32.ge_s; select; call abort
 unreachable; end_func
func f54 param i32 i64 result i32 local i32
 global.get 1; i32.const 20; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.const 20; memory.fill; call f19
 local.set 2; global.get 1; local.get 2; i32.store 16; local.get 2; i32.const 0; call f28; local.set 2; global.get 1; local.get 2
 i32.store 12; local.get 2; i32.const 2; call f39; local.set 2; global.get 1; local.get 2; i32.store 8; local.get 2; local.get 0
 call f18; local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; local.get 1; call f22; local.set 0; global.get 1
 local.get 0; i32.store; i32.const 1792; local.get 0; call f38; global.get 1; i32.const 20; i32.add; global.set 1; end_func
func f55 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; call f59; local.tee 0
 i32.store; global.get 1; local.get 0; i32.store 4; local.get 0; call caller; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 0; end_func
func f56 param i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.const 0; call f17; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; call balance
 global.get 1; i32.const 8; i32.add; global.set 1; local.get 1; end_func
func f57 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 32; call f23; global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 32; memory.copy; global.get 1
 i32.const 8; i32.add; global.set 1; local.get 0; end_func
func f58 param i32 result i64 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i64.load 8; i64.eqz; i32.const 2352; call f16; global.get 1; local.get 0; i32.store; local.get 0; i64.load; global.get 1
 i32.const 4; i32.add; global.set 1; end_func
func f59 result i32 local i32 i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 32
 i32.const 9; call f20; local.tee 0; i32.store; global.get 1; global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 4; i32.sub
 global.set 1; call f15; global.get 1; i32.const 0; i32.store; local.get 0; i32.eqz; if; global.get 1; i32.const 0; i32.const 0
 call f20; local.tee 0; i32.store; end; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; i32.store; global.get 1
 local.get 0; i32.store 4; local.get 0; i64.const 0; i64.store; global.get 1; local.get 0; i32.store 4; local.get 0; i64.const 0
 i64.store 8; global.get 1; local.get 0; i32.store 4; local.get 0; i64.const 0; i64.store 16; global.get 1; local.get 0; i32.store 4
 local.get 0; i64.const 0; i64.store 24; global.get 1; i32.const 8; i32.add; global.set 1; local.get 0; end_func
func f60 param i32 i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i32.const 8; i32.const 4; call f20; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4
 local.get 2; local.get 0; i32.store; global.get 1; local.get 2; i32.store 4; global.get 1; local.get 1; i32.store 8; local.get 2
 local.get 1; i32.store 4; global.get 1; i32.const 12; i32.add; global.set 1; local.get 2; end_func
func f61 param i64 i64 result i64 local i64
 local.get 0; local.get 1; i64.sub; local.tee 2; local.get 0; i64.gt_s; local.get 0; local.get 2; i64.ge_s; local.get 1; i64.const 0
 i64.lt_s; select; i32.eqz; if; i32.const 3328; call f21; end; local.get 2; end_func
func f62 param i64 result i64
 local.get 0; i64.const 0; i64.lt_s; if; i32.const 3328; call f21; end; local.get 0; end_func
func f63 param i64 i64 result i64
 local.get 0; local.get 0; local.get 1; i64.add; local.tee 0; i64.gt_u; if; i32.const 3328; call f21; end; local.get 0; end_func
func f64 param i32 i32 result i64 local i64 i32
 global.get 1; i32.const 20; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.const 20; memory.fill; global.get 1
 local.get 1; i32.store; local.get 1; i32.load; global.get 1; local.get 0; i32.store; local.get 0; i32.load 4; i32.eq; i32.const 2864
 call f16; global.get 1; local.get 1; i32.store 16; global.get 1; local.get 1; i32.load 4; local.tee 1; i32.store 4; i64.const 1
 i64.const 0; call f17; local.set 3; global.get 1; local.get 3; i32.store 8; global.get 1; local.get 0; i32.store 16; local.get 0
 i32.load 4; call f32; local.set 0; global.get 1; local.get 0; i32.store 12; local.get 1; local.get 3; local.get 0; call f35
 local.set 0; global.get 1; local.get 0; i32.store; local.get 0; call f58; global.get 1; i32.const 20; i32.add; global.set 1; end_func
func f65 param i32 i32 i64 i64 i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i32.const 28; i32.const 8; call f20; local.tee 5; i32.store; global.get 1; local.get 5; i32.store 4
 global.get 1; local.get 0; i32.store 8; local.get 5; local.get 0; i32.store; global.get 1; local.get 5; i32.store 4; local.get 5
 local.get 1; i32.store 4; global.get 1; local.get 5; i32.store 4; local.get 5; local.get 2; i64.store 8; global.get 1; local.get 5
 i32.store 4; local.get 5; local.get 3; i64.store 16; global.get 1; local.get 5; i32.store 4; local.get 5; local.get 4; i32.store 24
 global.get 1; i32.const 12; i32.add; global.set 1; local.get 5; end_func
func _start export
 global.get 2; if; return; end; i32.const 1; global.set 2; i32.const 36252; global.set 0; end_func
func withdraw export local i32 i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; call f25; local.set 0; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 0; i32.load; local.tee 0; i32.store
 call f27; local.set 1; global.get 1; local.get 1; i32.store 8; local.get 1; call f42; local.set 1; global.get 1; local.get 1
 i32.store 4; global.get 1; i32.const 8; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1
 local.get 0; i32.store; global.get 1; local.get 1; i32.store 4; global.get 1; i32.const 12; i32.sub; global.set 1; call f15
 global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0; i32.store 8; global.get 1; local.get 0; i32.store; global.get 1
 local.get 1; i32.store 4; local.get 1; i32.load; local.set 2; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 1
 i32.load 4; local.tee 1; i32.store 8; local.get 0; local.get 2; local.get 1; call transfer; global.get 1; i32.const 12; i32.add
 global.set 1; i32.eqz; i32.const 3168; call f16; global.get 1; i32.const 8; i32.add; global.set 1; global.get 1; i32.const 12; i32.add
 global.set 1; end_func
func takeMargin export local i32 i32 i64
 global.get 1; i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; call f25; local.tee 0; i32.store; global.get 1; local.get 0; i32.store 4; call f27; local.set 1
 global.get 1; local.get 1; i32.store 12; local.get 1; call f42; local.set 1; global.get 1; local.get 1; i32.store 8; local.get 0
 local.get 1; call f64; local.set 2; global.get 1; i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store
 global.get 1; i64.const 0; i64.store 8; call f19; local.set 0; global.get 1; local.get 0; i32.store 12; local.get 0; i32.const 0
 call f28; local.set 0; global.get 1; local.get 0; i32.store 8; local.get 0; i32.const 2; call f39; local.set 0; global.get 1
 local.get 0; i32.store 4; local.get 0; local.get 2; call f22; local.set 0; global.get 1; local.get 0; i32.store; i32.const 1793
 local.get 0; call f38; global.get 1; i32.const 16; i32.add; global.set 1; i32.eqz; i32.const 3072; call f16; global.get 1; i32.const 16
 i32.add; global.set 1; end_func
func stop export
 call f25; drop; i64.const 0; i32.const 0; call setTimer; drop; end_func
func status export local i32 i32 i32 i32 i32
 global.get 1; i32.const 32; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.const 32; memory.fill; call f47
 global.get 1; call f44; local.tee 0; i32.store; global.get 1; call f52; local.tee 1; i32.store 4; global.get 1; call f19; local.set 3
 global.get 1; local.get 3; i32.store 16; global.get 1; local.get 0; i32.store 20; local.get 3; local.get 0; i32.load 4; call f18
 local.set 3; global.get 1; local.get 3; i32.store 8; global.get 1; local.get 0; i32.store 16; local.get 0; i32.load 4; call f56
 local.set 4; global.get 1; local.get 4; i32.store 12; local.get 3; local.get 4; call f33; local.tee 2; i32.store 24; global.get 1
 local.get 2; i32.store 16; global.get 1; local.get 0; i32.store 20; local.get 2; local.get 0; i32.load 4; call f18; local.set 3
 global.get 1; local.get 3; i32.store 8; global.get 1; local.get 0; i32.store 16; local.get 0; local.get 1; if i64; global.get 1
 local.get 1; i32.store 20; local.get 1; i64.load 16; else; i64.const 0; end; call f45; local.set 4; global.get 1; local.get 4
 i32.store 12; local.get 3; local.get 4; call f33; drop; global.get 1; local.get 2; i32.store 20; global.get 1; local.get 0
 i32.store 28; local.get 2; local.get 0; i32.load 4; call f18; local.set 2; global.get 1; local.get 2; i32.store 12; global.get 1
 local.get 0; i32.store 20; local.get 0; local.get 1; if i64; global.get 1; local.get 1; i32.store 28; local.get 1; i64.load 32; else
 i64.const 0; end; call f45; local.set 0; global.get 1; local.get 0; i32.store 16; local.get 2; local.get 0; call f33; local.set 0
 global.get 1; local.get 0; i32.store 8; local.get 0; call f49; global.get 1; i32.const 32; i32.add; global.set 1; end_func
func start export local i32 i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; call now; call f25; local.set 0
 global.get 1; local.get 0; i32.store; local.get 0; i64.load32_u 24; call f63; i32.const 400000; call setTimer; i32.eqz; i32.const 3424
 call f16; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func setTrader export local i32 i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; call f25; drop; global.get 1; call f27; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 8; local.get 1
 call f41; local.set 0; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1; i32.store 8; global.get 1; i32.const 4
 i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 1; i32.store; global.get 1; i32.const 4
 i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 1; i32.store; local.get 1; i32.const 1
 call f30; i32.load8_u; local.set 1; global.get 1; i32.const 4; i32.add; global.set 1; global.get 1; i32.const 4; i32.add; global.set 1
 global.get 1; i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; i32.const 36; i32.const -1; call f46; local.set 2; global.get 1; local.get 2; i32.store 8; global.get 1; local.get 0
 i32.store 12; local.get 2; local.get 0; call f57; local.set 0; global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 4
 i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store; local.get 0; i32.const 1
 call f23; i32.const 2; i32.const 0; local.get 1; select; i32.store8; global.get 1; i32.const 4; i32.add; global.set 1; global.get 1
 local.get 0; i32.store; local.get 0; call f50; global.get 1; i32.const 16; i32.add; global.set 1; i32.eqz; i32.const 2720; call f16
 global.get 1; i32.const 12; i32.add; global.set 1; end_func
func onTimer export local i32 i32 i32 i32 i32 i32 i64 i64
 global.get 1; i32.const 36; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.const 36; memory.fill; global.get 1
 call f44; local.tee 3; i32.store; call now; global.get 1; local.get 3; i32.store 4; local.get 3; i64.load32_u 24; call f63
 i32.const 400000; call setTimer; drop; global.get 1; call f52; local.tee 0; i32.store 8; local.get 0; if i32; global.get 1; local.get 0
 i32.store 4; local.get 0; i64.load 16; i64.const 100; call f43; local.set 6; global.get 1; local.get 0; i32.store 4; local.get 0
 i64.load 32; global.get 1; local.get 3; i32.store 4; local.get 3; i64.load 8; call f43; local.get 6; i64.le_s; else; i32.const 1; end
 if; global.get 1; i32.const 36; i32.add; global.set 1; return; end; global.get 1; global.get 1; local.get 0; i32.store 4; local.get 0
 i64.load 32; global.get 1; local.get 3; i32.store 4; local.get 3; i64.load 16; call f43; local.tee 6; i64.const 99; i64.add
 local.set 7; local.get 6; local.get 7; i64.gt_s; if; i32.const 3328; call f21; end; global.get 1; local.get 0; i32.store 4; local.get 7
 i64.const 100; i64.div_s; local.get 0; i64.load 16; call f61; call f62; i64.const 0; call f17; local.tee 0; i32.store 12; global.get 1
 global.get 1; local.get 3; i32.store 24; local.get 3; i32.load 4; call f56; local.set 1; global.get 1; local.get 1; i32.store 4
 i64.const 1; i64.const 0; call f17; local.set 2; global.get 1; local.get 2; i32.store 16; global.get 1; local.get 3; i32.store 24
 local.get 3; i32.load 4; call f32; local.set 5; global.get 1; local.get 5; i32.store 20; local.get 1; local.get 2; local.get 5
 call f35; local.tee 1; i32.store 28; global.get 1; local.get 1; i32.store 16; global.get 1; local.get 0; i32.store 20; local.get 1
 local.get 0; global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1
 local.get 1; i32.store; local.get 1; i64.load 8; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; i64.eq; if i32
 global.get 1; local.get 1; i32.store; local.get 1; i64.load; global.get 1; local.get 0; i32.store; local.get 0; i64.load; i64.lt_u
 else; global.get 1; local.get 1; i32.store; local.get 1; i64.load 8; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8
 i64.lt_u; end; global.get 1; i32.const 4; i32.add; global.set 1; select; local.set 0; global.get 1; local.get 0; i32.store 4
 local.get 0; call f58; local.tee 6; i64.eqz; if i32; i32.const 1; else; global.get 1; local.get 3; i32.store 4; local.get 3; i32.load 4
 local.get 6; call f54; end; if; global.get 1; i32.const 36; i32.add; global.set 1; return; end; call f19; local.set 0; global.get 1
 local.get 0; i32.store 24; global.get 1; local.get 3; i32.store 32; local.get 0; local.get 3; i32.load 4; call f18; local.set 0
 global.get 1; local.get 0; i32.store 16; global.get 1; local.get 3; i32.store 24; local.get 3; local.get 6; call f62; call f45
 local.set 1; global.get 1; local.get 1; i32.store 20; local.get 0; local.get 1; call f33; local.set 0; global.get 1; local.get 0
 i32.store 4; global.get 1; i32.const 4; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.store; global.get 1
 local.get 0; i32.store; local.get 0; i32.load; global.get 1; local.get 0; i32.store; local.get 0; i32.load 4; call emit; global.get 1
 i32.const 4; i32.add; global.set 1; global.get 1; i32.const 36; i32.add; global.set 1; end_func
func init export local i32 i32 i32 i32 i64 i64
 global.get 1; i32.const 44; i32.sub; global.set 1; call f15; global.get 1; i32.const 0; i32.const 44; memory.fill; call f37; drop
 global.get 1; call f27; local.tee 0; i32.store; global.get 1; call f55; local.set 2; global.get 1; local.get 2; i32.store 4
 global.get 1; local.get 0; i32.store 8; local.get 0; call f29; local.set 3; global.get 1; local.get 0; i32.store 8; local.get 0
 call f26; local.set 4; global.get 1; local.get 0; i32.store 8; local.get 0; call f26; local.set 5; global.get 1; local.get 0
 i32.store 8; local.get 2; local.get 3; local.get 4; local.get 5; local.get 0; call f29; call f65; local.tee 0; i32.store 12
 global.get 1; local.get 0; i32.store 4; local.get 0; i64.load 8; i64.const 100; i64.ge_u; if i32; global.get 1; local.get 0
 i32.store 4; local.get 0; i64.load 16; global.get 1; local.get 0; i32.store 4; local.get 0; i64.load 8; i64.ge_u; else; i32.const 0
 end; i32.const 2000; call f16; global.get 1; local.get 0; i32.store 4; local.get 0; i64.load 16; i64.const 2000; i64.le_u; if i32
 global.get 1; local.get 0; i32.store 4; local.get 0; i32.load 24; i32.const 100; i32.ge_u; else; i32.const 0; end; i32.const 2128
 call f16; global.get 1; local.get 0; i32.store 4; local.get 0; i32.load 4; call f32; drop; call f51; local.set 1; global.get 1
 local.get 1; i32.store 4; call f19; local.set 2; global.get 1; local.get 2; i32.store 32; global.get 1; local.get 0; i32.store 40
 global.get 1; local.get 0; i32.load; local.tee 3; i32.store 36; local.get 2; local.get 3; call f57; local.set 2; global.get 1
 local.get 2; i32.store 28; global.get 1; local.get 0; i32.store 32; local.get 2; local.get 0; i32.load 4; call f18; local.set 2
 global.get 1; local.get 2; i32.store 24; global.get 1; local.get 0; i32.store 28; local.get 2; local.get 0; i64.load 8; call f22
 local.set 2; global.get 1; local.get 2; i32.store 20; global.get 1; local.get 0; i32.store 24; local.get 2; local.get 0; i64.load 16
 call f22; local.set 2; global.get 1; local.get 2; i32.store 16; global.get 1; local.get 0; i32.store 20; local.get 2; local.get 0
 i32.load 24; call f18; local.set 0; global.get 1; local.get 0; i32.store 8; global.get 1; i32.const 8; i32.sub; global.set 1; call f15
 global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store; local.get 0; i32.load 4; i32.const 64; i32.le_s
 i32.const 2448; call f16; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 0; i32.store; local.get 1; local.get 0
 i32.load; call put; global.get 1; i32.const 8; i32.add; global.set 1; global.get 1; i32.const 4; i32.sub; global.set 1; call f15
 global.get 1; i32.const 0; i32.store; i32.const 32; i32.const 0; call f46; local.set 0; global.get 1; local.get 0; i32.store
 local.get 0; call f50; global.get 1; i32.const 4; i32.add; global.set 1; i32.eqz; i32.const 2512; call f16; global.get 1; i32.const 44
 i32.add; global.set 1; end_func
func fund export
 call f37; drop; call f25; drop; end_func
func describe export local i32
 call f47; global.get 1; i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; i32.const 1344; i32.store 12; i32.const 1340; i32.load; i32.const 1; i32.shr_u; call f34; local.set 0
 global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 1344; i32.store 8; local.get 0; i32.const 1344; call f40; local.set 0
 global.get 1; local.get 0; i32.store; local.get 0; call f49; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func addMargin export local i32 i32 i64
 global.get 1; i32.const 16; i32.sub; global.set 1; call f15; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; call f25; local.tee 0; i32.store; global.get 1; local.get 0; i32.store 4; call f27; local.set 1
 global.get 1; local.get 1; i32.store 12; local.get 1; call f42; local.set 1; global.get 1; local.get 1; i32.store 8; local.get 0
 local.get 1; call f64; local.set 2; global.get 1; local.get 0; i32.store 4; local.get 0; i32.load 4; local.get 2; call f54; i32.eqz
 i32.const 2944; call f16; global.get 1; i32.const 16; i32.add; global.set 1; end_func
`;
