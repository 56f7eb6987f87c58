/** Generated from guest/vault.as by test/regenerate_listings.ts. Do not edit. */

export const listing: string = `
import output; import caller; import transfer; import sha256; import put; import payment; import mulDiv; import input; import get
import balance; import abort
global g0 i32 mut 0
global g1 i32 mut 0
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
func f11 param i32 local i32
 local.get 0; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; call f12; local.get 0; call f25; local.tee 0; i32.load 4
 local.set 1; local.get 0; i32.load; i32.const 256; local.get 1; local.get 1; i32.const 256; i32.ge_s; select; call abort; unreachable
 end_func
func f12 param i32 result i32 local i32
 i32.const 12; i32.const 6; call f15; local.tee 1; local.get 0; i32.store 8; local.get 1; i32.const 0; i32.store; local.get 1
 i32.const 0; i32.store 4; local.get 1; i32.const 64; local.get 0; local.get 0; i32.const 64; i32.le_s; select; call f22; i32.store
 local.get 1; end_func
func f13 param i64 i64 result i32 local i32
 i32.const 16; i32.const 5; call f15; local.tee 2; local.get 0; i64.store; local.get 2; local.get 1; i64.store 8; local.get 2; end_func
func f14 param i32 i32 result i32
 local.get 0; local.get 1; i64.load; call f39; local.get 1; i64.load 8; call f39; end_func
func f15 param i32 i32 result i32 local i32
 i32.const 1048576; local.get 0; local.get 0; i32.const 1048576; i32.ge_u; select; i32.const 16; i32.add; call f22; i32.const 16
 i32.add; local.tee 2; i32.const 8; i32.sub; local.get 1; i32.store; local.get 2; i32.const 4; i32.sub; local.get 0; i32.store
 local.get 2; end_func
func f16 local i32
 call f37; i32.load 4; local.tee 0; i64.load; local.get 0; i64.load 8; i64.or; i64.eqz; i32.eqz; if; i32.const 1264; call f11; end
 end_func
func f17 param i32 i32 result i32 local i64
 local.get 0; i64.load; local.get 1; i64.load; i64.add; local.tee 2; local.get 2; local.get 0; i64.load; i64.lt_u; i64.extend_i32_u
 local.get 0; i64.load 8; local.get 1; i64.load 8; i64.add; i64.add; call f13; local.tee 1; local.get 0; call f32; if; i32.const 2112
 call f11; end; local.get 1; end_func
func f18 param i32 result i32
 local.get 0; i32.const 8; call f19; i64.load; local.get 0; i32.const 8; call f19; i64.load; call f13; end_func
func f19 param i32 i32 result i32
 local.get 0; i32.load 4; local.get 1; i32.lt_u; if; i32.const 1808; call f11; end; local.get 0; local.get 0; i32.load 4; local.get 1
 i32.sub; i32.store 4; local.get 0; local.get 0; i32.load; local.get 1; i32.add; i32.store; local.get 0; i32.load; local.get 1; i32.sub
 end_func
func f20 param i32 i32 result i32
 local.get 0; i32.load 8; local.get 0; i32.load 4; i32.sub; local.get 1; i32.lt_u; if; i32.const 1200; call f11; end; local.get 0
 local.get 0; i32.load 4; local.get 1; i32.add; i32.store 4; local.get 0; i32.load; local.get 0; i32.load 4; i32.add; local.get 1
 i32.sub; end_func
func f21 result i32 local i32
 i32.const 32; i32.const 9; call f15; local.tee 0; i32.eqz; if; i32.const 0; i32.const 0; call f15; local.set 0; end; local.get 0
 i64.const 0; i64.store; local.get 0; i64.const 0; i64.store 8; local.get 0; i64.const 0; i64.store 16; local.get 0; i64.const 0
 i64.store 24; local.get 0; end_func
func f22 param i32 result i32 local i32
 global.get 0; i32.const 19; i32.add; i32.const -16; i32.and; local.tee 1; local.get 0; i32.add; i32.const 1048576; i32.gt_u
 local.get 0; i32.const 1048576; i32.gt_u; i32.or; if; i32.const 1056; call f11; end; local.get 1; i32.const 4; i32.sub; local.get 0
 i32.store; local.get 0; local.get 1; i32.add; global.set 0; local.get 1; end_func
func f23 result i32 local i32
 i32.const 4096; call f22; local.tee 0; local.get 0; i32.const 4096; call input; call f33; end_func
func f24 param i32 result i32
 local.get 0; i32.const 64; call f22; local.tee 0; call get; local.get 0; i32.const 64; call f33; end_func
func f25 param i32 i32 result i32 local i32 i32
 local.get 0; local.get 1; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; call f20; local.set 3; loop; local.get 2
 local.get 1; i32.const 20; i32.sub; i32.load 16; i32.const 1; i32.shr_u; i32.lt_s; if; local.get 2; local.get 3; i32.add; local.get 1
 local.get 2; i32.const 1; i32.shl; i32.add; i32.load16_u; i32.store8; local.get 2; i32.const 1; i32.add; local.set 2; br 1; end; end
 local.get 0; end_func
func f26 result i32 local i32
 call f38; call f24; local.tee 0; i32.const 1; call f19; i32.load8_u; i32.const 0; i32.ne; local.get 0; i32.const 4; call f19; i32.load
 local.get 0; call f18; call f36; end_func
func f27 param i32 i32
 local.get 1; i32.load 4; i32.const 64; i32.gt_s; if; i32.const 1904; call f11; end; local.get 0; local.get 1; i32.load; call put
 end_func
func f28 param i32 result i32 local i32
 i32.const 64; call f12; local.tee 1; i32.const 32; call f20; local.get 0; i32.const 32; memory.copy; local.get 1; i32.const 2256
 call f25; local.set 0; call f21; local.set 1; local.get 0; i32.load; local.get 0; i32.load 4; local.get 1; call sha256; local.get 1
 end_func
func f29 param i32 result i32
 local.get 0; i64.const 0; i64.const 0; call f13; local.tee 0; call balance; local.get 0; end_func
func f30 param i32 i32 result i32
 local.get 0; i32.const 4; call f20; local.get 1; i32.store; local.get 0; end_func
func f31 param i32 i32 result i32
 local.get 0; local.get 1; call f32; if; i32.const 2048; call f11; end; local.get 0; i64.load; local.get 1; i64.load; i64.sub
 local.get 0; i64.load 8; local.get 1; i64.load 8; i64.sub; local.get 0; i64.load; local.get 1; i64.load; i64.lt_u; i64.extend_i32_u
 i64.sub; call f13; end_func
func f32 param i32 i32 result i32
 local.get 0; i64.load 8; local.get 1; i64.load 8; i64.eq; if i32; local.get 0; i64.load; local.get 1; i64.load; i64.lt_u; else
 local.get 0; i64.load 8; local.get 1; i64.load 8; i64.lt_u; end; end_func
func f33 param i32 i32 result i32 local i32
 i32.const 8; i32.const 7; call f15; local.tee 2; local.get 0; i32.store; local.get 2; local.get 1; i32.store 4; local.get 2; end_func
func f34 param i32 result i32 local i32
 call f21; local.tee 1; local.get 0; i32.const 32; call f19; i32.const 32; memory.copy; local.get 1; end_func
func f35 param i32 local i32 i32
 call f38; i32.const 64; call f12; local.tee 2; i32.const 1; call f20; i32.const 1; i32.store8; local.get 2; local.get 0; i32.load 4
 call f30; local.get 0; i32.load 8; call f14; call f27; end_func
func f36 param i32 i32 i32 result i32 local i32
 i32.const 12; i32.const 8; call f15; local.tee 3; local.get 0; i32.store8; local.get 3; local.get 1; i32.store 4; local.get 3
 local.get 2; i32.store 8; local.get 3; end_func
func f37 result i32 local i32
 i64.const 0; i64.const 0; call f13; local.tee 0; call payment; local.get 0; call f42; end_func
func f38 result i32
 i32.const 32; call f12; i32.const 1872; call f25; i32.load; i32.const 32; call f33; call f34; end_func
func f39 param i32 i64 result i32
 local.get 0; i32.const 8; call f20; local.get 1; i64.store; local.get 0; end_func
func f40 param i32 i32 result i32
 local.get 0; local.get 1; i32.load; call f30; local.get 1; i32.load 4; call f14; end_func
func f41 param i32 i32 i32 result i32
 local.get 0; local.get 1; local.get 2; i64.const 0; i64.const 0; call f13; local.tee 0; call mulDiv; i32.const 1; i32.ne; if
 i32.const 2112; call f11; end; local.get 0; end_func
func f42 param i32 i32 result i32 local i32
 i32.const 8; i32.const 4; call f15; local.tee 2; local.get 0; i32.store; local.get 2; local.get 1; i32.store 4; local.get 2; end_func
func f43 param i32 local i32 i32
 call f21; local.tee 1; call caller; local.get 1; call f28; local.tee 1; call f24; call f18; local.set 2; local.get 0; i64.load
 local.get 0; i64.load 8; i64.or; i64.eqz; if i32; i32.const 1; else; local.get 2; local.get 0; call f32; end; if; i32.const 2288
 call f11; end; local.get 1; i32.const 64; call f12; local.get 2; local.get 0; call f31; call f14; call f27; end_func
func f44 param i32 i32
 local.get 0; call f28; local.tee 0; i32.const 64; call f12; local.get 0; call f24; call f18; local.get 1; call f17; call f14; call f27
 end_func
func f45 param i32 i32 result i32
 local.get 0; i32.load 4; local.get 1; local.get 0; i32.load 4; call f29; i64.const 1; i64.const 0; call f13; call f17; local.get 0
 i32.load 8; i64.const 1000000; i64.const 0; call f13; call f17; call f41; call f42; end_func
func _start export
 global.get 1; if; return; end; i32.const 1; global.set 1; i32.const 2652; global.set 0; end_func
func withdraw export local i32 i32 i32 i32
 call f16; call f26; local.set 1; call f23; call f18; local.tee 2; call f43; local.get 1; local.get 2; call f45; local.tee 3; i32.load 4
 local.tee 0; i64.load; local.get 0; i64.load 8; i64.or; i64.eqz; if; i32.const 2400; call f11; end; local.get 1; local.get 1
 i32.load 8; local.get 2; call f31; i32.store 8; local.get 1; call f35; call f21; local.tee 0; call caller; local.get 0; local.get 3
 i32.load; local.get 3; i32.load 4; call transfer; if; i32.const 2512; call f11; end; i32.const 64; call f12; local.get 3; call f40
 local.tee 0; i32.load; local.get 0; i32.load 4; call output; end_func
func totals export local i32
 call f16; call f26; local.set 0; i32.const 64; call f12; local.get 0; i32.load 8; call f14; local.get 0; i32.load 4; call f30
 local.get 0; i32.load 4; call f29; call f14; local.tee 0; i32.load; local.get 0; i32.load 4; call output; end_func
func sharesOf export local i32
 call f16; call f23; call f34; call f28; call f24; call f18; local.set 0; i32.const 64; call f12; local.get 0; call f14; call f26
 local.get 0; call f45; call f40; local.tee 0; i32.load; local.get 0; i32.load 4; call output; end_func
func move export local i32 i32
 call f16; call f23; local.tee 1; call f34; local.get 1; call f18; local.tee 1; call f43; local.get 1; call f44; end_func
func init export local i32
 call f16; call f23; local.tee 0; i32.load 4; i32.const 0; i32.gt_s; if; i32.const 1; local.get 0; i32.const 4; call f19; i32.load
 i64.const 0; i64.const 0; call f13; call f36; call f35; end; end_func
func describe export local i32
 call f16; i32.const 1340; i32.load; i32.const 1; i32.shr_u; call f12; i32.const 1344; call f25; local.tee 0; i32.load; local.get 0
 i32.load 4; call output; end_func
func deposit export local i32 i32 i32 i32
 call f26; local.set 2; call f37; local.set 0; local.get 2; i32.load8_u; if i32; local.get 0; i32.load; local.get 2; i32.load 4; i32.eq
 else; i32.const 1; end; i32.eqz; if; i32.const 1968; call f11; end; local.get 0; i32.load; call f29; local.get 0; i32.load 4; call f31
 local.set 1; local.get 0; i32.load 4; local.get 2; i32.load 8; i64.const 1000000; i64.const 0; call f13; call f17; local.get 1
 i64.const 1; i64.const 0; call f13; call f17; call f41; local.tee 1; i64.load; local.get 1; i64.load 8; i64.or; i64.eqz; if
 i32.const 2176; call f11; end; call f21; local.tee 3; call caller; local.get 3; local.get 1; call f44; i32.const 1; local.get 0
 i32.load; local.get 2; i32.load 8; local.get 1; call f17; call f36; call f35; i32.const 64; call f12; local.get 1; call f14
 local.tee 0; i32.load; local.get 0; i32.load 4; call output; end_func
`;
