module example.org/asserting

go 1.27

require github.com/antithesishq/antithesis-sdk-go v0.0.0

// A stand-in with the same output, so that tests download nothing.
replace github.com/antithesishq/antithesis-sdk-go => ./sdk
