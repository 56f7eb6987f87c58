//! A counter for each account. Every exported function is a method.

mod sealstone;
use sealstone::{caller, get, input, key_of, output, put, refuse_payment};

/// Tells clients how to write arguments and read results. Keep the line break at the start.
#[unsafe(no_mangle)]
pub extern "C" fn describe() {
    refuse_payment();
    output(b"\nadd(step: u32) -> (count: u128)\ncountOf(owner: account) -> (count: u128)");
}

#[unsafe(no_mangle)]
pub extern "C" fn init() {
    refuse_payment();
}

#[unsafe(no_mangle)]
pub extern "C" fn add() {
    refuse_payment();
    let key = key_of("count", &caller());
    let count = get(&key).u128() + u128::from(input().u32());
    put(&key, &count.to_le_bytes());
    output(&count.to_le_bytes());
}

#[unsafe(export_name = "countOf")]
pub extern "C" fn count_of() {
    refuse_payment();
    let key = key_of("count", &input().bytes());
    output(&get(&key).u128().to_le_bytes());
}
