//! Sealstone's host calls, and safe functions for the common ones. Integers are little-endian.

#![allow(dead_code)]

/// An account, a hash, or the key of a cell.
pub type Bytes32 = [u8; 32];

/// All host calls. An account or key has 32 bytes, a cell 64, and an amount 16.
pub mod host {
    #[link(wasm_import_module = "env")]
    unsafe extern "C" {
        pub fn input(to: *mut u8, room: usize) -> usize;
        pub fn output(from: *const u8, length: usize);
        pub fn abort(from: *const u8, length: usize) -> !;
        pub fn caller(to: *mut u8);
        #[link_name = "self"]
        pub fn own_account(to: *mut u8);
        pub fn payment(to: *mut u128) -> u32;
        pub fn now() -> u64;
        pub fn emit(from: *const u8, length: usize);
        pub fn get(key: *const u8, to: *mut u8);
        pub fn put(key: *const u8, from: *const u8);
        pub fn delete(key: *const u8);
        pub fn balance(asset: u32, to: *mut u128);
        pub fn transfer(account: *const u8, asset: u32, amount: *const u128) -> u32;
        pub fn query(kind: u32, from: *const u8, length: usize, to: *mut u8, room: usize) -> i32;
        pub fn operate(kind: u32, from: *const u8, length: usize) -> u32;
        #[link_name = "setTimer"]
        pub fn set_timer(at_ms: u64, fuel: u32) -> u32;
        pub fn sha256(from: *const u8, length: usize, to: *mut u8);
        #[link_name = "ed25519Verify"]
        pub fn ed25519_verify(key: *const u8, from: *const u8, length: usize, signature: *const u8) -> u32;
        #[link_name = "mulDiv"]
        pub fn mul_div(a: *const u128, b: *const u128, c: *const u128, to: *mut u128) -> u32;
        #[link_name = "blackScholes"]
        pub fn black_scholes(is_put: u32, forward: u64, strike: u64, volatility_ppm: u32, ms: u64) -> u64;
    }
}

/// Reads fields in order, and fails the call at the end of its bytes.
pub struct Reader {
    bytes: Vec<u8>,
    at: usize,
}

impl Reader {
    pub fn bytes<const N: usize>(&mut self) -> [u8; N] {
        check(N <= self.bytes.len() - self.at, "the input is too short");
        let mut field = [0; N];
        field.copy_from_slice(&self.bytes[self.at..self.at + N]);
        self.at += N;
        field
    }

    pub fn u32(&mut self) -> u32 {
        u32::from_le_bytes(self.bytes())
    }

    pub fn u64(&mut self) -> u64 {
        u64::from_le_bytes(self.bytes())
    }

    pub fn u128(&mut self) -> u128 {
        u128::from_le_bytes(self.bytes())
    }
}

/// Fails and undoes the call unless the condition holds. A panic does too, but its message is lost.
pub fn check(condition: bool, message: &str) {
    if !condition {
        unsafe { host::abort(message.as_ptr(), message.len().min(256)) }
    }
}

pub fn input() -> Reader {
    let mut bytes = vec![0; unsafe { host::input(std::ptr::null_mut(), 0) }];
    unsafe { host::input(bytes.as_mut_ptr(), bytes.len()) };
    Reader { bytes, at: 0 }
}

/// Sets the result, of at most 4 KiB.
pub fn output(bytes: &[u8]) {
    unsafe { host::output(bytes.as_ptr(), bytes.len()) }
}

pub fn caller() -> Bytes32 {
    let mut account = [0; 32];
    unsafe { host::caller(account.as_mut_ptr()) };
    account
}

/// The asset and the amount that came with the call.
pub fn payment() -> (u32, u128) {
    let mut amount = 0;
    let asset = unsafe { host::payment(&mut amount) };
    (asset, amount)
}

/// Fails a call with a payment. From revision 5, the chain does so for a method that never calls `payment`.
pub fn refuse_payment() {
    check(payment().1 == 0, "this method takes no payment");
}

/// Pays from the program's account, or fails the call.
pub fn transfer(to: &Bytes32, asset: u32, amount: u128) {
    check(unsafe { host::transfer(to.as_ptr(), asset, &amount) } == 0, "the transfer failed");
}

/// The key of one of many cells, such as an account's. It is a hash, so that no caller can hit another cell.
pub fn key_of(name: &str, item: &Bytes32) -> Bytes32 {
    let (text, mut key) = ([item, name.as_bytes()].concat(), [0; 32]);
    unsafe { host::sha256(text.as_ptr(), text.len(), key.as_mut_ptr()) };
    key
}

/// A cell that was never written reads as 64 zeros.
pub fn get(key: &Bytes32) -> Reader {
    let mut bytes = vec![0; 64];
    unsafe { host::get(key.as_ptr(), bytes.as_mut_ptr()) };
    Reader { bytes, at: 0 }
}

/// Pads the value with zeros. A cell of only zeros is deleted.
pub fn put(key: &Bytes32, value: &[u8]) {
    check(value.len() <= 64, "a cell has 64 bytes");
    let mut cell = [0; 64];
    cell[..value.len()].copy_from_slice(value);
    unsafe { host::put(key.as_ptr(), cell.as_ptr()) }
}
