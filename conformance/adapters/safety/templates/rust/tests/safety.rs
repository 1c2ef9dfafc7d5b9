#[test]
fn safety() {
    cutcheck::run_suite(env!("CARGO_BIN_EXE_my-store"), &[]);
}
