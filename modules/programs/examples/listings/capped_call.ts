/** Generated from guest/capped_call.as by test/regenerate_listings.ts. Do not edit. */

export const listing: string = `
import now; import setTimer; import blackScholes; import transfer; import query; import put; import payment; import output
import mulDiv; import input; import get; import caller; import abort
global g0 i32 mut 0
global g1 i32 mut 36364
global g2 i32 mut 0
data 1036
 more 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 50 0 0 0 u"the call's memory is full" 0 0 0 0 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 38 0 0
 more 0 u"an assertion failed" 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 32 0 0 0 u"a writer is full" 0 0 0 0 0 0 0 0 0 0 0 0 76 0 0
 more 0 0 0 0 0 0 0 0 0 2 0 0 0 56 0 0 0 u"this method takes no payment" 0 0 0 0 92 2 0 0 0 0 0 0 0 0 0 0 2 0 0 0 74 2 0 0
 more u"init(feed: symbol, strike: decimal8, cap: decimal8, volatility: decimal6, expiry: time)" 10 0 u"quote() -> (premium: amount)" 10
 more 0 u"buy() -> (premium: amount)" 10 0 u"cancel()" 10 0 u"settle()" 10 0 u"collect() -> (paid: amount)" 10 0
 more u"status() -> (isSold: bool, hasEnded: bool, holder: account, owedToHolder: amount, owedToWriter: amou" u"nt)" 0 0 60 0 0 0 0 0 0
 more 0 0 0 0 0 2 0 0 0 44 0 0 0 u"the input is too short|" 0 0 0 0 0 0 0 0 0 0 2 0 0 0 108 0 0 0
 more u"the cap must be above the strike, and below 90 million|" 0 0 0 0 0 0 0 0 0 0 2 0 0 0 102 0 0 0
 more u"give a volatility above 0 and up to 10, such as 0.6" 0 0 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 42 0 0 0
 more u"the expiry has passed" 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 36 0 0 0 u"pay the collateral" 0 0 0 0 0 0 0 0 28 0 0 0 0 0 0 0 0 0
 more 0 0 2 0 0 0 10 0 0 0 u"terms" 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 38 0 0 0 u"a cell has 64 bytes" 0 0 0 0 0 0 28 0 0 0 0 0 0 0 0
 more 0 0 0 2 0 0 0 12 0 0 0 u"prices" 28 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 8 0 0 0 u"owed" 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 42 0 0
 more 0 u"a number is too large" 0 0 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 54 0 0 0 u"the feed has no valid index" 0 0 0 0 0 0 76 0 0 0 0 0 0
 more 0 0 0 0 0 2 0 0 0 56 0 0 0 u"the timer cannot be paid for" 0 0 0 0 76 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 52 0 0 0
 more u"the option is not on offer" 0 0 0 0 0 0 0 0 92 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 64 0 0 0 u"an integer does not fit its type" 0 0 0
 more 0 0 0 0 0 0 0 0 0 124 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 102 0 0 0 u"pay at least the premium, in the collateral's asset" 0 0 0 0 0 0
 more 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 44 0 0 0 u"a number is below zero" 156 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 136 0 0 0
 more u"the program has too little, or the payee has no account in the asset" 0 0 0 0 124 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 106 0 0 0
 more u"only the writer may cancel, before the option is sold" 0 0 108 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 88 0 0 0
 more u"only a sold option is settled, at its expiry" 0 0 0 0 60 0 0 0 0 0 0 0 0 0 0 0 2 0 0 0 44 0 0 0 u"nothing is owed to you"
func f13
 global.get 1; i32.const 3596; i32.lt_s; if; i32.const 36384; call f40; unreachable; end; end_func
func f14 param i32 i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; local.get 0; i32.eqz; if
 global.get 1; local.get 1; i32.store; local.get 1; call f52; end; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f15 param i64 i64 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 16
 i32.const 5; call f22; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4; local.get 2; local.get 0; i64.store
 global.get 1; local.get 2; i32.store 4; local.get 2; local.get 1; i64.store 8; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 2; end_func
func f16 param i32 result i64 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 8; call f30; i64.load; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f17 result i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; i32.const 0; i32.store
 i32.const 64; call f29; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f18 result i32 local i32 i32 i32 i32 i32 i32 i32 i32 i64 i64 i64
 global.get 1; i32.const 40; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 40; memory.fill; global.get 1
 i32.const 2400; call f19; local.set 1; global.get 1; local.get 1; i32.store; local.get 1; call f39; local.tee 0; i32.store 4
 global.get 1; i32.const 2496; call f19; local.set 2; global.get 1; local.get 2; i32.store; local.get 2; call f39; local.tee 1
 i32.store 8; global.get 1; i32.const 2528; call f19; local.set 3; global.get 1; local.get 3; i32.store; local.get 3; call f39
 local.tee 2; i32.store 12; global.get 1; local.get 0; i32.store 36; local.get 0; call f31; local.set 3; global.get 1; local.get 3
 i32.store; global.get 1; local.get 0; i32.store 36; global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1
 i64.const 0; i64.store; global.get 1; local.get 0; i32.store 4; local.get 0; call f57; global.get 1; local.get 0; i32.store 4
 local.get 0; call f45; local.set 5; global.get 1; local.get 5; i32.store; local.get 5; call f38; local.set 4; global.get 1; i32.const 8
 i32.add; global.set 1; global.get 1; local.get 4; i32.store 16; global.get 1; local.get 0; i32.store 36; local.get 0; call f16
 local.set 8; global.get 1; local.get 0; i32.store 36; local.get 0; call f57; local.set 5; global.get 1; local.get 1; i32.store 36
 local.get 1; call f31; local.set 6; global.get 1; local.get 6; i32.store 20; global.get 1; local.get 1; i32.store 36; local.get 1
 call f16; local.set 9; global.get 1; local.get 1; i32.store 36; local.get 1; call f16; local.set 10; global.get 1; local.get 1
 i32.store 36; global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1
 local.get 1; i32.store; local.get 1; i32.const 1; call f30; i32.load8_u; local.set 7; global.get 1; i32.const 4; i32.add; global.set 1
 global.get 1; local.get 2; i32.store 36; local.get 2; call f31; local.set 0; global.get 1; local.get 0; i32.store 24; global.get 1
 local.get 2; i32.store 36; local.get 2; call f45; local.set 1; global.get 1; local.get 1; i32.store 28; global.get 1; local.get 2
 i32.store 36; local.get 2; call f45; local.set 2; global.get 1; local.get 2; i32.store 32; local.get 3; local.get 4; local.get 8
 local.get 5; local.get 6; local.get 9; local.get 10; local.get 7; local.get 0; local.get 1; local.get 2; call f73; global.get 1
 i32.const 40; i32.add; global.set 1; end_func
func f19 param i32 result i32 local i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; i32.const 32; call f29; local.set 1; global.get 1; local.get 1; i32.store 8; global.get 1; local.get 0; i32.store 12
 local.get 1; local.get 0; call f41; local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; i32.load; i32.const 32; call f36
 local.set 0; global.get 1; local.get 0; i32.store; local.get 0; call f31; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func f20 param i32 i64 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 8; call f28; local.get 1; i64.store; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; end_func
func f21 param i32 i32 result i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1; i32.store 8; local.get 0; local.get 1; i64.load
 call f20; local.set 0; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1
 i64.load 8; call f20; global.get 1; i32.const 12; i32.add; global.set 1; end_func
func f22 param i32 i32 result i32 local i32
 i32.const 1048576; local.get 0; local.get 0; i32.const 1048576; i32.ge_u; select; i32.const 16; i32.add; call f32; i32.const 16
 i32.add; local.tee 2; i32.const 8; i32.sub; local.get 1; i32.store; local.get 2; i32.const 4; i32.sub; local.get 0; i32.store
 local.get 2; end_func
func f23 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; call f34; local.set 0; global.get 1
 local.get 0; i32.store 4; global.get 1; local.get 0; i32.load 4; local.tee 0; i32.store; local.get 0; call f44; i32.const 1264
 call f14; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f24 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; call f46; local.tee 0
 i32.store; global.get 1; local.get 0; i32.store 4; local.get 0; call caller; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 0; end_func
func f25 param i32 i32 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 4; call f28; local.get 1; i32.store; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; end_func
func f26 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 32; call f28; global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 32; memory.copy; global.get 1
 i32.const 8; i32.add; global.set 1; local.get 0; end_func
func f27 param i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.load; global.get 1; local.get 0; i32.store; local.get 0; i32.load 4; call output; global.get 1; i32.const 4; i32.add
 global.set 1; end_func
func f28 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.load 8; local.set 2; global.get 1; local.get 0; i32.store; local.get 1; local.get 2; local.get 0; i32.load 4; i32.sub
 i32.le_u; i32.const 1200; call f14; global.get 1; local.get 0; i32.store; global.get 1; local.get 0; i32.store 4; local.get 0
 local.get 0; i32.load 4; local.get 1; i32.add; i32.store 4; global.get 1; local.get 0; i32.store; local.get 0; i32.load; global.get 1
 local.get 0; i32.store; local.get 0; i32.load 4; i32.add; local.get 1; i32.sub; global.get 1; i32.const 8; i32.add; global.set 1
 end_func
func f29 param i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 12
 i32.const 6; call f22; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; local.get 1; local.get 0; i32.store 8
 global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 1
 i32.const 0; i32.store 4; global.get 1; local.get 1; i32.store 4; local.get 1; i32.const 64; local.get 0; local.get 0; i32.const 64
 i32.le_s; select; call f32; i32.store; global.get 1; i32.const 8; i32.add; global.set 1; local.get 1; end_func
func f30 param i32 i32 result i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 local.get 1; local.get 0; i32.load 4; i32.le_u; i32.const 1952; call f14; global.get 1; local.get 0; i32.store; global.get 1
 local.get 0; i32.store 4; local.get 0; local.get 0; i32.load 4; local.get 1; i32.sub; i32.store 4; global.get 1; local.get 0; i32.store
 global.get 1; local.get 0; i32.store 4; local.get 0; local.get 0; i32.load; local.get 1; i32.add; i32.store; global.get 1; local.get 0
 i32.store; local.get 0; i32.load; local.get 1; i32.sub; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f31 param i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; call f46; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 0
 i32.store 8; local.get 1; local.get 0; i32.const 32; call f30; i32.const 32; memory.copy; global.get 1; i32.const 12; i32.add
 global.set 1; local.get 1; end_func
func f32 param i32 result i32 local i32
 global.get 0; i32.const 19; i32.add; i32.const -16; i32.and; local.tee 1; local.get 0; i32.add; i32.const 1048576; i32.gt_u
 local.get 0; i32.const 1048576; i32.gt_u; i32.or; if; i32.const 1056; call f40; end; local.get 1; i32.const 4; i32.sub; local.get 0
 i32.store; local.get 0; local.get 1; i32.add; global.set 0; local.get 1; end_func
func f33 param i32 i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; local.get 1; i32.store
 local.get 1; i32.load 4; i32.const 64; i32.le_s; i32.const 2432; call f14; global.get 1; local.get 0; i32.store 4; global.get 1
 local.get 1; i32.store; local.get 0; local.get 1; i32.load; call put; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f34 result i32 local i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i64.const 0; i64.const 0; call f15; local.tee 0; i32.store; global.get 1; local.get 0; i32.store 8
 local.get 0; call payment; global.get 1; local.get 0; i32.store 4; local.get 0; call f38; global.get 1; i32.const 12; i32.add
 global.set 1; end_func
func f35 param i32 i32 result i32 local i64 i64
 global.get 1; i32.const 12; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store; local.get 0; i64.load; global.get 1; local.get 1; i32.store; local.get 1; i64.load
 i64.add; local.set 2; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; global.get 1; local.get 1; i32.store; local.get 1
 i64.load 8; i64.add; local.set 3; global.get 1; local.get 0; i32.store; global.get 1; local.get 2; local.get 3; local.get 2
 local.get 0; i64.load; i64.lt_u; i64.extend_i32_u; i64.add; call f15; local.tee 1; i32.store 4; global.get 1; local.get 1; i32.store
 global.get 1; local.get 0; i32.store 8; local.get 1; local.get 0; call f43; i32.const 2560; call f14; global.get 1; i32.const 12
 i32.add; global.set 1; local.get 1; end_func
func f36 param i32 i32 result i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 8
 i32.const 7; call f22; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4; local.get 2; local.get 0; i32.store
 global.get 1; local.get 2; i32.store 4; local.get 2; local.get 1; i32.store 4; global.get 1; i32.const 8; i32.add; global.set 1
 local.get 2; end_func
func f37 param i32 i32 result i32 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i64.load; global.get 1; local.get 1; i32.store; local.get 1; i64.load; i64.eq; if i32; global.get 1; local.get 0
 i32.store; local.get 0; i64.load 8; global.get 1; local.get 1; i32.store; local.get 1; i64.load 8; i64.eq; else; i32.const 0; end
 if i32; global.get 1; local.get 0; i32.store; local.get 0; i64.load 16; global.get 1; local.get 1; i32.store; local.get 1; i64.load 16
 i64.eq; else; i32.const 0; end; if i32; global.get 1; local.get 0; i32.store; local.get 0; i64.load 24; global.get 1; local.get 1
 i32.store; local.get 1; i64.load 24; i64.eq; else; i32.const 0; end; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f38 param i32 i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i32.const 8; i32.const 4; call f22; local.tee 2; i32.store; global.get 1; local.get 2; i32.store 4
 local.get 2; local.get 0; i32.store; global.get 1; local.get 2; i32.store 4; global.get 1; local.get 1; i32.store 8; local.get 2
 local.get 1; i32.store 4; global.get 1; i32.const 12; i32.add; global.set 1; local.get 2; end_func
func f39 param i32 result i32 local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; i32.const 64; call f32; local.set 1
 global.get 1; local.get 0; i32.store; local.get 0; local.get 1; call get; local.get 1; i32.const 64; call f36; global.get 1
 i32.const 4; i32.add; global.set 1; end_func
func f40 param i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0
 i32.store 4; global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1
 i32.const 8; i32.add; global.set 1; global.get 1; local.get 0; i32.const 1136; local.get 0; select; local.tee 0; i32.store; local.get 0
 call f52; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f41 param i32 i32 result i32 local i32 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; i32.const 20
 i32.sub; i32.load 16; i32.const 1; i32.shr_u; call f28; local.set 3; loop; global.get 1; local.get 1; i32.store; local.get 2
 local.get 1; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; i32.lt_s; if; global.get 1; local.get 1; i32.store 8
 local.get 2; local.get 3; i32.add; local.get 1; local.get 2; i32.const 1; i32.shl; i32.add; i32.load16_u; i32.store8; local.get 2
 i32.const 1; i32.add; local.set 2; br 1; end; end; global.get 1; i32.const 12; i32.add; global.set 1; local.get 0; end_func
func f42 param i32 i32 i32 result i32 local i32
 global.get 1; i32.const 20; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 20; memory.fill; global.get 1
 i64.const 0; i64.const 0; call f15; local.tee 3; i32.store; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 1
 i32.store 8; global.get 1; local.get 2; i32.store 12; global.get 1; local.get 3; i32.store 16; local.get 0; local.get 1; local.get 2
 local.get 3; call mulDiv; i32.const 1; i32.eq; i32.const 2560; call f14; global.get 1; i32.const 20; i32.add; global.set 1; local.get 3
 end_func
func f43 param i32 i32 result i32 local i64
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 global.get 1; local.get 1; i32.store 4; global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0
 i32.store; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; global.get 1; local.get 1; i32.store; local.get 1; i64.load 8
 i64.eq; if i32; global.get 1; local.get 0; i32.store; local.get 0; i64.load; global.get 1; local.get 1; i32.store; local.get 1
 i64.load; i64.lt_u; else; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; global.get 1; local.get 1; i32.store
 local.get 1; i64.load 8; i64.lt_u; end; global.get 1; i32.const 4; i32.add; global.set 1; global.get 1; i32.const 8; i32.add
 global.set 1; i32.eqz; end_func
func f44 param i32 result i32 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i64.load; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; i64.or; i64.eqz; global.get 1; i32.const 4
 i32.add; global.set 1; end_func
func f45 param i32 result i32 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; call f16; global.get 1; local.get 0; i32.store; local.get 0; call f16; call f15; global.get 1; i32.const 4; i32.add
 global.set 1; end_func
func f46 result i32 local i32 i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 32
 i32.const 8; call f22; local.tee 0; i32.store; global.get 1; global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 4; i32.sub
 global.set 1; call f13; global.get 1; i32.const 0; i32.store; local.get 0; i32.eqz; if; global.get 1; i32.const 0; i32.const 0
 call f22; local.tee 0; i32.store; end; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; i32.store; global.get 1
 local.get 0; i32.store 4; local.get 0; i64.const 0; i64.store; global.get 1; local.get 0; i32.store 4; local.get 0; i64.const 0
 i64.store 8; global.get 1; local.get 0; i32.store 4; local.get 0; i64.const 0; i64.store 16; global.get 1; local.get 0; i32.store 4
 local.get 0; i64.const 0; i64.store 24; global.get 1; i32.const 8; i32.add; global.set 1; local.get 0; end_func
func f47 param i64 i64 result i64
 local.get 0; local.get 1; i64.sub; local.tee 1; local.get 0; i64.gt_u; if; i32.const 2864; call f40; end; local.get 1; end_func
func f48 param i32 local i32 i32 i32
 global.get 1; i32.const 36; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 36; memory.fill; i32.const 2496
 call f19; local.set 1; global.get 1; local.get 1; i32.store; call f17; local.set 2; global.get 1; local.get 2; i32.store 20
 global.get 1; local.get 0; i32.store 28; global.get 1; local.get 0; i32.load 20; local.tee 3; i32.store 24; local.get 2; local.get 3
 call f26; local.set 2; global.get 1; local.get 2; i32.store 16; global.get 1; local.get 0; i32.store 20; local.get 2; local.get 0
 i64.load 24; call f20; local.set 2; global.get 1; local.get 2; i32.store 12; global.get 1; local.get 0; i32.store 16; local.get 2
 local.get 0; i64.load 32; call f20; local.set 2; global.get 1; local.get 2; i32.store 8; global.get 1; local.get 0; i32.store 12
 local.get 2; local.get 0; i32.load 40; call f53; local.set 2; global.get 1; local.get 2; i32.store 4; local.get 1; local.get 2
 call f33; i32.const 2528; call f19; local.set 1; global.get 1; local.get 1; i32.store; call f17; local.set 2; global.get 1; local.get 2
 i32.store 24; global.get 1; local.get 0; i32.store 32; global.get 1; local.get 0; i32.load 44; local.tee 3; i32.store 28; local.get 2
 local.get 3; call f26; local.set 2; global.get 1; local.get 2; i32.store 16; global.get 1; local.get 0; i32.store 24; global.get 1
 local.get 0; i32.load 48; local.tee 3; i32.store 20; local.get 2; local.get 3; call f21; local.set 2; global.get 1; local.get 2
 i32.store 8; global.get 1; local.get 0; i32.store 16; global.get 1; local.get 0; i32.load 52; local.tee 0; i32.store 12; local.get 2
 local.get 0; call f21; local.set 0; global.get 1; local.get 0; i32.store 4; local.get 1; local.get 0; call f33; global.get 1
 i32.const 36; i32.add; global.set 1; end_func
func f49 param i32 result i64 local i64
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0
 i32.store 4; global.get 1; local.get 0; i32.load 20; local.tee 0; i32.store; local.get 0; call f64; local.tee 1; i64.const 0; i64.ne
 i32.const 2624; call f14; global.get 1; i32.const 8; i32.add; global.set 1; i64.const 9007199254740991; local.get 1; local.get 1
 i64.const 9007199254740991; i64.ge_u; select; end_func
func f50 param i32 i32 local i32
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 global.get 1; local.get 1; i32.store 4; global.get 1; i32.const 12; i32.sub; global.set 1; call f13; global.get 1; i64.const 0
 i64.store; global.get 1; i32.const 0; i32.store 8; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 4
 local.get 1; i32.load; local.set 2; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 1; i32.load 4; local.tee 1
 i32.store 8; local.get 0; local.get 2; local.get 1; call transfer; global.get 1; i32.const 12; i32.add; global.set 1; i32.eqz
 i32.const 3152; call f14; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f51 param i64 result i32 local i32 i32 i32 i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; i64.const 1; i64.const 0; call f15; local.tee 1; i32.store; loop; local.get 0; i64.const 0; i64.gt_s; if
 global.get 1; global.get 1; local.get 1; i32.store 4; i64.const 10; i64.const 0; call f15; local.set 2; global.get 1; local.get 2
 i32.store 8; i64.const 1; i64.const 0; call f15; local.set 3; global.get 1; local.get 3; i32.store 12; local.get 1; local.get 2
 local.get 3; call f42; local.tee 1; i32.store; local.get 0; i64.const 1; i64.sub; local.set 0; br 1; end; end; global.get 1
 i32.const 16; i32.add; global.set 1; local.get 1; end_func
func f52 param i32 local i32 i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; global.get 1; local.get 0; i32.store 8; local.get 0; i32.const 20; i32.sub; i32.load 16; i32.const 1
 i32.shr_u; call f29; local.set 1; global.get 1; local.get 1; i32.store; global.get 1; local.get 0; i32.store 4; local.get 1
 local.get 0; call f41; local.tee 0; i32.store 12; global.get 1; local.get 0; i32.store; local.get 0; i32.load; global.get 1
 local.get 0; i32.store; i32.const 256; local.get 0; i32.load 4; local.tee 0; local.get 0; i32.const 256; i32.ge_s; select; call abort
 unreachable; end_func
func f53 param i32 i32 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 1; call f28; local.get 1; i32.store8; global.get 1; i32.const 4; i32.add; global.set 1; local.get 0; end_func
func f54 param i32 i32 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; local.get 1; i32.const 0; i32.ne; call f53; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f55 param i32 i32 result i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 1; i32.store 12; local.get 0; local.get 1; i32.load
 call f25; local.set 0; global.get 1; local.get 0; i32.store; global.get 1; local.get 1; i32.store 8; global.get 1; local.get 1
 i32.load 4; local.tee 1; i32.store 4; local.get 0; local.get 1; call f21; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func f56 param i32 i32 result i32 local i64 i64 i64
 global.get 1; i32.const 8; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; local.get 0; i32.store
 global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; call f43; i32.const 3088; call f14; global.get 1; local.get 0
 i32.store; local.get 0; i64.load; global.get 1; local.get 1; i32.store; local.get 1; i64.load; i64.sub; global.get 1; local.get 0
 i32.store; local.get 0; i64.load 8; global.get 1; local.get 1; i32.store; local.get 1; i64.load 8; i64.sub; global.get 1; local.get 0
 i32.store; local.get 0; i64.load; global.get 1; local.get 1; i32.store; local.get 1; i64.load; i64.lt_u; i64.extend_i32_u; i64.sub
 call f15; global.get 1; i32.const 8; i32.add; global.set 1; end_func
func f57 param i32 result i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 4; call f30; i32.load; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func f58 param i32 result i64 local i64
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store
 local.get 0; i32.const 8; call f30; i64.load; global.get 1; i32.const 4; i32.add; global.set 1; end_func
func settle export local i32 i32 i64
 global.get 1; i32.const 20; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 20; memory.fill; call f23
 global.get 1; call f18; local.tee 0; i32.store; global.get 1; local.get 0; i32.store 4; local.get 0; i32.load 40; i32.const 1; i32.eq
 if i32; call now; global.get 1; local.get 0; i32.store 4; local.get 0; i64.load 8; i64.ge_u; else; i32.const 0; end; i32.const 3440
 call f14; global.get 1; local.get 0; i32.store 4; global.get 1; local.get 0; i32.store 12; global.get 1; local.get 0; i32.store 16
 local.get 0; call f49; local.set 2; global.get 1; local.get 0; i32.store 16; local.get 0; local.get 2; local.get 0; i64.load 24
 call f60; local.set 1; global.get 1; local.get 1; i32.store 8; local.get 0; local.get 1; call f62; global.get 1; i32.const 20; i32.add
 global.set 1; end_func
func f60 param i32 i64 i64 result i32 local i32 i32 i64
 global.get 1; i32.const 20; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 20; memory.fill; global.get 1
 local.get 0; i32.store; local.get 0; i64.load 32; global.get 1; local.get 0; i32.store; local.get 0; i64.load 24; call f47; local.set 5
 global.get 1; local.get 0; i32.store 16; global.get 1; local.get 0; i32.load 4; local.tee 0; i32.store 12; global.get 1; local.get 0
 i32.load 4; local.tee 3; i32.store; local.get 1; local.get 2; i64.gt_u; if i64; local.get 1; local.get 2; call f47; local.tee 1
 local.get 5; local.get 1; local.get 5; i64.lt_u; select; else; i64.const 0; end; i64.const 0; call f15; local.set 4; global.get 1
 local.get 4; i32.store 4; local.get 5; i64.const 0; call f15; local.set 0; global.get 1; local.get 0; i32.store 8; local.get 3
 local.get 4; local.get 0; call f42; global.get 1; i32.const 20; i32.add; global.set 1; end_func
func f61 param i32 result i32 local i64 i64 i64 i64 i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; local.get 0; i32.store; local.get 0; i32.load 40; if i32; i32.const 0; else; call now; global.get 1
 local.get 0; i32.store; local.get 0; i64.load 8; i64.lt_u; end; i32.const 2784; call f14; global.get 1; local.get 0; i32.store
 local.get 0; call f49; local.set 1; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; call now; call f47; local.set 3
 global.get 1; local.get 0; i32.store; local.get 0; i64.load 24; local.set 2; global.get 1; local.get 0; i32.store; i32.const 0
 local.get 1; local.get 2; local.get 0; i32.load 16; local.get 3; call blackScholes; local.set 2; global.get 1; local.get 0; i32.store
 local.get 0; i64.load 32; local.set 4; global.get 1; local.get 0; i32.store; i32.const 0; local.get 1; local.get 4; local.get 0
 i32.load 16; local.get 3; call blackScholes; local.set 1; global.get 1; local.get 0; i32.store 8; local.get 0; local.get 2; local.get 1
 call f60; local.set 0; global.get 1; local.get 0; i32.store; i64.const 1; i64.const 0; call f15; local.set 5; global.get 1; local.get 5
 i32.store 4; local.get 0; local.get 5; call f35; global.get 1; i32.const 12; i32.add; global.set 1; end_func
func f62 param i32 i32 local i32 i32
 global.get 1; i32.const 32; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 32; memory.fill; global.get 1
 local.get 0; i32.store; global.get 1; local.get 1; i32.store 4; local.get 0; local.get 1; i32.store 48; global.get 1; local.get 0
 i32.store; global.get 1; local.get 0; i32.store 16; global.get 1; local.get 0; i32.load 52; local.tee 2; i32.store 8; global.get 1
 local.get 0; i32.store 28; global.get 1; local.get 0; i32.load 4; local.tee 3; i32.store 24; global.get 1; local.get 3; i32.load 4
 local.tee 3; i32.store 16; global.get 1; local.get 1; i32.store 20; local.get 3; local.get 1; call f56; local.set 1; global.get 1
 local.get 1; i32.store 12; local.get 2; local.get 1; call f35; local.set 1; global.get 1; local.get 1; i32.store 4; local.get 0
 local.get 1; i32.store 52; global.get 1; local.get 0; i32.store; local.get 0; i32.const 2; i32.store 40; global.get 1; local.get 0
 i32.store; local.get 0; call f48; i64.const 0; i32.const 0; call setTimer; drop; global.get 1; i32.const 32; i32.add; global.set 1
 end_func
func _start export
 global.get 2; if; return; end; i32.const 1; global.set 2; i32.const 36364; global.set 0; end_func
func f64 param i32 result i64 local i64 i32 i32 i32 i32
 global.get 1; i32.const 28; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 28; memory.fill; global.get 1
 call f17; local.set 3; global.get 1; local.get 3; i32.store; global.get 1; local.get 0; i32.store 4; local.get 3; local.get 0; call f26
 local.tee 0; i32.store 8; loop; global.get 1; local.get 0; i32.store; local.get 0; i32.load 4; i32.const 0; i32.gt_s; if i32
 global.get 1; local.get 0; i32.store; local.get 0; i32.load; global.get 1; local.get 0; i32.store; local.get 0; i32.load 4; i32.add
 i32.const 1; i32.sub; i32.load8_u; else; i32.const 1; end; i32.eqz; if; global.get 1; local.get 0; i32.store; global.get 1; local.get 0
 i32.store 4; local.get 0; local.get 0; i32.load 4; i32.const 1; i32.sub; i32.store 4; br 1; end; end; global.get 1; global.get 1
 local.get 0; i32.store; global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; i32.const 256
 call f32; local.set 3; global.get 1; local.get 0; i32.store; local.get 0; i32.load; local.set 4; global.get 1; local.get 0; i32.store
 i32.const 1; local.get 4; local.get 0; i32.load 4; local.get 3; i32.const 256; call query; local.tee 0; i32.const 0; i32.lt_s; if i32
 i32.const 0; else; local.get 3; i32.const 256; local.get 0; local.get 0; i32.const 256; i32.ge_s; select; call f36; end; local.set 3
 global.get 1; i32.const 4; i32.add; global.set 1; local.get 3; i32.store 12; local.get 3; i32.eqz; if; global.get 1; i32.const 28
 i32.add; global.set 1; i64.const 0; return; end; global.get 1; global.get 1; local.get 3; i32.store 20; local.get 3; call f16
 i64.const 0; call f15; local.set 4; global.get 1; local.get 4; i32.store; i64.const 8; call f51; local.set 5; global.get 1; local.get 5
 i32.store 4; global.get 1; local.get 3; i32.store 20; local.get 3; call f58; call f51; local.set 0; global.get 1; local.get 0
 i32.store 16; local.get 4; local.get 5; local.get 0; call f42; local.tee 0; i32.store 24; global.get 1; local.get 3; i32.store
 local.get 3; call f58; i64.eqz; i32.eqz; if; global.get 1; local.get 0; i32.store; global.get 1; i32.const 4; i32.sub; global.set 1
 call f13; global.get 1; i32.const 0; i32.store; global.get 1; local.get 0; i32.store; local.get 0; i64.load 8; i64.eqz; i32.const 2560
 call f14; global.get 1; local.get 0; i32.store; local.get 0; i64.load; local.set 1; global.get 1; i32.const 4; i32.add; global.set 1
 end; global.get 1; i32.const 28; i32.add; global.set 1; local.get 1; end_func
func status export local i32 i32 i32 i32 i32 i32
 global.get 1; i32.const 48; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 48; memory.fill; call f23
 global.get 1; call f18; local.tee 0; i32.store; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 0; i32.load 4
 local.tee 1; i32.store 4; local.get 1; i32.load; local.set 2; global.get 1; i32.const 128; call f29; local.set 4; global.get 1
 local.get 4; i32.store 8; global.get 1; local.get 0; i32.store 20; global.get 1; local.get 0; i32.load 44; local.tee 5; i32.store 12
 call f46; local.set 1; global.get 1; local.get 1; i32.store 16; global.get 1; i32.const 8; i32.sub; global.set 1; call f13
 global.get 1; i64.const 0; i64.store; global.get 1; local.get 5; i32.store; global.get 1; local.get 1; i32.store 4; local.get 5
 local.get 1; call f37; i32.eqz; local.set 1; global.get 1; i32.const 8; i32.add; global.set 1; local.get 4; local.get 1; call f54
 local.set 1; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 0; i32.store 8; local.get 1; local.get 0; i32.load 40
 i32.const 2; i32.eq; call f54; local.tee 1; i32.store 24; global.get 1; local.get 1; i32.store 36; global.get 1; local.get 0
 i32.store 44; global.get 1; local.get 0; i32.load 44; local.tee 3; i32.store 40; local.get 1; local.get 3; call f26; local.set 1
 global.get 1; local.get 1; i32.store 32; local.get 1; local.get 2; call f25; local.set 1; global.get 1; local.get 1; i32.store 20
 global.get 1; local.get 0; i32.store 32; global.get 1; local.get 0; i32.load 48; local.tee 3; i32.store 28; local.get 1; local.get 3
 call f21; local.set 1; global.get 1; local.get 1; i32.store 16; local.get 1; local.get 2; call f25; local.set 1; global.get 1
 local.get 1; i32.store 8; global.get 1; local.get 0; i32.store 16; global.get 1; local.get 0; i32.load 52; local.tee 0; i32.store 12
 local.get 1; local.get 0; call f21; local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; call f27; global.get 1
 i32.const 48; i32.add; global.set 1; end_func
func quote export local i32 i32 i32
 global.get 1; i32.const 28; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 28; memory.fill; call f23
 global.get 1; call f18; local.tee 1; i32.store; call f17; local.set 0; global.get 1; local.get 0; i32.store 16; global.get 1
 local.get 1; i32.store 24; global.get 1; local.get 1; i32.load 4; local.tee 2; i32.store 20; local.get 0; local.get 2; i32.load
 call f25; local.set 0; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 1; i32.store 16; local.get 1; call f61
 local.set 1; global.get 1; local.get 1; i32.store 12; local.get 0; local.get 1; call f21; local.set 0; global.get 1; local.get 0
 i32.store 4; local.get 0; call f27; global.get 1; i32.const 28; i32.add; global.set 1; end_func
func onTimer export local i32
 global.get 1; i32.const 4; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.store; call f18; local.set 0; global.get 1
 local.get 0; i32.store; local.get 0; i32.load 40; i32.const 1; i32.eq; if; call settle; end; global.get 1; i32.const 4; i32.add
 global.set 1; end_func
func init export local i32 i32 i32 i32 i64 i64 i64 i64
 global.get 1; i32.const 40; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 40; memory.fill; global.get 1
 i32.const 4096; call f32; local.tee 0; local.get 0; i32.const 4096; call input; call f36; local.tee 0; i32.store; global.get 1
 local.get 0; i32.store 4; global.get 1; local.get 0; call f31; local.tee 1; i32.store 8; global.get 1; local.get 0; i32.store 4
 local.get 0; call f16; local.set 4; global.get 1; local.get 0; i32.store 4; local.get 0; call f16; local.set 5; global.get 1
 local.get 0; i32.store 4; local.get 0; call f16; local.set 6; global.get 1; local.get 0; i32.store 4; local.get 0; call f16
 local.set 7; local.get 4; i64.const 0; i64.ne; local.get 4; local.get 5; i64.lt_u; i32.and; local.get 5; i64.const 9007199254740991
 i64.le_u; i32.and; i32.const 2016; call f14; local.get 6; i64.const 0; i64.ne; local.get 6; i64.const 10000000; i64.le_u; i32.and
 i32.const 2144; call f14; call now; local.get 7; i64.lt_u; i32.const 2272; call f14; call f34; local.set 0; global.get 1; local.get 0
 i32.store 12; global.get 1; local.get 0; i32.load 4; local.tee 0; i32.store 4; local.get 0; call f44; i32.eqz; i32.const 2336; call f14
 i32.const 2400; call f19; local.set 0; global.get 1; local.get 0; i32.store 4; call f17; local.set 2; global.get 1; local.get 2
 i32.store 32; call f24; local.set 3; global.get 1; local.get 3; i32.store 36; local.get 2; local.get 3; call f26; local.set 2
 global.get 1; local.get 2; i32.store 24; call f34; local.set 3; global.get 1; local.get 3; i32.store 28; local.get 2; local.get 3
 call f55; local.set 2; global.get 1; local.get 2; i32.store 20; local.get 2; local.get 7; call f20; local.set 2; global.get 1
 local.get 2; i32.store 16; local.get 2; local.get 6; i32.wrap_i64; call f25; local.set 2; global.get 1; local.get 2; i32.store 12
 local.get 0; local.get 2; call f33; i32.const 2496; call f19; local.set 0; global.get 1; local.get 0; i32.store 4; call f17
 local.set 2; global.get 1; local.get 2; i32.store 24; global.get 1; local.get 1; i32.store 28; local.get 2; local.get 1; call f26
 local.set 1; global.get 1; local.get 1; i32.store 20; local.get 1; local.get 4; call f20; local.set 1; global.get 1; local.get 1
 i32.store 16; local.get 1; local.get 5; call f20; local.set 1; global.get 1; local.get 1; i32.store 12; local.get 0; local.get 1
 call f33; call f18; local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; call f49; drop; local.get 7; i32.const 300000
 call setTimer; i32.eqz; i32.const 2704; call f14; global.get 1; i32.const 40; i32.add; global.set 1; end_func
func describe export local i32
 call f23; global.get 1; i32.const 16; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; global.get 1; i32.const 1344; i32.store 12; i32.const 1340; i32.load; i32.const 1; i32.shr_u; call f29; local.set 0
 global.get 1; local.get 0; i32.store 4; global.get 1; i32.const 1344; i32.store 8; local.get 0; i32.const 1344; call f41; local.set 0
 global.get 1; local.get 0; i32.store; local.get 0; call f27; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func collect export local i32 i32 i32 i32
 global.get 1; i32.const 24; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 24; memory.fill; call f23
 global.get 1; call f18; local.tee 1; i32.store; global.get 1; i64.const 0; i64.const 0; call f15; local.tee 0; i32.store 4; call f24
 local.set 2; global.get 1; local.get 2; i32.store 8; global.get 1; local.get 1; i32.store 16; global.get 1; local.get 1; i32.load 44
 local.tee 3; i32.store 12; local.get 2; local.get 3; call f37; if; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 1
 i32.store 16; global.get 1; local.get 1; i32.load 48; local.tee 2; i32.store 12; global.get 1; local.get 0; local.get 2; call f35
 local.tee 0; i32.store 4; global.get 1; local.get 1; i32.store 8; i64.const 0; i64.const 0; call f15; local.set 2; global.get 1
 local.get 2; i32.store 12; local.get 1; local.get 2; i32.store 48; end; call f24; local.set 2; global.get 1; local.get 2; i32.store 8
 global.get 1; local.get 1; i32.store 16; global.get 1; local.get 1; i32.load; local.tee 3; i32.store 12; local.get 2; local.get 3
 call f37; if; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 1; i32.store 16; global.get 1; local.get 1; i32.load 52
 local.tee 2; i32.store 12; global.get 1; local.get 0; local.get 2; call f35; local.tee 0; i32.store 4; global.get 1; local.get 1
 i32.store 8; i64.const 0; i64.const 0; call f15; local.set 2; global.get 1; local.get 2; i32.store 12; local.get 1; local.get 2
 i32.store 52; end; global.get 1; local.get 0; i32.store 8; local.get 0; call f44; i32.eqz; i32.const 3552; call f14; global.get 1
 local.get 1; i32.store 8; local.get 1; call f48; global.get 1; local.get 1; i32.store 16; global.get 1; local.get 1; i32.load 4
 local.tee 1; i32.store 12; local.get 1; i32.load; local.set 1; global.get 1; local.get 0; i32.store 8; global.get 1; local.get 1
 local.get 0; call f38; local.tee 0; i32.store 20; call f24; local.set 1; global.get 1; local.get 1; i32.store 8; global.get 1
 local.get 0; i32.store 12; local.get 1; local.get 0; call f50; call f17; local.set 1; global.get 1; local.get 1; i32.store 12
 global.get 1; local.get 0; i32.store 16; local.get 1; local.get 0; call f55; local.set 0; global.get 1; local.get 0; i32.store 8
 local.get 0; call f27; global.get 1; i32.const 24; i32.add; global.set 1; end_func
func cancel export local i32 i32 i32
 global.get 1; i32.const 16; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i64.const 0
 i64.store 8; call f23; global.get 1; call f18; local.tee 0; i32.store; call f24; local.set 1; global.get 1; local.get 1; i32.store 4
 global.get 1; local.get 0; i32.store 12; global.get 1; local.get 0; i32.load; local.tee 2; i32.store 8; local.get 1; local.get 2
 call f37; if i32; global.get 1; local.get 0; i32.store 4; local.get 0; i32.load 40; else; i32.const 1; end; i32.eqz; i32.const 3312
 call f14; global.get 1; local.get 0; i32.store 4; i64.const 0; i64.const 0; call f15; local.set 1; global.get 1; local.get 1
 i32.store 8; local.get 0; local.get 1; call f62; global.get 1; i32.const 16; i32.add; global.set 1; end_func
func buy export local i32 i32 i32 i32 i32
 global.get 1; i32.const 36; i32.sub; global.set 1; call f13; global.get 1; i32.const 0; i32.const 36; memory.fill; global.get 1
 call f18; local.tee 1; i32.store; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 1; call f61; local.tee 0; i32.store 8
 global.get 1; call f34; local.tee 2; i32.store 12; global.get 1; local.get 2; i32.store 4; local.get 2; i32.load; global.get 1
 local.get 1; i32.store 16; global.get 1; local.get 1; i32.load 4; local.tee 4; i32.store 4; local.get 4; i32.load; i32.eq; if i32
 global.get 1; local.get 2; i32.store 20; global.get 1; local.get 2; i32.load 4; local.tee 3; i32.store 4; global.get 1; local.get 0
 i32.store 16; local.get 3; local.get 0; call f43; else; i32.const 0; end; i32.const 2960; call f14; global.get 1; local.get 1
 i32.store 4; local.get 1; i32.const 1; i32.store 40; global.get 1; local.get 1; i32.store 4; call f24; local.set 3; global.get 1
 local.get 3; i32.store 16; local.get 1; local.get 3; i32.store 44; global.get 1; local.get 1; i32.store 4; global.get 1; local.get 0
 i32.store 16; local.get 1; local.get 0; i32.store 52; global.get 1; local.get 1; i32.store 4; local.get 1; call f48; global.get 1
 local.get 1; i32.store 20; global.get 1; local.get 1; i32.load 44; local.tee 1; i32.store 4; global.get 1; local.get 2; i32.store 24
 local.get 2; i32.load; global.get 1; local.get 2; i32.store 32; global.get 1; local.get 2; i32.load 4; local.tee 4; i32.store 24
 global.get 1; local.get 0; i32.store 28; local.get 4; local.get 0; call f56; local.set 4; global.get 1; local.get 4; i32.store 20
 local.get 4; call f38; local.set 3; global.get 1; local.get 3; i32.store 16; local.get 1; local.get 3; call f50; call f17; local.set 1
 global.get 1; local.get 1; i32.store 24; global.get 1; local.get 2; i32.store 28; local.get 1; local.get 2; i32.load; call f25
 local.set 1; global.get 1; local.get 1; i32.store 16; global.get 1; local.get 0; i32.store 20; local.get 1; local.get 0; call f21
 local.set 0; global.get 1; local.get 0; i32.store 4; local.get 0; call f27; global.get 1; i32.const 36; i32.add; global.set 1; end_func
func f73 param i32 i32 i64 i32 i32 i64 i64 i32 i32 i32 i32 result i32 local i32
 global.get 1; i32.const 12; i32.sub; global.set 1; call f13; global.get 1; i64.const 0; i64.store; global.get 1; i32.const 0
 i32.store 8; global.get 1; i32.const 56; i32.const 9; call f22; local.tee 11; i32.store; global.get 1; local.get 11; i32.store 4
 global.get 1; local.get 0; i32.store 8; local.get 11; local.get 0; i32.store; global.get 1; local.get 11; i32.store 4; global.get 1
 local.get 1; i32.store 8; local.get 11; local.get 1; i32.store 4; global.get 1; local.get 11; i32.store 4; local.get 11; local.get 2
 i64.store 8; global.get 1; local.get 11; i32.store 4; local.get 11; local.get 3; i32.store 16; global.get 1; local.get 11; i32.store 4
 global.get 1; local.get 4; i32.store 8; local.get 11; local.get 4; i32.store 20; global.get 1; local.get 11; i32.store 4; local.get 11
 local.get 5; i64.store 24; global.get 1; local.get 11; i32.store 4; local.get 11; local.get 6; i64.store 32; global.get 1; local.get 11
 i32.store 4; local.get 11; local.get 7; i32.store 40; global.get 1; local.get 11; i32.store 4; global.get 1; local.get 8; i32.store 8
 local.get 11; local.get 8; i32.store 44; global.get 1; local.get 11; i32.store 4; global.get 1; local.get 9; i32.store 8; local.get 11
 local.get 9; i32.store 48; global.get 1; local.get 11; i32.store 4; global.get 1; local.get 10; i32.store 8; local.get 11; local.get 10
 i32.store 52; global.get 1; i32.const 12; i32.add; global.set 1; local.get 11; end_func
`;
