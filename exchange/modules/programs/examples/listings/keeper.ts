/** Generated from guest/keeper.as by test/regenerate_listings.ts. Do not edit. */

export const listing: string = `
import setTimer; import operate; import output; import now; import caller; import transfer; import query; import put; import payment
import mulDiv; import input; import get; import emit; import balance; import abort
global g0 i32 mut 0
global g1 i32 mut 0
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
func f15 param i32 local i32
 local.get 0; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; call f18; local.get 0; call f33; local.tee 0; i32.load 4
 local.set 1; local.get 0; i32.load; i32.const 256; local.get 1; local.get 1; i32.const 256; i32.ge_s; select; call abort; unreachable
 end_func
func f16 param i32 i32 result i32
 local.get 0; i32.load 4; local.get 1; i32.lt_u; if; i32.const 1936; call f15; end; local.get 0; local.get 0; i32.load 4; local.get 1
 i32.sub; i32.store 4; local.get 0; local.get 0; i32.load; local.get 1; i32.add; i32.store; local.get 0; i32.load; local.get 1; i32.sub
 end_func
func f17 param i64 i64 result i32 local i32
 i32.const 16; i32.const 5; call f21; local.tee 2; local.get 0; i64.store; local.get 2; local.get 1; i64.store 8; local.get 2; end_func
func f18 param i32 result i32 local i32
 i32.const 12; i32.const 6; call f21; local.tee 1; local.get 0; i32.store 8; local.get 1; i32.const 0; i32.store; local.get 1
 i32.const 0; i32.store 4; local.get 1; i32.const 64; local.get 0; local.get 0; i32.const 64; i32.le_s; select; call f24; i32.store
 local.get 1; end_func
func f19 param i32 i32 result i32
 local.get 0; i32.const 4; call f20; local.get 1; i32.store; local.get 0; end_func
func f20 param i32 i32 result i32
 local.get 0; i32.load 8; local.get 0; i32.load 4; i32.sub; local.get 1; i32.lt_u; if; i32.const 1200; call f15; end; local.get 0
 local.get 0; i32.load 4; local.get 1; i32.add; i32.store 4; local.get 0; i32.load; local.get 0; i32.load 4; i32.add; local.get 1
 i32.sub; end_func
func f21 param i32 i32 result i32 local i32
 i32.const 1048576; local.get 0; local.get 0; i32.const 1048576; i32.ge_u; select; i32.const 16; i32.add; call f24; i32.const 16
 i32.add; local.tee 2; i32.const 8; i32.sub; local.get 1; i32.store; local.get 2; i32.const 4; i32.sub; local.get 0; i32.store
 local.get 2; end_func
func f22 param i32 i64 result i32
 local.get 0; i32.const 8; call f20; local.get 1; i64.store; local.get 0; end_func
func f23 result i32 local i32 i32 i32
 call f37; local.set 2; call f36; local.tee 0; call caller; local.get 0; i64.load; local.get 2; i32.load; local.tee 1; i64.load; i64.eq
 if i32; local.get 0; i64.load 8; local.get 1; i64.load 8; i64.eq; else; i32.const 0; end; if i32; local.get 0; i64.load 16; local.get 1
 i64.load 16; i64.eq; else; i32.const 0; end; if i32; local.get 0; i64.load 24; local.get 1; i64.load 24; i64.eq; else; i32.const 0; end
 i32.eqz; if; i32.const 2624; call f15; end; local.get 2; end_func
func f24 param i32 result i32 local i32
 global.get 0; i32.const 19; i32.add; i32.const -16; i32.and; local.tee 1; local.get 0; i32.add; i32.const 1048576; i32.gt_u
 local.get 0; i32.const 1048576; i32.gt_u; i32.or; if; i32.const 1056; call f15; end; local.get 1; i32.const 4; i32.sub; local.get 0
 i32.store; local.get 0; local.get 1; i32.add; global.set 0; local.get 1; end_func
func f25 result i32 local i32
 i32.const 4096; call f24; local.tee 0; local.get 0; i32.const 4096; call input; call f30; end_func
func f26 param i32 i32 result i32
 local.get 0; i32.const 2; call f20; local.get 1; i32.store16; local.get 0; end_func
func f27 param i32 result i32 local i64
 i32.const 5; i32.const 64; call f18; local.get 0; call f19; call f44; local.tee 0; if; local.get 0; i32.const 8; call f16; i64.load
 drop; end; local.get 0; if i64; local.get 0; i32.const 8; call f16; i64.load; else; i64.const -1; end; local.tee 1; i64.const 0
 i64.lt_s; if; i32.const 2256; call f15; end; i64.const 1; i64.const 0; call f17; local.set 0; loop; local.get 1; i64.const 0; i64.gt_s
 if; local.get 0; i64.const 10; i64.const 0; call f17; i64.const 1; i64.const 0; call f17; call f29; local.set 0; local.get 1
 i64.const 1; i64.sub; local.set 1; br 1; end; end; local.get 0; end_func
func f28 param i32 i32 result i32
 local.get 0; local.get 1; i64.load; call f22; local.get 1; i64.load 8; call f22; end_func
func f29 param i32 i32 i32 result i32
 local.get 0; local.get 1; local.get 2; i64.const 0; i64.const 0; call f17; local.tee 0; call mulDiv; i32.const 1; i32.ne; if
 i32.const 2352; call f15; end; local.get 0; end_func
func f30 param i32 i32 result i32 local i32
 i32.const 8; i32.const 7; call f21; local.tee 2; local.get 0; i32.store; local.get 2; local.get 1; i32.store 4; local.get 2; end_func
func f31 param i64 i64 result i64 local i64
 local.get 0; i64.const -1; i64.eq; if; i64.const 0; local.get 1; call f39; return; end; local.get 0; local.get 1; i64.mul; local.set 2
 local.get 0; i64.eqz; if i32; i32.const 1; else; local.get 2; local.get 0; i64.div_s; local.get 1; i64.eq; end; i32.eqz; if
 i32.const 3328; call f15; end; local.get 2; end_func
func f32 result i32 local i32
 i64.const 0; i64.const 0; call f17; local.tee 0; call payment; local.get 0; call f52; end_func
func f33 param i32 i32 result i32 local i32 i32
 local.get 0; local.get 1; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; call f20; local.set 3; loop; local.get 2
 local.get 1; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; i32.lt_s; if; local.get 2; local.get 3; i32.add; local.get 1
 local.get 2; i32.const 1; i32.shl; i32.add; i32.load16_u; i32.store8; local.get 2; i32.const 1; i32.add; local.set 2; br 1; end; end
 local.get 0; end_func
func f34 param i32 result i32 local i32
 call f36; local.tee 1; local.get 0; i32.const 32; call f16; i32.const 32; memory.copy; local.get 1; end_func
func f35 param i32 result i32
 local.get 0; i32.const 4; call f16; i32.load; local.get 0; i32.const 8; call f16; i64.load; local.get 0; i32.const 8; call f16
 i64.load; call f17; call f52; end_func
func f36 result i32 local i32
 i32.const 32; i32.const 9; call f21; local.tee 0; i32.eqz; if; i32.const 0; i32.const 0; call f21; local.set 0; end; local.get 0
 i64.const 0; i64.store; local.get 0; i64.const 0; i64.store 8; local.get 0; i64.const 0; i64.store 16; local.get 0; i64.const 0
 i64.store 24; local.get 0; end_func
func f37 result i32 local i32
 call f46; i32.const 64; call f24; local.tee 0; call get; local.get 0; i32.const 64; call f30; local.tee 0; call f34; local.get 0
 i32.const 4; call f16; i32.load; local.get 0; i32.const 8; call f16; i64.load; local.get 0; i32.const 8; call f16; i64.load
 local.get 0; i32.const 4; call f16; i32.load; call f54; end_func
func f38 param i32 i64 result i32
 local.get 1; i64.const 0; local.get 1; i64.const 0; i64.gt_s; select; i64.const 0; call f17; local.get 0; i32.load 4; call f27
 i64.const 1; i64.const 0; call f17; call f29; end_func
func f39 param i64 i64 result i64 local i64
 local.get 0; local.get 1; i64.sub; local.tee 2; local.get 0; i64.gt_s; local.get 0; local.get 2; i64.ge_s; local.get 1; i64.const 0
 i64.lt_s; select; i32.eqz; if; i32.const 3328; call f15; end; local.get 2; end_func
func f40 param i64 result i64
 local.get 0; i64.const 0; i64.lt_s; if; i32.const 3328; call f15; end; local.get 0; end_func
func f41 param i64 i64 result i64
 local.get 0; local.get 0; local.get 1; i64.add; local.tee 0; i64.gt_u; if; i32.const 3328; call f15; end; local.get 0; end_func
func f42 param i32 i32 result i32
 i32.const 64; call f18; local.get 0; i32.const 255; i32.and; call f26; i32.const 0; call f26; local.get 1; call f19; end_func
func f43 local i32
 call f32; i32.load 4; local.tee 0; i64.load; local.get 0; i64.load 8; i64.or; i64.eqz; i32.eqz; if; i32.const 1264; call f15; end
 end_func
func f44 param i32 i32 result i32 local i32
 i32.const 256; call f24; local.set 2; local.get 0; local.get 1; i32.load; local.get 1; i32.load 4; local.get 2; i32.const 256
 call query; local.tee 0; i32.const 0; i32.lt_s; if i32; i32.const 0; else; local.get 2; i32.const 256; local.get 0; local.get 0
 i32.const 256; i32.ge_s; select; call f30; end; end_func
func f45 param i32 result i32
 local.get 0; i32.const 56; local.get 0; i32.load 4; i32.sub; call f20; drop; i32.const 0; local.get 0; i64.const 0; call f22
 local.tee 0; i32.load; local.get 0; i32.load 4; call operate; end_func
func f46 result i32
 i32.const 32; call f18; i32.const 2416; call f33; i32.load; i32.const 32; call f30; call f34; end_func
func f47 result i32 local i32 i32 i32 i64 i64 i64 i64
 i32.const 2; i32.const 64; call f18; i32.const 0; call f26; call f44; local.tee 2; if; local.get 2; i32.const 8; call f16; i64.load
 i32.wrap_i64; local.set 1; local.get 2; i32.const 8; call f16; i64.load; local.set 3; local.get 2; i32.const 8; call f16; i64.load
 local.set 4; local.get 2; i32.const 8; call f16; i64.load; local.set 5; local.get 2; i32.const 8; call f16; i64.load; local.set 6
 i32.const 40; i32.const 10; call f21; local.tee 0; local.get 1; i32.store; local.get 0; local.get 3; i64.store 8; local.get 0
 local.get 4; i64.store 16; local.get 0; local.get 5; i64.store 24; local.get 0; local.get 6; i64.store 32; end; local.get 0; end_func
func f48 param i32 i64 result i32 local i32
 i32.const 64; call f18; i32.const 0; call f26; local.tee 2; i32.const 2; call f20; drop; i32.const 1792; local.get 2; local.get 0
 call f19; local.get 1; call f22; local.tee 0; i32.load; local.get 0; i32.load 4; call operate; end_func
func f49 param i32 result i32
 local.get 0; i64.const 0; i64.const 0; call f17; local.tee 0; call balance; local.get 0; end_func
func f50 param i32 i32 result i32
 local.get 0; i32.const 32; call f20; local.get 1; i32.const 32; memory.copy; local.get 0; end_func
func f51 param i32 result i64
 local.get 0; i64.load 8; i64.eqz; i32.eqz; if; i32.const 2352; call f15; end; local.get 0; i64.load; end_func
func f52 param i32 i32 result i32 local i32
 i32.const 8; i32.const 4; call f21; local.tee 2; local.get 0; i32.store; local.get 2; local.get 1; i32.store 4; local.get 2; end_func
func f53 param i32 i32 result i64
 local.get 1; i32.load; local.get 0; i32.load 4; i32.ne; if; i32.const 2864; call f15; end; local.get 1; i32.load 4; i64.const 1
 i64.const 0; call f17; local.get 0; i32.load 4; call f27; call f29; call f51; end_func
func f54 param i32 i32 i64 i64 i32 result i32 local i32
 i32.const 28; i32.const 8; call f21; local.tee 5; local.get 0; i32.store; local.get 5; local.get 1; i32.store 4; local.get 5
 local.get 2; i64.store 8; local.get 5; local.get 3; i64.store 16; local.get 5; local.get 4; i32.store 24; local.get 5; end_func
func _start export
 global.get 1; if; return; end; i32.const 1; global.set 1; i32.const 3484; global.set 0; end_func
func withdraw export local i32
 call f23; i32.load; call f25; call f35; local.tee 0; i32.load; local.get 0; i32.load 4; call transfer; if; i32.const 3168; call f15
 end; end_func
func takeMargin export local i32 i64
 call f23; call f25; call f35; call f53; local.set 1; i32.const 64; call f18; i32.const 0; call f26; local.tee 0; i32.const 2; call f20
 drop; i32.const 1793; local.get 0; local.get 1; call f22; local.tee 0; i32.load; local.get 0; i32.load 4; call operate; if
 i32.const 3072; call f15; end; end_func
func stop export
 call f23; drop; i64.const 0; i32.const 0; call setTimer; drop; end_func
func status export local i32 i32 i32
 call f43; call f37; local.set 1; call f47; local.set 2; i32.const 64; call f18; local.get 1; i32.load 4; call f19; local.get 1
 i32.load 4; call f49; call f28; local.tee 0; local.get 1; i32.load 4; call f19; local.get 1; local.get 2; if i64; local.get 2
 i64.load 16; else; i64.const 0; end; call f38; call f28; drop; local.get 0; local.get 1; i32.load 4; call f19; local.get 1; local.get 2
 if i64; local.get 2; i64.load 32; else; i64.const 0; end; call f38; call f28; local.tee 0; i32.load; local.get 0; i32.load 4
 call output; end_func
func start export
 call now; call f23; i64.load32_u 24; call f41; i32.const 400000; call setTimer; if; i32.const 3424; call f15; end; end_func
func setTrader export local i32 i32
 call f23; drop; call f25; local.tee 0; call f34; local.set 1; local.get 0; i32.const 1; call f16; i32.load8_u; i32.const 0; i32.ne
 local.set 0; i32.const 36; i32.const -1; call f42; local.get 1; call f50; local.tee 1; i32.const 1; call f20; i32.const 2; i32.const 0
 local.get 0; select; i32.store8; local.get 1; call f45; if; i32.const 2720; call f15; end; end_func
func onTimer export local i32 i32 i32 i64 i64
 call f37; local.set 1; call now; local.get 1; i64.load32_u 24; call f41; i32.const 400000; call setTimer; drop; call f47; local.tee 0
 if i32; local.get 0; i64.load 16; i64.const 100; call f31; local.get 0; i64.load 32; local.get 1; i64.load 8; call f31; i64.ge_s; else
 i32.const 1; end; if; return; end; local.get 0; i64.load 32; local.get 1; i64.load 16; call f31; local.tee 3; i64.const 99; i64.add
 local.tee 4; local.get 3; i64.lt_s; if; i32.const 3328; call f15; end; local.get 4; i64.const 100; i64.div_s; local.get 0; i64.load 16
 call f39; call f40; i64.const 0; call f17; local.set 0; local.get 1; i32.load 4; call f49; i64.const 1; i64.const 0; call f17
 local.get 1; i32.load 4; call f27; call f29; local.tee 2; local.get 0; local.get 2; i64.load 8; local.get 0; i64.load 8; i64.eq; if i32
 local.get 2; i64.load; local.get 0; i64.load; i64.lt_u; else; local.get 2; i64.load 8; local.get 0; i64.load 8; i64.lt_u; end; select
 call f51; local.tee 3; i64.eqz; if i32; i32.const 1; else; local.get 1; i32.load 4; local.get 3; call f48; end; if; return; end
 i32.const 64; call f18; local.get 1; i32.load 4; call f19; local.get 1; local.get 3; call f40; call f38; call f28; local.tee 0
 i32.load; local.get 0; i32.load 4; call emit; end_func
func init export local i32 i32
 call f32; drop; call f25; local.set 0; call f36; local.tee 1; call caller; local.get 1; local.get 0; i32.const 4; call f16; i32.load
 local.get 0; i32.const 8; call f16; i64.load; local.get 0; i32.const 8; call f16; i64.load; local.get 0; i32.const 4; call f16
 i32.load; call f54; local.tee 0; i64.load 8; i64.const 100; i64.ge_u; if i32; local.get 0; i64.load 16; local.get 0; i64.load 8
 i64.ge_u; else; i32.const 0; end; i32.eqz; if; i32.const 2000; call f15; end; local.get 0; i64.load 16; i64.const 2000; i64.le_u
 if i32; local.get 0; i32.load 24; i32.const 100; i32.ge_u; else; i32.const 0; end; i32.eqz; if; i32.const 2128; call f15; end
 local.get 0; i32.load 4; call f27; drop; call f46; i32.const 64; call f18; local.get 0; i32.load; call f50; local.get 0; i32.load 4
 call f19; local.get 0; i64.load 8; call f22; local.get 0; i64.load 16; call f22; local.get 0; i32.load 24; call f19; local.tee 0
 i32.load 4; i32.const 64; i32.gt_s; if; i32.const 2448; call f15; end; local.get 0; i32.load; call put; i32.const 32; i32.const 0
 call f42; call f45; if; i32.const 2512; call f15; end; end_func
func fund export
 call f32; drop; call f23; drop; end_func
func describe export local i32
 call f43; i32.const 1340; i32.load; i32.const 1; i32.shr_u; call f18; i32.const 1344; call f33; local.tee 0; i32.load; local.get 0
 i32.load 4; call output; end_func
func addMargin export local i32 i64
 call f23; local.tee 0; call f25; call f35; call f53; local.set 1; local.get 0; i32.load 4; local.get 1; call f48; if; i32.const 2944
 call f15; end; end_func
`;
