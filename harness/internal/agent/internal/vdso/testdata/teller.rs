// A teller in Rust: see teller/teller.go. It has one way, and tells no monotonic time.
fn main() {
    for _ in std::io::stdin().lines() {
        println!("{} 0", std::time::UNIX_EPOCH.elapsed().unwrap().as_nanos());
    }
}
